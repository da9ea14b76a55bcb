#include "runners/conversation/session_store.h"

#include <gtest/gtest.h>

#include <thread>

#include "sandbox/files.h"

namespace ez::agents {
namespace {

TEST(SessionStore, AnInterruptedSessionIsFoundWhileWorkersOfOtherTypesLookForTheirs) {
  const TemporaryFolder root("sessions");
  std::vector<protocol::WorkItem> items(12);
  {
    SessionStore killed(root.path(), "local", "");
    std::uint64_t fence = 0;
    for (protocol::WorkItem& item : items) {
      item.run = "r1";
      item.fence = Fence{++fence};
      item.task = "area" + std::to_string(fence);
      item.findings = std::string(20'000, 'x');
      ASSERT_TRUE(killed.open(item).ok());
      ASSERT_TRUE(killed.save(item.fence, Value::Map{{"attempt", 1}}, &item.task).ok());
    }
  }
  SessionStore store(root.path(), "local", "");
  const std::jthread others([&] {
    for (int type = 0; type < 20; ++type) EXPECT_TRUE(store.interrupted("other").empty());
  });
  for (const protocol::WorkItem& item : items) {
    ASSERT_TRUE(store.open(item).ok());
    EXPECT_EQ(store.find(item, false).value_or(KeptSession()).files, item.task);
  }
}

}  // namespace
}  // namespace ez::agents
