#include "checks/compare/old_and_flaky.h"

#include <algorithm>
#include <utility>
#include "base/name_list.h"
#include "checks/compare/added_tests.h"
#include "checks/compare/new_failures.h"
#include "checks/compare/regression.h"
#include "checks/compare/suite_kinds.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"

namespace ez::agents::checks {

namespace {

constexpr int kExcuseRounds = 8;  // a runner that stops at its first failure shows one more in each
constexpr int kTestRetries = 3;
constexpr int kFlakyProbes = 5;    // on the tree without the change
constexpr int kMessageProbes = 3;  // likewise, to see what varies in a failure by itself
constexpr std::size_t kMaxRetriedTests = 10;
constexpr std::chrono::seconds kQuickRetry{20};

// kSkipped also stands for a test that did not run.
TestOutcome outcome_in(const CheckRun& run, const TestResult& test) {
  if (!run.tests) return TestOutcome::kSkipped;
  if (const TestResult* found = run.tests->find(test)) return found->outcome;
  return run.passed() && run.tests->partial ? TestOutcome::kPassed : TestOutcome::kSkipped;
}

struct RetriedTest {
  int passed = 0;
  int failed = 0;
  bool proven = false;  // flaky without the change
};

class Settler {
 public:
  Settler(Runs& runs, RunTests run, CheckRun first, const Excuses& excuses)
      : runs_(runs), run_tests_(std::move(run)), excuses_(excuses), run_(std::move(first)) {}

  CheckRun settle(bool blames) {
    if (excuses_.foreseen) take_back_foresight();
    if (excuses_.of_person && blame_by_failed_tests()) return std::move(run_);
    for (int round = 0; round < kExcuseRounds && run_.failed_with && excuse_failures(); ++round) {
      if (went_on_ && went_on_->tests->count(TestOutcome::kFailed) == excused_.size()) {
        run_ = std::move(*went_on_);
        run_.excused = excused_;
        break;
      }
      went_on_.reset();
      runs_.note("the whole check again" +
                 (excused_.empty() ? "" : ", going on past " + name_list(ids_of(excused_))));
      std::optional<CheckRun> again = extra({false, {}, excused_});
      if (!again) break;
      run_ = std::move(*again);
    }
    run_.retried = retried_;
    if (!run_.passed()) {
      // The runner cannot go on, or something after it has failed.
      if (run_.first_failure.empty() && !run_.excused.empty()) {
        run_.excused.clear();
        run_.name_failures(excused_);
        if (!run_.first_failure.empty())
          run_.first_failure += "; the check also fails when asked to go on past that test";
        hint_ += "The check also fails when its runner is asked to go on past these tests; see the end.\n";
      }
      run_.text.insert(run_.named_bytes, hint_);
      if (blames && excuses_.has_before && run_.failed_with) blame();
      return std::move(run_);
    }
    run_.old_failures = excused_;
    for (const TestResult& test : flaky_) runs_.remember_flaky(test);
    run_.flaky = flaky_;
    return std::move(run_);
  }

 private:
  // Other files and parts may have tests of the same name.
  [[nodiscard]] bool is_added(const TestResult& test, const std::vector<ProjectStep>& suites) const {
    const std::string folder = test.step < suites.size() ? suites[test.step].part.folder : "";
    return std::ranges::any_of(excuses_.added_tests, [&](const std::string& title) {
      return names_test(title, test) && may_share_file(title, test) &&
             (folder.empty() || title.starts_with(folder + "/"));
    });
  }

  [[nodiscard]] std::vector<ProjectStep> planned_suites() const {
    const Result<StepPlan> plan = runs_.plan();
    return plan.ok() ? plan_suites(plan->project) : std::vector<ProjectStep>();
  }

