// The roles of goal_runner.h, and what they share. Threads: as for a Runner.
#pragma once

#include "checks/run/run_check.h"
#include "runners/llm/tool_box.h"
#include "runners/work/runner.h"

namespace ez::agents {

inline constexpr std::chrono::minutes kRequirementCheckTime{10};

// A role that an agent fills. What it hands in is looked at, and goes back to it while it has fixes left.
class AgentRole : public Runner {
 public:
  explicit AgentRole(std::unique_ptr<Runner> agent) : agent_(std::move(agent)) {}

  Status work(const RunnerRequest& request, RunnerResponse& response) final;
  Result<bool> fix(const RunnerRequest& request, RunnerResponse& response, const Error& failure,
                   const std::string& text) final;
  void finish(const RunnerRequest& request, RunnerResponse& response) override;

 protected:
  [[nodiscard]] virtual Status begin(Workplace&) { return {}; }
  // What begin() has found, for the end of the prompt.
  [[nodiscard]] virtual std::string briefing() const { return ""; }
  [[nodiscard]] virtual Status add_tools(ToolBox&) { return {}; }
  // The names in /ez/out of what it hands in; none where the task's own check judges the work.
  [[nodiscard]] virtual std::vector<std::string_view> result_files() const { return {}; }
  // PLAN_INVALID and CHECK_REFUSED are for the agent to fix.
  [[nodiscard]] virtual Status take(Workplace&, RunnerResponse&) { return {}; }
  [[nodiscard]] virtual std::string how_to_fix(const Workplace&) const { return ""; }
  // The agent has not fixed that.
  [[nodiscard]] virtual Status give_up(Workplace&, RunnerResponse&, const Error& refusal) { return refusal; }

 private:
  const std::unique_ptr<Runner> agent_;
  std::optional<RunnerRequest> request_;  // with the role's tools
};

[[nodiscard]] std::unique_ptr<Runner> planner_role(std::unique_ptr<Runner> agent);
[[nodiscard]] std::unique_ptr<Runner> check_writer_role(std::unique_ptr<Runner> agent);
[[nodiscard]] std::unique_ptr<Runner> test_writer_role(std::unique_ptr<Runner> agent);
[[nodiscard]] std::unique_ptr<Runner> arbiter_role(std::unique_ptr<Runner> agent);
[[nodiscard]] std::unique_ptr<Runner> with_disputes(std::unique_ptr<Runner> agent);
[[nodiscard]] std::unique_ptr<Runner> given_check_role();
[[nodiscard]] std::unique_ptr<Runner> verifier_role();
[[nodiscard]] std::unique_ptr<Runner> recorder_role();

// The output of a check step. Errors: CHECK_REFUSED, and those of running a check.
[[nodiscard]] Result<Value> try_requirement_check(Workplace& place, const std::string& given);
// Makes that text /ez/NAME for the place's commands.
[[nodiscard]] Status show_file(Workplace& place, const std::string& name, std::string_view text);
// /ez/out/NAME; nullopt when it is absent or no regular file. PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<std::optional<std::string>> handed_in(const Workplace& place, std::string_view name);
// Replaces /ez/out/NAME, which a session keeps for the time after a question or a restart.
[[nodiscard]] Status keep_in_session(const Workplace& place, std::string_view name, std::string_view text);
// The one that the item's `goal` names, or where the workspace began.
[[nodiscard]] std::string goal_commit(const Workplace& place);
// Runs a script on a commit, in a workspace of its own. `timeout` 0: what is left of the job.
[[nodiscard]] Result<checks::CheckRun> run_on_commit(const Job& job, const std::string& commit,
                                                     const std::string& script,
                                                     std::chrono::milliseconds timeout,
                                                     checks::Reuse reuse = checks::Reuse::kNever);
// Likewise on goal_commit().
[[nodiscard]] Result<checks::CheckRun> run_on_goal_commit(const Workplace& place, const std::string& script,
                                                          bool limited);

}  // namespace ez::agents
