// The judgement of one state of the work (compare/judgement.h), and the trials of its tests
// (docs/workflows/checks.md). `verify` runs on these trees:
//
//   work        as the agent left it                                 has to pass
//   protected   the work, with the protected files as they were      a failure is a flag
//   edited_tests  that, with the work's edits to the failing tests   if it passes, that flag can be settled
//   moved_tests the work, with a broken file where tests moved to    has to fail, or that is a flag
//   new_tests   the tree before the work, with the work's tests      should fail
//   before      the tree before the work                             should fail, where the former does not
//
// The last two are repeated to see whether the check is flaky. Where the work's own tests explain the failure
// of `new_tests`, that happens only while the check has run fewer than three times. Verdicts of all trees but
// `work` may come from the cache, so the tasks of a run share those of `before`.
// Of a slow check, `protected` and `new_tests` run only the tests concerned (narrow_trials.h).
// For a person's own change, the other trees run only where its text calls for them (own_change.h).
// Where runners report their tests, old and flaky failures may be excused (compare/old_and_flaky.h), and
// tests that ran on another tree have to run on `work`.
//
// Threads: of the Workplace.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/compare/findings.h"
#include "checks/compare/project_steps.h"
#include "checks/reading/work_changes.h"
#include "checks/run/clean_check.h"
#include "checks/trials/earlier_forms.h"

namespace ez::agents::checks {

struct JudgedWork {
  std::optional<Error> failure;  // VERIFY_FAILED: the author has to fix it
  std::vector<Finding> flags;    // a reviewer or a person has to decide
  std::string details;           // of either: what a check printed, diffs
  StepReport steps;
  CheckRun work;
  std::vector<CheckRun> more_suites;       // as in Judgement
  bool needs_own_settings = false;         // likewise
  std::chrono::milliseconds work_time{0};  // of that run, with its workspace
  std::optional<CheckRun> without_work;  // on `new_tests`, or on `before` where the work changed only sources
  TestList red_tests;                    // fail without the work, and pass with it

  std::vector<Remark> remarks;
  verdict::Evidence evidence;

  EarlierForms earlier_forms;

  // For asked_changes.h; empty unless the rules have a reviewer with probes.
  std::vector<Finding> reviewable;        // what a reviewer may settle, one for each test
  std::set<std::string> needed_edits;     // the tests whose edits are all that `protected_changed` is about
  std::set<std::string> settled;          // the tests whose changes were asked for
  std::vector<Finding> excused_by_words;  // (request_words.h); flags, once a reviewer answers

  bool is_pending = false;  // the check still runs, and `work` has only its usual duration
};

// Whether accepted work has fixed a test, which may then not count as an old failure.
using IsFixedTest = std::function<bool(const TestResult&)>;

// `base`: what `changes` begin with. Errors: those of run_clean_check(), and a limit that the work's check
// broke. `joint`: a passed run that stands for the steps and the run on `work` (judge/queued_work.h).
[[nodiscard]] Result<JudgedWork> judge_work(const Workplace& place, const orchestration::CheckRules& rules,
                                            const std::string& base, const WorkChanges& changes,
                                            const IsFixedTest& is_fixed = {},
                                            const CheckRun* joint = nullptr);

// CHECK_REFUSED with the names of the tests that are deleted or skipped.
[[nodiscard]] Status keeps_tests(const TestChanges& tests);
// VERIFY_FAILED when a merge commit, which a resolver has had a hand in, lacks a test or an assertion of one
// of its sides. Its own hint, where it has one, says how a person accepts that commit.
[[nodiscard]] Status merge_keeps_tests(const protocol::WorkItem& item, const Git& git,
                                       const std::string& merge);

}  // namespace ez::agents::checks
