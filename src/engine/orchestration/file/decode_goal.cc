// `goal`: the workflow's only task describes what is wanted, and a planner makes the tasks.
#include "orchestration/file/decoder.h"
#include "orchestration/file/schema.h"
#include "orchestration/goal/course.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxGoalAgents = 16;

void check_goal_task(Decoder& decoder, const Fields& fields, const Workflow& workflow) {
  const NodeId key = *fields.key("goal");
  if (!workflow.repository || !workflow.repositories.empty())
    decoder.error(key, "a goal needs one `repository`",
                  "Set `repository`, for example `${{ inputs.repo }}`.");
  if (decoder.has_errors()) return;
  if (workflow.tasks.size() != 1 || !workflow.tasks[0].prompt) {
    return decoder.error(key, "a goal has exactly one task, whose `prompt` says what is wanted",
                         "Give other tasks in `goal.plan`.");
  }
  constexpr std::string_view kMeaningless[] = {
      "when", "for_each", "verify", "approval",    "output_schema", "workspace",  "artifacts",  "check",
      "race", "quorum",   "assign", "concurrency", "rate",          "on_failure", "checkpoint", "accept"};
  refuse_keys(decoder, Fields(decoder, decoder.tree.child(*fields.get("tasks"), 0)), kMeaningless,
              "describes a goal");
}

}  // namespace

void read_goal(Decoder& decoder, const Fields& fields, Workflow& workflow) {
  const auto node = fields.get("goal");
  if (!node) return;
  if (decoder.tree.kind(*node) != SourceTree::Kind::kMap)
    return decoder.error(*node, "`goal` must be a map",
                         "Write `goal: {}`; the task's `prompt` has the text.");
  const Fields goal(decoder, *node, "`goal`", schema_keys("workflow.goal"));
  Value rules = Value::Map{};
  Value agents;
  for (const NodeId agent : goal.read_list("agents", kMaxGoalAgents, "agents: [claude, gpt]")) {
    const std::string_view name = decoder.tree.is_scalar(agent) ? decoder.tree.text(agent) : "";
    if (name != kAutoType && !is_agent_choice(name))
      decoder.error(agent, "`agents` cannot hold " + in_quotes(name), "Write types, or type/model.");
    agents.push(name);
  }
  if (!agents.is_null()) rules.set("agents", agents);
  std::string suite;
  goal.read_text("suite", suite, goals::kMaxCheckBytes);
  if (!suite.empty()) rules.set("suite", suite);
  for (const std::string_view flag : {"approve", "complete"}) {
    bool on = false;
    goal.read_bool(flag, on);
    if (on) rules.set(flag, true);
  }
  if (const auto plan = goal.get("plan")) rules.set("plan", decoder.tree.to_value(*plan));
  check_goal_task(decoder, fields, workflow);
  if (decoder.has_errors()) return;
  workflow.goal = std::move(rules);
  if (const auto started = goals::start_goal(workflow, {}, {}); !started.ok()) {
    decoder.error(*goal.key("plan"), "`plan`: " + started.error().message(),
                  "docs/formats/plan-edits.json has the edits.");
  }
}

}  // namespace ez::orchestration
