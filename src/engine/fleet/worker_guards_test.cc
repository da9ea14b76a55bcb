#include "fleet/worker_guards.h"

#include <gtest/gtest.h>

namespace ez::fleet {
namespace {

TEST(WorkerGuards, AddsUpWorkersAndForgetsThoseThatWent) {
  WorkerGuards guards;
  guards.take({"a", {{"mcp", "wiki", true, 1, 8, 3, "no answer"}}}, 0);
  for (const std::uint64_t refused : {2U, 4U, 1U})  // the last after a restart
    guards.take({"b", {{"mcp", "wiki", false, 2, 8, refused, ""}}}, 10);
  const CallGuardFigures both = guards.sum(10).at(0);
  EXPECT_TRUE(both.open);
  EXPECT_EQ(both.calls, 3U);
  EXPECT_EQ(both.last_failure, "no answer (worker a)");
  const CallGuardFigures later = guards.sum(kGuardReportLifeMs + 1).at(0);
  EXPECT_FALSE(later.open);
  EXPECT_EQ(later.refused, 8U);
  EXPECT_TRUE(guards.sum(2 * kGuardReportLifeMs).empty());
}

TEST(WorkerGuards, KeepsABoundedNumberOfServers) {
  WorkerGuards guards;
  for (int i = 0; i < 300; ++i) guards.take({"a", {{"mcp", std::to_string(i), false, 0, 8, 0, ""}}}, 0);
  EXPECT_EQ(guards.sum(0).size(), kMaxWorkerGuards);
}

}  // namespace
}  // namespace ez::fleet
