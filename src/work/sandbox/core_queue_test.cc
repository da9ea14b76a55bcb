#include "sandbox/core_queue.h"

#include <gtest/gtest.h>

#include <thread>

namespace ez::agents {
namespace {

using std::chrono::seconds;

class CoreQueueTest : public ::testing::Test {
 protected:
  CoreQueueTest() {
    for (int i = 0; i < 4; ++i) running.push_back(queue.take(CoreWait::kInLine, nullptr));
  }
  // Returns once it stands in line.
  std::jthread line_up(CoreWait wait, char name) {
    const std::size_t before = queue.waiting();
    std::jthread thread([this, wait, name] {
      const auto turn = queue.take(wait, &cancel);
      order += name;
    });
    while (queue.waiting() == before) std::this_thread::yield();
    return thread;
  }

  CoreQueue queue{2};
  Cancellation cancel;
  std::vector<std::unique_ptr<CoreQueue::Turn>> running;
  std::string order;
  const CoreQueue::Clock::time_point start = CoreQueue::Clock::now();
};

TEST_F(CoreQueueTest, CommandsGoInTheirOrderAndMergesFirst) {
  {
    const std::jthread threads[] = {line_up(CoreWait::kInLine, 'a'), line_up(CoreWait::kInLine, 'b'),
                                    line_up(CoreWait::kFirst, 'm')};
    running.pop_back();
  }
  EXPECT_EQ(order, "mab");
}

TEST_F(CoreQueueTest, ACommandThatOnlyWaitsLetsTheNextOneIn) {
  std::jthread next = line_up(CoreWait::kInLine, 'a');
  running[0]->note_cpu(0, start);
  running[0]->note_cpu(500, start + seconds(1));
  EXPECT_EQ(queue.waiting(), 1U);
  running[0]->note_cpu(510, start + seconds(2));
  next.join();
  EXPECT_EQ(order, "a");
}

TEST_F(CoreQueueTest, CommandsThatNeverWaitedCannotKeepAllOthersOut) {
  running.clear();
  for (int i = 0; i < 9; ++i) {
    running.push_back(queue.take(CoreWait::kNone, nullptr));
    running.back()->note_cpu(0, start);
    running.back()->note_cpu(900, start + seconds(1));
  }
  running.push_back(queue.take(CoreWait::kInLine, nullptr));
  std::jthread next = line_up(CoreWait::kInLine, 'a');
  cancel.cancel();
  next.join();
  EXPECT_EQ(order, "a");
}

}  // namespace
}  // namespace ez::agents
