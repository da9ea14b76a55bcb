// What a judgement asks for (compare/runs.h), from a job's sandboxes and its repository.
//
// Threads: one at a time.
#pragma once

#include "checks/compare/judgement.h"
#include "checks/reading/work_changes.h"
#include "checks/run/run_check.h"

namespace ez::agents::checks {

class SandboxRuns : public Runs {
 public:
  // `run_tests` runs `script`, in the way that the occasion needs.
  SandboxRuns(const Job& job, std::string script, RunTests run_tests)
      : job_(job), script_(std::move(script)), run_tests_(std::move(run_tests)) {}

  Result<StepPlan> plan() override;
  Result<StepRuns> run_steps(const StepPlan& plan, const std::set<std::size_t>& wanted,
                             const StepTree& tree) override;
  Result<CheckRun> run_tests(const TestRequest& request) override;
  Result<std::unique_ptr<Runs>> with_own_settings(const std::string& base, const std::string& tip) override;
  [[nodiscard]] bool has_time_for(std::chrono::milliseconds time) const override;
  [[nodiscard]] bool is_known_flaky(const TestResult& test) const override;
  void remember_flaky(const TestResult& test) override;
  void note(const std::string& line) override { job_.log.note(line); }
  void print(const std::string& output) override { job_.log.append(output); }

 private:
  const Job job_;
  const std::string script_;
  const RunTests run_tests_;
};

// For a tree in a workplace of its own. `reuse`: for a whole run on the tip.
[[nodiscard]] CheckCommand command_for(std::string_view script, const TestRequest& request, Reuse reuse);

// judge() of two commits of the job's repository.
[[nodiscard]] Result<Judgement> judge_commits(const Job& job, const std::string& base, const std::string& tip,
                                              const Terms& terms, const std::string& script,
                                              RunTests run_tests);
// The same without the tests.
[[nodiscard]] Result<StepReport> judge_steps(const Job& job, const std::string& base, const std::string& tip,
                                             Occasion occasion);

// A fork's own settings are not tried, so a person decides where they take a step away or alter its run.
[[nodiscard]] Result<std::optional<Finding>> flag_settings_of_stranger(const Job& job,
                                                                       const WorkChanges& changes);

}  // namespace ez::agents::checks
