#include "cli/budget_question.h"

#include <gtest/gtest.h>

namespace ez::cli {
namespace {

Value stopped_view(const char* state, const char* code) {
  return Value::Map{{"state", state}, {"error", Value::Map{{"code", code}}}};
}

Value job_with_task(const char* state, const char* task_state, const char* code = "BUDGET_EXCEEDED") {
  return Value::Map{{"workflow", "do"},
                    {"state", state},
                    {"budget_microusd", 40'000'000},
                    {"cost_microusd", 400'000},
                    {"tasks", Value::List{stopped_view(task_state, code)}}};
}

TEST(BudgetQuestion, IsOnlyForJobsThatTheirBudgetHasStopped) {
  EXPECT_EQ(budget_to_offer(job_with_task("failed", "failed")), 20'000'000);
  EXPECT_EQ(budget_to_offer(job_with_task("running", "paused")), 20'000'000);
  EXPECT_EQ(budget_to_offer(job_with_task("running", "throttled")), 0);
  EXPECT_EQ(budget_to_offer(job_with_task("cancelled", "failed")), 0);
  EXPECT_EQ(budget_to_offer(job_with_task("paused", "paused", "SPENDING_LIMIT_REACHED")), 0);
  Value written = job_with_task("failed", "failed");
  written.set("workflow", "nightly");
  EXPECT_EQ(budget_to_offer(written), 0);
}

TEST(BudgetQuestion, IsForASweepOnlyWhileItemsAreLeft) {
  Value sweep = job_with_task("succeeded", "failed");
  EXPECT_EQ(budget_to_offer(sweep), 0);
  sweep.set("items", Value::Map{{"left", 3}});
  EXPECT_EQ(budget_to_offer(sweep), 20'000'000);
}

TEST(BudgetQuestion, OffersNoMoreThanTheJobHad) {
  Value job = job_with_task("failed", "failed");
  job.set("budget_microusd", 500'000);
  EXPECT_EQ(budget_to_offer(job), 500'000);
  job.set("cost_microusd", 0);
  EXPECT_EQ(budget_to_offer(job), 0);
}

}  // namespace
}  // namespace ez::cli
