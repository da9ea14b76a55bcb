// The scenarios of one attempt (docs/agents/product.md). A script that exists is replayed; where there
// is none, or one of its steps fails, a fresh agent tries the scenario and its steps are replayed. Only a
// replay makes a scenario hold.
//
// Scripts stay out of the workspace while the work is judged, and come into it with put_scripts().
//
// Threads: of the Workplace.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checks/acceptance/scenario_trial.h"
#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

class Acceptance {
 public:
  // All three outlive it. `place`: the author's.
  Acceptance(Workplace& place, const AskColleague& ask, const orchestration::CheckRules& rules);

  // Sets the scripts of these scenarios back to what `base` has: what an author writes there never counts.
  [[nodiscard]] Status take_scripts_out(const std::string& base);
  // Adds a failure for the author, or remarks, and the evidence. Errors: ACCEPTANCE_UNTRIED when the worker
  // lacks a program, and those of try_scenario() and replay_scripts().
  [[nodiscard]] Status judge(const std::string& base, const std::string& work, JudgedWork& judged,
                             protocol::TaskResult& shares);
  // Into the workspace, also those that fail, so that the author can replay them.
  [[nodiscard]] Status put_scripts() const;
  // Removes the paths of its scripts. CHECK_REFUSED unless `commit` has them as they were replayed.
  [[nodiscard]] Status take_own_scripts_from(std::vector<std::string>& paths, const Git& git,
                                             const std::string& commit) const;
  // Of the last judgement, named as the task's artifacts.
  [[nodiscard]] const std::vector<protocol::ArtifactRef>& pictures() const { return pictures_; }

 private:
  struct Scenario {
    std::string text;
    std::string name;
    std::string script = "";          // empty: an agent has to try it
    std::string at_base = "";         // its script before the work
    std::string agent_type = "";      // that recorded `script`
    std::optional<Trial> trial = {};  // of this judgement, like the rest
    int tries = 0;
    Replayed after = {};
    std::optional<Replayed> before = {};

    // The agent's own verdict counts against the work, never for it.
    [[nodiscard]] ScenarioVerdict verdict() const;
  };

  [[nodiscard]] Status record_and_replay(const std::string& work, protocol::TaskResult& shares);
  [[nodiscard]] Status record(Scenario& scenario, const std::string& work, protocol::TaskResult& shares);
  // One that keeps the product from running is for the author to fix; any other is returned.
  [[nodiscard]] Status take_failure(const Error& error);
  [[nodiscard]] ReplayRequest replay_of(const std::string& commit) const;
  [[nodiscard]] Status compare_with(const std::string& base);
  [[nodiscard]] Result<std::string> keep_picture(const std::string& name, const std::string& bytes);
  [[nodiscard]] Status report(JudgedWork& judged);
  [[nodiscard]] Status write_script(const Scenario& scenario, const std::string& text) const;

  Workplace& place_;
  const AskColleague& ask_;
  std::string agent_;  // once the worker has chosen, it stays with that one
  std::vector<Scenario> scenarios_;
  std::string product_;  // as in the last Replay, like the next
  bool product_failed_ = false;
  int trials_ = 0;
  std::vector<protocol::ArtifactRef> pictures_;
};

// Scripts that the work has added, changed or deleted make a flag: they would judge later work.
[[nodiscard]] Status flag_changed_scripts(const WorkChanges& changes, JudgedWork& judged);

}  // namespace ez::agents::checks
