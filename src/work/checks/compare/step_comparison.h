// Whether a change makes steps worse. Only those that fail with it are run without it.
//
// Threads: any number at once.
#pragma once
#include "checks/compare/runs.h"

namespace ez::agents::checks {

// The worst first.
enum class StepState {
  kWorse,
  kTolerated,  // worse, but not by this author's fault
  kUndecided,  // it fails on both trees, and may hide what is new
  kNotTried,
  kAsBefore,  // it fails on both trees, with nothing new
  kPassed
};

struct StepResult {
  StepState state = StepState::kPassed;
  std::string reason;        // of kTolerated, kUndecided and kNotTried
  std::string text;          // what is new in its output
  bool names_files = false;  // that text does
  std::vector<std::string> rewritten;
  std::function<void()> forget;  // as in StepRun
};

using StepResults = std::map<std::size_t, StepResult>;  // by place in the plan

struct ComparedCommits {
  std::string before;
  std::string after;
  std::string staged_from;  // as in StepTree
};

// Hooks that have no files to check get no result.
[[nodiscard]] Result<StepResults> compare_steps(Runs& runs, const Trees& trees, const StepPlan& plan,
                                                const std::set<std::size_t>& wanted,
                                                const ComparedCommits& commits);

}  // namespace ez::agents::checks
