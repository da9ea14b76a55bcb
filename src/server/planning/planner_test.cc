#include "planning/planner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <set>

#include "base/json.h"
#include "orchestration/goal/edits.h"
#include "planning/goal_estimate.h"

namespace ez::planning {
namespace {

using testing::HasSubstr;

// Gives prepared answers in order and remembers what it was asked.
class ScriptedPlanner final : public PlannerModel {
 public:
  bool serves(const std::string& model) const override { return served.contains(model); }
  Result<Value> ask(const Value& request) override {
    requests.push_back(request);
    if (answers.empty()) return Error(Code::ModelUnavailable, "the script is over");
    auto next = std::move(answers.front());
    answers.pop_front();
    return next;
  }
  std::int64_t spent_microusd() const override { return 0; }
  const models::PriceTable& prices() const override { return models::PriceTable::builtin(); }

  std::set<std::string> served;
  std::deque<Result<Value>> answers;
  std::vector<Value> requests;
};

Result<Value> calls(const std::string& tool, const std::string& input) {
  return parse_json(R"({"content":[{"type":"tool_use","id":"t1","name":")" + tool + R"(","input":)" + input +
                    "}]}");
}
Result<Value> sums_up() { return parse_json(R"({"content":[{"type":"text","text":"It sells."}]})"); }
Result<Value> adds_requirement() { return calls("add_requirement", R"({"id":"R1","text":"It sells."})"); }
Result<Value> adds_task(const std::string& more = "") {
  return calls("add_task", R"({"id":"a","prompt":"Sell.","requirements":["R1"])" + more + "}");
}

PlanRequest plan_request(std::uint32_t tries = 4) {
  PlanRequest request;
  request.description = "a small shop";
  request.model = "planner-1";
  request.tries = tries;
  for (const char* name : {"claude", "gpt"})
    request.types.push_back(*orchestration::builtin_agent_types().find(name));
  return request;
}

std::string told_in(const ScriptedPlanner& model, std::size_t request) {
  return to_json(model.requests.at(request).find("messages")->as_list().back());
}

TEST(Planner, GapsGoBackToTheModelAndItsEditsStay) {
  ScriptedPlanner model;
  model.answers = {sums_up(), adds_requirement(), sums_up(), adds_task(), sums_up()};
  PlanRequest request = plan_request();
  request.description = std::string(100'000, 'x');
  const auto plan = make_plan(model, request, [](const std::string&) {});
  ASSERT_TRUE(plan.ok()) << plan.error().to_string();
  EXPECT_EQ(plan->answers, 3u);
  EXPECT_EQ(plan->edits.size(), 2u);
  EXPECT_EQ(plan->summary, "It sells.");
  EXPECT_THAT(told_in(model, 0), HasSubstr(request.description));
  EXPECT_THAT(told_in(model, 1), HasSubstr("the plan has no requirement"));
  EXPECT_THAT(told_in(model, 3), HasSubstr("no task that can run completes R1"));
}

TEST(Planner, AWrongEditIsRefusedAtOnce) {
  const std::vector<std::pair<Result<Value>, std::string>> cases{
      {adds_task(R"(,"secrets":["token"])"), "secrets"},
      {adds_task(R"(,"sandbox":{"network":true})"), "sandbox"},
      {adds_task(R"(,"agent":"cobol")"), "cobol is none of"},
      {adds_task(R"(,"dependencies":["b"])"), "no task b"},
      {adds_task(R"(,"verify":"make test || true")"), "`verify` cannot fail"},
      {calls("add_task", R"({"id":"b","run":"x"})"), "nothing would check"},
      {calls("add_task", "7"), "JSON object"},
      {calls("add_requirement", R"({"id":"R2","text":"x","check":"echo ok"})"), "`check` cannot fail"},
      {calls("add_requirement", R"({"id":"R2","text":"x","has_held":true})"), "only a person"},
      {calls("add_requirement", R"({"id":"OLD","text":"x"})"), "is taken"},
      {calls("waive_requirement", R"({"id":"R1","reason":"x"})"), "only a person"}};
  PlanRequest request = plan_request(1);
  request.taken_ids = {"OLD"};
  for (const auto& [wrong, said] : cases) {
    ScriptedPlanner model;
    model.answers = {adds_requirement(), wrong, adds_task(), parse_json(R"({"content":[]})")};
    EXPECT_EQ(make_plan(model, request, [](const std::string&) {})->edits.size(), 2u);
    EXPECT_THAT(told_in(model, 2), testing::AllOf(HasSubstr(said), HasSubstr("\"is_error\":true")));
  }
}

TEST(Planner, ARefusalAndAFailureAreErrorsOfTheirOwn) {
  ScriptedPlanner model;
  model.answers.emplace_back(Value(Value::Map{
      {"stop_reason", Value("refusal")},
      {"content",
       Value(Value::List{Value(Value::Map{{"type", Value("text")}, {"text", Value("I will not.")}})})}}));
  const auto refused = make_plan(model, plan_request(), [](const std::string&) {});
  EXPECT_EQ(refused.error().code(), Code::ModelDeclined);
  const auto failed = make_plan(model, plan_request(), [](const std::string&) {});
  EXPECT_EQ(failed.error().code(), Code::ModelUnavailable);
  model.answers.emplace_back(Value(Value::Map{{"content", Value(Value::List{})}}));
  EXPECT_EQ(make_plan(model, plan_request(), [](const std::string&) {}).error().code(),
            Code::ModelReplyInvalid);
}

TEST(Planner, AModelThatOnlyReadsIsStopped) {
  ScriptedPlanner model;
  model.answers.assign(200, calls("read_file", R"({"path":"a"})"));
  PlanRequest request = plan_request(2);
  request.repository.tools.emplace_back(Value::Map{{"name", "read_file"}});
  request.repository.read = [](const std::string&, const Value&) -> Result<std::string> {
    return std::string(100'000, 'x');
  };
  EXPECT_THAT(make_plan(model, request, [](const std::string&) {}).error().message(),
              HasSubstr("in 2 answers"));
  EXPECT_EQ(model.requests.size(), 120u);
  EXPECT_THAT(told_in(model, 3), HasSubstr("Nothing more can be read"));
}

TEST(Planner, WhoPlansIsWhoHasAKey) {
  ScriptedPlanner model;
  const auto& types = orchestration::builtin_agent_types();
  const auto none = choose_planner(model, types, "", {});
  EXPECT_EQ(none.error().code(), Code::ModelNotFound);
  for (const char* name : {"CLAUDE_API_KEY", "ANTHROPIC_API_KEY", "OPENAI_API_KEY", "DEEPSEEK_API_KEY",
                           "MISTRAL_API_KEY", "GEMINI_API_KEY"})
    EXPECT_THAT(none.error().hint(), HasSubstr(name));
  model.served = {"gpt-6.1-sol", "deepseek-flash"};
  const auto chosen = choose_planner(model, types, "", {});
  ASSERT_TRUE(chosen.ok());
  EXPECT_EQ(chosen->type + " " + chosen->model, "gpt gpt-6.1-sol");
  EXPECT_EQ(chosen->types.size(), 2u);
  EXPECT_EQ(choose_planner(model, types, "deepseek", {"gpt"})->types.size(), 1u);
  EXPECT_EQ(choose_planner(model, types, "claude", {}).error().code(), Code::ModelNotFound);
  EXPECT_EQ(choose_planner(model, types, "cobol", {}).error().code(), Code::AgentTypeUnknown);
  EXPECT_EQ(choose_planner(model, types, "", {"cobol"}).error().code(), Code::AgentTypeUnknown);
}

TEST(Estimate, AddsUpTasksAndFollowsTheLongestPath) {
  orchestration::goals::Goal goal;
  goal.agents = {"gpt", "claude"};
  const auto edits = parse_json(R"([
    {"edit":"add_requirement","id":"LATER","text":"x"},
    {"edit":"add_task","id":"ground","prompt":"x","verify":"x","agent":"claude","size":"large"},
    {"edit":"add_task","id":"page","prompt":"x","verify":"x","dependencies":["ground"],"size":"small"},
    {"edit":"add_task","id":"art","prompt":"x","verify":"x","dependencies":["ground"],"candidates":3},
    {"edit":"add_task","id":"whole","run":"x","verify":"x","dependencies":["page","art"]}])");
  ASSERT_TRUE(apply_edits(goal, *edits, {}).ok());
  const auto prices = models::PriceTable::parse(
      R"({"dated":"2026-01-01","models":[{"provider":"anthropic","model":"claude-opus-5-6","input":1000000,)"
      R"("output":10000000,"cache_read":100000,"context_tokens":1000,"max_output_tokens":1000}]})");
  ASSERT_TRUE(prices.ok());
  const Estimate estimate = estimate_plan(goal, plan_request().types, *prices, false);
  EXPECT_EQ(estimate_plan(goal, plan_request().types, *prices, true).cost_microusd, 1'200'000);
  ASSERT_EQ(estimate.tasks.size(), 4u);
  // 200,000 in at $1, 2,000,000 cached at $0.10, 40,000 out at $10, each a million.
  EXPECT_EQ(estimate.tasks[0].cost_microusd, 200'000 + 200'000 + 400'000);
  EXPECT_EQ(estimate.cost_microusd, 800'000);
  EXPECT_EQ(cost_range(estimate.cost_microusd).first, 400'000);
  EXPECT_EQ(cost_range(estimate.cost_microusd).second, 2'000'000);
  EXPECT_FALSE(estimate.tasks[1].priced);
  EXPECT_TRUE(estimate.tasks[3].priced);
  EXPECT_EQ(estimate.unplanned, 1);
  EXPECT_EQ(estimate.minutes, 25 + 10 + 1);  // art is medium, because nobody said otherwise
  EXPECT_EQ(estimate.minutes_alone, 25 + 4 + 30 + 1);
}

}  // namespace
}  // namespace ez::planning