  bool blame_by_failed_tests() {
    const TestList failed = run_.failures();
    if (!run_.failed_with || failed.empty() || failed.size() > kMaxExcusedTests || run_.tests->broken ||
        std::ranges::any_of(failed, [this](const TestResult& test) { return runs_.is_known_flaky(test); }))
      return false;
    const std::vector<ProjectStep> suites = planned_suites();
    NewFailures found = find_new_failures({run_, [this](const TestRequest& what) { return extra(what); },
                                           [&](const TestResult& test) { return is_added(test, suites); }});
    whole_base_ = std::move(found.base);
    if (found.tests.empty()) return false;
    run_.retried = found.retried;
    run_.name_failures(found.old);
    run_.regression = "has new failures: " + name_list(ids_of(found.tests));
    run_.new_failures = std::move(found.tests);
    runs_.note("the check " + run_.regression + (found.retried ? "" : " (not retried)"));
    return true;
  }

  void blame() {
    const std::optional<CheckRun> then = before_ && excused_.empty() ? before_ : extra({true, {}, excused_});
    if (!then) return;
    const std::vector<ProjectStep> suites = planned_suites();
    const auto counts = [&](const TestResult& now, const TestResult* before) {
      if (before == nullptr) return is_added(now, suites);
      return !excuses_.may_change && !lists_test(excused_, now) && !fails_alike(now, *before) &&
             !(now.checked_nothing() && before->checked_nothing());
    };
    Regression found = regression_since(*then, run_, counts);
    const bool fails_otherwise = run_.failures().size() <= excused_.size() || run_.tests->broken;
    // A test that the change has fixed may have hidden the rest of the base's run.
    if (const TestList old = then->failures(); found.text.empty() && then->lists_all_tests() &&
                                               old.size() > then->excused.size() &&
                                               old.size() <= kMaxExcusedTests && fails_otherwise) {
      if (const std::optional<CheckRun> rest = extra({true, {}, old}); rest && rest->passed())
        found = regression_since(*rest, run_, counts);
    }
    run_.failed_before = found.text.empty();
    run_.regression = std::move(found.text);
    run_.new_failures = std::move(found.tests);
  }

  // Makes run_ what it would have been had it gone on past nothing.
  void take_back_foresight() {
    if (run_.excused.empty() || !run_.ran.ok() || run_.process.stopped) return;
    run_.excused.clear();
    if (!run_.tests || run_.tests->count(TestOutcome::kFailed) == 0) {
      if (run_.passed() || run_.lists_all_tests() || run_.did_not_build()) return;
      // A run that goes on also fails for an incomplete report.
      if (std::optional<CheckRun> plain = extra({})) run_ = std::move(*plain);
      return;
    }
    if (run_.passed()) {
      went_on_ = run_;
      run_.failed_with = run_.process.exit_code = 1;
    }
    run_.name_failures();
  }

  // Nullopt: there is no time for it, or no verdict. The failure then stands.
  std::optional<CheckRun> extra(const TestRequest& what) const {
    if (!runs_.has_time_for(3 * run_.process.duration)) {
      runs_.note("too little of the task's time is left to see whether the failures are old or flaky");
      return std::nullopt;
    }
    Result<CheckRun> ran = run_tests_(what);
    if (!ran.ok() || !ran->ran.ok() || ran->process.stopped) return std::nullopt;
    return std::move(*ran);
  }

  // A runner that stops at its first failure may not get to these tests at once.
  void run_before(const TestList& failed) {
    probes_.clear();
    TestList passed_over = excused_;
    for (int round = 0; round < kExcuseRounds; ++round) {
      before_ = whole_base_ ? std::exchange(whole_base_, std::nullopt) : extra({true, {}, passed_over});
      if (!before_ || before_->first_failure.empty() || before_->tests->broken) return;
      const auto is_there = [this](const TestResult& test) { return before_->tests->find(test) != nullptr; };
      if (std::ranges::all_of(failed, is_there) ||
          before_->tests->count(TestOutcome::kFailed) > kMaxExcusedTests)
        return;
      passed_over = before_->tests->with(TestOutcome::kFailed);
    }
  }

