#include "base/wake.h"

#include <gtest/gtest.h>
#include <poll.h>

namespace ez {
namespace {

bool is_notified(const Wake& wake) {
  pollfd watched{wake.descriptor(), POLLIN, 0};
  return ::poll(&watched, 1, 0) == 1;
}

TEST(Wake, IsReadableFromTheFirstNoteUntilItIsDrained) {
  const Wake wake;
  ASSERT_TRUE(wake.valid());
  EXPECT_FALSE(is_notified(wake));
  for (int i = 0; i < 1'000; ++i) wake.notify();
  wake.wait(std::chrono::minutes(1));
  EXPECT_TRUE(is_notified(wake));
  wake.drain();
  EXPECT_FALSE(is_notified(wake));
}

}  // namespace
}  // namespace ez
