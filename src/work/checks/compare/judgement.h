// The one judgement of a change: are the project's steps and tests worse on its tip than on its base?
// Attempts, reviews, merges, goals and `ez apply` differ only in their Terms. It runs and reads nothing.
//
// Errors: those of Runs and Trees.
#pragma once

#include "checks/compare/added_tests.h"
#include "checks/compare/old_and_flaky.h"
#include "checks/compare/project_steps.h"

namespace ez::agents::checks {

struct Terms {
  Occasion occasion = Occasion::kWork;  // only a review goes on to the tests after a failed step
  bool with_steps = true;               // a merge with several checks runs them once
  bool with_tests = true;
  Excuses excuses = {};
  TestList foreseen = {};            // failures past which the first run goes on
  bool follows_added_tests = false;  // each of Excuses::added_tests should have a result
  SearchBase search_base = {};       // where it is set, it may spare the run of the base for that
  bool tells_first_result = false;   // in the log, as soon as the tests have run on the tip
};

struct Judgement {
  StepReport steps;
  std::optional<CheckRun> tests;      // the run that decides; nullopt: they were not run
  CheckRun first;                     // before anything was excused
  std::vector<CheckRun> more_suites;  // that only the change's own settings have
  bool needs_own_settings = false;    // it fails with those of the base, and all the above ran with its own
  std::vector<std::string> tests_not_run;
  bool lists_no_tests = false;  // so it is not known whether the added ones ran

  [[nodiscard]] bool passed() const { return steps.failure.empty() && (!tests || tests->passed()); }
};

[[nodiscard]] Result<Judgement> judge(const std::string& base, const std::string& tip, const Terms& terms,
                                      Runs& runs, const Trees& trees);

}  // namespace ez::agents::checks