  [[nodiscard]] std::optional<CheckRun> repeat_before(int round) const {
    if (before_->is_slow()) {
      const TestList failed = before_->tests->with(TestOutcome::kFailed);
      std::optional<CheckRun> alone = extra({true, failed, before_->excused, round});
      // A test that needs others fails differently without them, which is no variation by itself.
      if (alone && can_run_alone(failed, *alone) && alone->tests &&
          alone->tests->count(TestOutcome::kFailed) == failed.size())
        return alone;
    }
    return extra({true, {}, before_->excused, round});
  }

  bool fails_as_before(const TestResult& test) {
    const TestResult& before = *before_->tests->find(test);
    if (excuses_.may_change || fails_alike(test, before)) return true;
    const int probes = before_->process.duration > kQuickRetry ? 1 : kMessageProbes;
    for (int round = 1; round <= probes; ++round) {
      if (!probes_.contains(round)) probes_[round] = repeat_before(round);
      const std::optional<CheckRun>& again = probes_[round];
      if (again && outcome_in(*again, test) == TestOutcome::kFailed &&
          fails_alike(test, before, *again->tests->find(test)))
        return true;
    }
    hint_ =
        test.id() + " fails in another way than before the change, when it said: " + before.message + "\n";
    changed_.push_back(test);
    runs_.note(test.id() + " fails in another way than before the change");
    return false;
  }

  // True: each failure of run_ is old or may be chance, so another run of the whole check may pass.
  bool excuse_failures() {
    if (!run_.tests || run_.tests->broken || run_.tests->count(TestOutcome::kFailed) > kMaxExcusedTests)
      return false;
    TestList failed = run_.tests->with(TestOutcome::kFailed);
    std::erase_if(failed, [&](const TestResult& test) { return lists_test(excused_, test); });
    if (std::erase_if(failed, [&](const TestResult& test) { return lists_test(proven_, test); }) > 0) {
      if (++unlucky_runs_ == kTestRetries) return false;
      if (failed.empty()) return true;
    }
    if (failed.empty() || (!excuses_.may_stay && failed.size() > kMaxRetriedTests)) return false;
    if ((excuses_.of_change || excuses_.may_stay) && excuses_.has_before) run_before(failed);
    TestList suspects, old;
    for (const TestResult& test : failed) {
      const bool was_red = before_ && outcome_in(*before_, test) == TestOutcome::kFailed;
      // That a flaky test failed before may be chance, so it has to pass once.
      const bool is_steady =
          contains(excuses_.agreed.old_failures, test.digest()) || !runs_.is_known_flaky(test);
      const bool stays = excuses_.may_stay && is_steady && excuses_.may_stay(test) &&
                         (was_red ? fails_as_before(test) : !excuses_.of_change);
      (stays ? old : suspects).push_back(test);
    }
    excused_.insert(excused_.end(), old.begin(), old.end());
    if (suspects.empty() || are_flaky(suspects)) return true;
    if (!before_ || !before_->tests || !excuses_.of_change) return false;
    TestList as_before = before_->tests->with(TestOutcome::kFailed);
    std::erase_if(as_before, [this](const TestResult& test) { return lists_test(changed_, test); });
    run_.name_failures(as_before);
    return false;
  }

  [[nodiscard]] bool is_worth_retrying(const TestResult& test) const {
    if (lists_test(flaky_, test)) return false;
    if (!excuses_.of_change || runs_.is_known_flaky(test)) return true;
    return before_ && outcome_in(*before_, test) != TestOutcome::kSkipped;
  }

  // A runner may not find a test by its name, and a test may need those before it.
  [[nodiscard]] static bool can_run_alone(const TestList& tests, const CheckRun& alone) {
    return std::ranges::all_of(tests, [&](const TestResult& test) {
      const TestOutcome outcome = outcome_in(alone, test);
      return outcome == TestOutcome::kPassed ||
             (outcome == TestOutcome::kFailed && fails_alike(test, *alone.tests->find(test)));
    });
  }

