// The tests of a commit as the judge of other trees. They run in a sandbox of this process, so no server,
// worker or verdict cache ever has them.
//
// Threads: one at a time.
#pragma once

#include "checks/run/run_check.h"
#include "workplace/environment/environments.h"

namespace ez::evaluation {

struct HiddenCheck {
  std::string verify;
  Value environment;                 // null: the tree says it
  agents::checks::TestList excused;  // fail with the commit, too
  agents::checks::TestList turned;   // pass only with the commit; empty: no runner reported
  std::int64_t usual_ms = 0;         // 0: not known yet

  [[nodiscard]] bool is_met_by(const agents::checks::CheckRun& run) const;
  [[nodiscard]] bool has_turned_in(const agents::checks::CheckRun& run) const;
  [[nodiscard]] Value to_value() const;
  [[nodiscard]] static HiddenCheck from_value(const Value& value);
};

class LocalChecks {
 public:
  LocalChecks(const std::string& data, const std::vector<std::string>& shown, const std::string& token_file,
              const Cancellation& cancel);
  // SANDBOX_UNAVAILABLE, INVALID_ARGUMENT.
  [[nodiscard]] Status probe() const;
  [[nodiscard]] agents::Host host() { return {sandbox_, workspaces_, &environments_}; }
  // ENVIRONMENT_FAILED when missing dependencies keep the tests from running; TASK_CANCELLED; those of
  // the workspace.
  [[nodiscard]] Result<agents::checks::CheckRun> run(const agents::Git& git, const std::string& commit,
                                                     const HiddenCheck& check);
  // Of a repository that will not be used again.
  void drop_environments(const agents::Git& git);

 private:
  const Cancellation& cancel_;
  const agents::Sandbox sandbox_;
  agents::WorkspaceManager workspaces_;
  agents::Environments environments_;
};

}  // namespace ez::evaluation
