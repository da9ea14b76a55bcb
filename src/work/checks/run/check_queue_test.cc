#include "checks/run/check_queue.h"

#include <gtest/gtest.h>

#include <atomic>
#include <set>
#include <thread>

namespace ez::agents::checks {
namespace {

TEST(CheckQueue, OnlyAFullGroupQueues) {
  CheckQueue queue;
  const CheckQueue::Ticket first(queue, "a", 2, RunId{1}, "c"), second(queue, "a", 2, RunId{2}, "c"),
      third(queue, "a", 2, RunId{3}, "c"), other(queue, "b", 2, RunId{4}, "c");
  EXPECT_FALSE(second.is_queued());
  EXPECT_TRUE(third.is_queued());
  EXPECT_FALSE(other.is_queued());
}

TEST(CheckQueue, AFailedBatchIsHalvedWithoutTheEarlierWork) {
  CheckQueue queue;
  std::list<CheckQueue::Ticket> tickets;
  for (std::uint64_t run = 1; run <= 9; ++run) tickets.emplace_back(queue, "a", 1, RunId{run}, "c");
  tickets.front().note_passed();
  tickets.pop_front();
  std::mutex mutex;
  std::multiset<std::size_t> sizes;
  const auto check = [&](const JointWorks& works) {
    const std::lock_guard lock(mutex);
    sizes.insert(works.size());
    return works.contains(RunId{4}) ? nullptr : std::make_shared<const JointPass>(JointPass{works});
  };
  const Cancellation cancel;
  std::atomic<int> alone = 0;
  std::vector<std::thread> threads;
  for (CheckQueue::Ticket& ticket : tickets)
    threads.emplace_back([&] { alone += ticket.wait(check, std::chrono::hours(1), cancel) ? 0 : 1; });
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(sizes, (std::multiset<std::size_t>{9, 4, 4, 2, 2}));
  EXPECT_EQ(alone, 2);
}

TEST(CheckQueue, AWaitEndsWithItsTimeoutOrACancellation) {
  CheckQueue queue;
  CheckQueue::Ticket stuck(queue, "a", 1, RunId{1}, "c"), late(queue, "a", 1, RunId{2}, "c"),
      cancelled(queue, "a", 1, RunId{3}, "c");
  Cancellation cancel;
  EXPECT_EQ(late.wait({}, {}, cancel), nullptr);
  cancel.cancel();
  EXPECT_EQ(cancelled.wait({}, std::chrono::hours(1), cancel), nullptr);
}

}  // namespace
}  // namespace ez::agents::checks