  // False: one of them has never passed.
  bool retry(const TestList& tests, std::vector<RetriedTest>& tries) {
    for (int round = 1; round <= kTestRetries; ++round) {
      std::optional<CheckRun> ran = extra({false, alone_ ? tests : TestList(), excused_, round});
      if (ran && alone_ && !can_run_alone(tests, *ran)) {
        alone_ = false;
        ran = extra({false, {}, excused_, round});
      }
      if (!ran) return false;
      retried_ = true;
      runs_.note((alone_ ? "retried alone: " : "retried in the whole check: ") + name_list(ids_of(tests)) +
                 (ran->passed() ? ": passed" : ": failed"));
      bool decided = true;
      for (std::size_t i = 0; i < tests.size(); ++i) {
        RetriedTest& tried = tries[i];
        ++(outcome_in(*ran, tests[i]) == TestOutcome::kPassed ? tried.passed : tried.failed);
        const bool was_red = before_ && outcome_in(*before_, tests[i]) == TestOutcome::kFailed;
        const int patience = tried.proven                                     ? kTestRetries
                             : was_red || ran->process.duration > kQuickRetry ? 1
                                                                              : 2;
        if (tried.passed == 0 && tried.failed >= patience) return false;
        decided = decided && tried.passed > 0 && (tried.proven || tried.failed > 0);
      }
      if (decided) break;
    }
    return true;
  }

  // Only runs of the same kind are compared: a test that fails in its suite and passes alone is not flaky.
  void probe_before(const TestList& tests, std::vector<RetriedTest>& tries) const {
    std::vector<RetriedTest> seen(tests.size());
    for (int round = 1;
         excuses_.has_before && round <= kFlakyProbes && !std::ranges::all_of(tries, &RetriedTest::proven);
         ++round) {
      const std::optional<CheckRun> ran = extra({true, alone_ ? tests : TestList(), excused_, round});
      if (!ran) return;
      for (std::size_t i = 0; i < tests.size(); ++i) {
        seen[i].passed += outcome_in(*ran, tests[i]) == TestOutcome::kPassed ? 1 : 0;
        seen[i].failed += outcome_in(*ran, tests[i]) == TestOutcome::kFailed ? 1 : 0;
        tries[i].proven = tries[i].proven || (seen[i].passed > 0 && seen[i].failed > 0);
      }
      if (round > 1 && ran->process.duration > kQuickRetry) return;
    }
  }

  bool are_flaky(const TestList& tests) {
    if (tests.size() > kMaxRetriedTests ||
        !std::ranges::all_of(tests, [this](const auto& test) { return is_worth_retrying(test); }))
      return false;
    std::vector<RetriedTest> tries(tests.size());
    for (std::size_t i = 0; i < tests.size(); ++i) tries[i].proven = runs_.is_known_flaky(tests[i]);
    if (!retry(tests, tries)) return false;
    probe_before(tests, tries);
    for (std::size_t i = 0; i < tests.size(); ++i) {
      if (!tries[i].proven && excuses_.of_change) {
        hint_ = tests[i].id() +
                " both fails and passes with this change, and was not seen to be flaky without it.\n";
        if (tries[i].failed > 0) return false;
      }
      // It has to pass in the whole check; without that proof, in the next run.
      if (tries[i].proven) proven_.push_back(tests[i]);
      flaky_.push_back(tests[i]);
    }
    return true;
  }

