#include "checks/trials/narrow_trials.h"

#include <algorithm>

#include "checks/compare/check_times.h"
#include "checks/run/excuses.h"
#include "checks/trials/concerned_tests.h"

namespace ez::agents::checks {
namespace {

std::nullopt_t run_all_tests(const TreeRuns& trees, const std::string& why) {
  trees.place().log().note("all tests have to run: " + why);
  return std::nullopt;
}

// Nullopt: all.
std::optional<TestList> select_tests(TreeRuns& trees, Result<ConcernedTests> (*find)(const ConcernRequest&)) {
  const CheckRun& work = trees.work();
  if (!(trees.is_lean() ? work.is_large() : work.is_slow()) || trees.rules().strong || !trees.has_time() ||
      trees.is_known_red())
    return std::nullopt;
  if (!work.lists_all_tests()) return run_all_tests(trees, "the runner does not list them");
  const Result<CheckRun> before = trees.list_earlier_tests();
  if (!before.ok() || !before->lists_all_tests())
    return run_all_tests(trees, "those before the change are not known");
  const ProtectedPaths paths = protected_paths_of(trees.place().item());
  Result<ConcernedTests> found =
      find({*trees.place().workspace().git(), paths, trees.changes(), *before->tests, *work.tests});
  if (!found.ok()) return run_all_tests(trees, found.error().message());
  if (!found->why_all.empty()) return run_all_tests(trees, found->why_all);
  return std::move(found->tests);
}

// Whether it ran each of these that was not skipped.
bool has_run_tests(const CheckRun& run, const TestList& tests) {
  return run.tests && std::ranges::all_of(tests, [&](const TestResult& test) {
           const TestResult* same = run.tests->find(test);
           return test.outcome == TestOutcome::kSkipped ||
                  (same != nullptr && same->outcome != TestOutcome::kSkipped);
         });
}

bool passes_selection(const CheckRun& run) {
  return run.passed() && has_run_tests(run, run.only) && !run.tests->ran_none();
}

// Those of its selection that passed on the work, and failed here. A subtest, or the set-up of a class, fails
// under a name of its own, and its tests are then not listed.
TestList red_in_selection(const CheckRun& run, const CheckRun& work) {
  const bool fails_unlisted =
      run.did_not_build() ||
      (run.tests && std::ranges::any_of(run.tests->with(TestOutcome::kFailed), [&](const TestResult& test) {
         return work.tests->find(test) == nullptr;
       }));
  TestList red;
  for (const TestResult& test : run.only) {
    const TestResult *here = run.tests ? run.tests->find(test) : nullptr, *there = work.tests->find(test);
    if (there != nullptr && there->outcome == TestOutcome::kPassed &&
        (here == nullptr ? fails_unlisted : here->outcome == TestOutcome::kFailed))
      red.push_back(*there);
  }
  return red;
}

// A test may need those before it, so its failure counts only if it passes alone with the work.
bool passes_alone_on_work(TreeRuns& trees, const TestList& only) {
  const Result<CheckRun> ran = trees.run_trial("work", trees.changes().work(), only);
  return ran.ok() && passes_selection(*ran);
}

bool fails_for_lack_of_work(TreeRuns& trees, const CheckRun& without) {
  const TestList red = red_in_selection(without, trees.work());
  // The earlier tests of these files have just run without the other files.
  const auto has_run_alone = [](const verdict::RunRecord& run) {
    return run.tree == "protected" && run.selected > 0 && run.passed;
  };
  const bool is_among_earlier = std::ranges::all_of(red, [&](const TestResult& test) {
    return without.tests &&
           std::ranges::count(without.tests->with(TestOutcome::kPassed), test.suite, &TestResult::suite) > 0;
  });
  if (trees.is_lean() && !red.empty() && (is_among_earlier || without.did_not_build()) &&
      std::ranges::any_of(trees.listed(), has_run_alone))
    return true;
  return !red.empty() && (passes_alone_on_work(trees, red) ||
                          (red.size() < without.only.size() && passes_alone_on_work(trees, without.only)));
}

// Neither by chance nor through the selection.
bool fails_for_earlier_files(TreeRuns& trees, const std::string& commit, const CheckRun& earlier) {
  TestList red = red_in_selection(earlier, trees.work());
  std::erase_if(red, [&](const TestResult& test) { return is_known_flaky(trees.place().job(), test); });
  if (earlier.passed() || red.empty() || !passes_alone_on_work(trees, red)) return false;
  const Result<CheckRun> again = trees.run_trial("protected", commit, red, 1);
  return again.ok() && !red_in_selection(*again, trees.work()).empty();
}

// Their text shows that the work has changed them, which is a flag anyway.
bool fails_in_changed_tests(const CheckRun& run, const TestChanges& read) {
  return run.tests && std::ranges::any_of(run.tests->with(TestOutcome::kFailed), [&](const TestResult& test) {
           return !lists_test(run.excused, test) && is_among_titles(read.weakened, test);
         });
}

bool has_run_edited_tests(const EditedTests& edited, const CheckRun& run) {
  if (!run.lists_all_tests()) return false;
  std::set<const TestEdit*> seen{nullptr};
  for (const TestResult& test : run.tests->tests) {
    if (test.outcome != TestOutcome::kSkipped) seen.insert(edited.edit_of(test, *run.tests));
  }
  return seen.size() > edited.all().size();
}

// The base has not run, so tests can be selected only where they have kept their names. Empty: all.
TestList select_by_work(TreeRuns& trees, const EditedTests& edited) {
  const CheckRun& work = trees.work();
  if (work.process.duration <= spare_check_time() || edited.all().empty() ||
      !has_run_edited_tests(edited, work) || !std::ranges::all_of(edited.all(), &TestEdit::keeps_name))
    return {};
  const ProtectedPaths paths = protected_paths_of(trees.place().item());
  Result<ConcernedTests> found = earlier_tests_concerned(
      {*trees.place().workspace().git(), paths, trees.changes(), *work.tests, *work.tests});
  return found.ok() ? std::move(found->tests) : TestList();
}

// Of a person's change. An edit explains the failure of its test, which is therefore not retried.
Result<CheckRun> run_earlier_tests_once(TreeRuns& trees, const EditedTests& edited,
                                        const std::string& commit) {
  const auto is_explained = [&](const CheckRun& ran) {
    return std::ranges::count(edited.all(), TestEdit::Kind::kData, &TestEdit::kind) > 0 ||
           std::ranges::all_of(ran.failures(), [&](const TestResult& test) {
             return lists_test(ran.excused, test) || edited.edit_of(test, *ran.tests) != nullptr;
           });
  };
  if (const TestList only = select_by_work(trees, edited); !only.empty()) {
    EZ_ASSIGN(CheckRun ran, trees.run_trial("protected", commit, only));
    const bool has_failed = !ran.first_failure.empty() || ran.did_not_build();
    if (is_explained(ran) && (has_failed || has_run_edited_tests(edited, ran))) return ran;
    run_all_tests(trees, "the selected ones do not decide");
  }
  EZ_ASSIGN(CheckRun ran, trees.run_trial("protected", commit));
  if (is_explained(ran)) return ran;
  return trees.settle("protected", commit, limited_by(trees.work().process.duration), ran,
                      [&](const TestResult& test) { return lists_test(trees.work().old_failures, test); });
}

}  // namespace

Result<CheckRun> run_earlier_tests(TreeRuns& trees, const EditedTests& edited, const std::string& commit) {
  if (trees.is_own()) return run_earlier_tests_once(trees, edited, commit);
  if (const std::optional<TestList> only = select_tests(trees, earlier_tests_concerned)) {
    if (only->empty()) {
      trees.place().log().note(
          "the earlier tests are not run again: the new test files concern none of them");
      return trees.work();
    }
    EZ_ASSIGN(CheckRun ran, trees.run_trial("protected", commit, *only));
    if (passes_selection(ran) || fails_in_changed_tests(ran, trees.changes().tests()) ||
        fails_for_earlier_files(trees, commit, ran))
      return ran;
    run_all_tests(trees, "the selected ones do not decide");
  }
  // The earlier tests may never end on the new code, and a job's checks have hours.
  CheckOptions options = trees.is_lean() ? limited_by(trees.work().process.duration) : CheckOptions();
  options.reuse = Reuse::kAny;
  return trees.run_settled("protected", commit, options);
}

Result<CheckRun> run_new_tests(TreeRuns& trees, const std::string& commit) {
  if (const std::optional<TestList> only = select_tests(trees, new_tests_concerned); only && !only->empty()) {
    EZ_ASSIGN(CheckRun ran, trees.run_trial("new_tests", commit, *only));
    const bool ran_all = !ran.first_failure.empty() && has_run_tests(ran, trees.work().tests->tests);
    if (ran_all || passes_selection(ran) || fails_for_lack_of_work(trees, ran)) return ran;
    run_all_tests(trees, "the selected ones do not decide");
  }
  return trees.run_trial("new_tests", commit);
}

}  // namespace ez::agents::checks
