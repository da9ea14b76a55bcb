#include "cli/same_goal.h"

#include <filesystem>

#include "base/value_members.h"
#include "cli/latest_run.h"
#include "cli/repository.h"
#include "cli/run_picture.h"
#include "jobs/stored_workflow.h"

namespace ez::cli {
namespace {

std::string goal_setup_text(orchestration::Workflow workflow) {
  workflow.budget_microusd = workflow.deadline_ms = 0;
  workflow.goal.set("approve", false);
  return orchestration::to_canonical(workflow);
}

// A person who has deleted the branch has thrown the work away.
bool is_worth_going_on(const Value& run, const std::string& top) {
  if (!is_over(run.string_or("state", ""))) return true;
  const Value& goal = member_at(run, "goal");
  const std::string_view stop = goal.string_or("stop", "");
  const bool has_merged = !run.string_or("head", "").empty();
  const bool has_begun = goal.int_or("requirements", 0) > 0 || run.int_or("cost_microusd", 0) > 0 ||
                         run.int_or("subscription_microusd", 0) > 0;
  return !stop.empty() && stop != "rejected" && stop != "unplanned" && has_begun &&
         (!has_merged || has_branch(top, std::string(run.string_or("branch", ""))));
}

}  // namespace

Result<std::optional<SameGoal>> find_same_goal(Session& session, const Arguments& given,
                                               const std::string& top, const std::string& prompt) {
  std::optional<SameGoal> none;
  std::error_code failed;
  EZ_ASSIGN(const std::string data, Session::data_dir(given));
  if (!Session::endpoint(given).ok() && !std::filesystem::exists(data + "/log", failed)) return none;
  Session reader(session.ports, session.out, session.err, WhenIdle::kRead);
  auto connected = reader.connect(given);
  if (!connected.ok()) {  // the directory is in use, or of an older version
    session.when_idle = WhenIdle::kStart;
    connected = session.connect(given, {}, given.list("show"));
  }
  EZ_ASSIGN(const auto api, std::move(connected));
  const auto caller = reader.reads_data() ? Result<Value>(Value()) : api->get("/v1/auth/whoami");
  const std::string_view principal = caller.ok() ? caller->string_or("principal", "") : "";
  SameGoal same;
  const auto is_same = [&](const Value& run) {
    if (run.find("goal") == nullptr || (!principal.empty() && run.string_or("started_by", "") != principal))
      return false;
    const auto stored = jobs::stored_workflow(std::bind_front(&Api::get, api.get()), run);
    if (stored.ok()) same.workflow = *stored;
    return stored.ok() && (prompt.empty() || same.workflow->tasks[0].prompt->source() == prompt);
  };
  const auto found = latest_run(*api, is_same);
  if (!found.ok() && found.error().retry()) return found.error();
  if (!found.ok() || !is_worth_going_on(*found, top)) return none;
  same.run = found->string_or("id", "");
  same.is_live = !is_over(found->string_or("state", ""));
  return std::optional(std::move(same));
}

bool has_same_setup(const SameGoal& goal, std::string_view source) {
  const auto wanted = orchestration::parse_workflow(source);
  return wanted.ok() && goal_setup_text(*wanted.workflow) == goal_setup_text(*goal.workflow);
}

}  // namespace ez::cli