  Runs& runs_;
  const RunTests run_tests_;
  const Excuses& excuses_;
  CheckRun run_;                     // the latest of the whole check
  std::optional<CheckRun> went_on_;  // the first run, where it passed but for foreseen failures
  std::optional<CheckRun> before_;
  std::optional<CheckRun> whole_base_;             // has run already, and becomes the first before_
  std::map<int, std::optional<CheckRun>> probes_;  // repetitions of before_
  TestList excused_;                               // the old failures
  TestList changed_;                               // failed before, in another way
  TestList flaky_;
  TestList proven_;  // of those
  int unlucky_runs_ = 0;
  std::string hint_;
  bool alone_ = true;
  bool retried_ = false;
};

// The runs of one suite. Those on the base with nothing asked of the runners serve all suites, if it
// `shares` them.
RunTests runs_of_suite(const RunTests& run, std::size_t step, bool shares,
                       std::optional<Result<CheckRun>>& plain_base) {
  return [&run, step, shares, &plain_base](TestRequest request) -> Result<CheckRun> {
    const bool is_plain = shares && request.on_base && request.only.empty() && request.excused.empty() &&
                          request.repetition == 0;
    if (!is_plain) request.suite = step;
    if (is_plain && !plain_base) plain_base.emplace(run(request));
    Result<CheckRun> all = is_plain ? *plain_base : run(request);
    const CheckRun* own = all.ok() ? all->suite(step) : nullptr;
    if (own != nullptr) return *own;
    return all;
  };
}

// A CI's unknown command that passes cannot stand for the tests of its part.
bool has_deciding_suite(Runs& runs, const std::vector<CheckRun>& suites) {
  if (std::ranges::none_of(suites, &CheckRun::failed_before)) return true;
  const Result<StepPlan> plan = runs.plan();
  const std::vector<ProjectStep> learned =
      plan.ok() && plan->project.parts_learned ? plan_suites(plan->project) : std::vector<ProjectStep>();
  return std::ranges::any_of(suites, [&](const CheckRun& one) {
    const auto has_its_tests = [&](const CheckRun& other) {
      return other.failed_before && std::max(one.step, other.step) < learned.size() &&
             learned[one.step].part.name == learned[other.step].part.name && runs_tests(other);
    };
    return !one.failed_before &&
           (!one.passed() || runs_tests(one) || std::ranges::none_of(suites, has_its_tests));
  });
}

bool may_be_left_out(const CheckRun& suite, const Excuses& excuses) {
  if (suite.passed()) return false;
  if (std::ranges::count(excuses.agreed.left_out, static_cast<std::int64_t>(suite.step)) > 0)
    return suite.failed_before || !excuses.has_before;
  return suite.failed_before && std::ranges::all_of(suite.failures(), [&](const TestResult& test) {
           return excuses.may_stay && excuses.may_stay(test);
         });
}

}  // namespace

CheckRun settle_tests(Runs& runs, CheckRun first, const Excuses& excuses, RunTests run) {
  const RunTests timed = [&runs, run = std::move(run), usual = first.process.duration](TestRequest request) {
    request.usual = usual;
    return run ? run(request) : runs.run_tests(request);
  };
  if (first.suites.empty()) return Settler(runs, timed, std::move(first), excuses).settle(excuses.blames);
  if (!first.ran.ok() || first.process.stopped) return first;
  std::optional<Result<CheckRun>> plain_base;
  const bool shares = !excuses.of_person || std::ranges::count(first.suites, false, &CheckRun::passed) > 1;
  const bool has_guess = std::ranges::any_of(first.suites, is_guess);
  for (CheckRun& suite : first.suites) {
    if (has_guess && could_not_install(suite)) {  // a new dependency is no fault
      suite.failed_before = true;
      continue;
    }
    CheckRun settled = Settler(runs, runs_of_suite(timed, suite.step, shares && !is_guess(suite), plain_base),
                               suite, excuses)
                           .settle(true);
    std::tie(settled.step, settled.name, settled.script) = std::tie(suite.step, suite.name, suite.script);
    suite = std::move(settled);
  }
  const bool others_decide = has_deciding_suite(runs, first.suites);
  for (CheckRun& suite : first.suites) {
    suite.left_out = others_decide && may_be_left_out(suite, excuses);
    if (suite.left_out) runs.note(suite.name + " fails without the change, too; the other suites decide");
  }
  first.add_up_suites();
  return first;
}

}  // namespace ez::agents::checks
