#include "checks/run/excuses.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "checks/run/clean_check.h"
#include "checks/run/flaky_store.h"
#include "checks/run/test_watch.h"
#include "checks/run/verdict_cache.h"
#include "workplace/environment/environments.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr int kExcuseRounds = 8;  // a runner that stops at its first failure shows one more in each
constexpr std::size_t kTestNamesRoom = 1'500;  // in evidence
constexpr int kTestRetries = 3;
constexpr int kFlakyProbes = 5;    // on the tree without the change
constexpr int kMessageProbes = 3;  // likewise, to see what varies in a failure by itself
constexpr std::size_t kMaxRetriedTests = 10;
constexpr std::chrono::seconds kQuickRetry{20};

verdict::TestTerms agreed_terms(const Job& job) {
  return verdict::read_terms(member_at(job.item.checks, "test_terms"));
}

FlakyTest flaky_record(const Job& job, const TestResult& test) {
  const protocol::WorkItem& item = job.item;
  return {item.namespace_name, item.workspace.repository, test.id(), test.message,
          item.run + "/" + item.task};
}

// kSkipped also stands for a test that did not run.
TestOutcome outcome_in(const CheckRun& run, const TestResult& test) {
  if (!run.tests) return TestOutcome::kSkipped;
  if (const TestResult* found = run.tests->find(test)) return found->outcome;
  return run.passed() && run.tests->partial ? TestOutcome::kPassed : TestOutcome::kSkipped;
}

TestList old_failures_of(const CheckRun& run, bool in_setup) {
  TestList tests = run.old_failures;
  std::erase_if(tests, [&](const TestResult& test) { return test.checked_nothing() != in_setup; });
  return tests;
}

std::shared_ptr<VerdictSlot> slot_of_foreseen(const Job& job, std::string_view script) {
  if (job.host.verdicts == nullptr) return nullptr;
  return job.host.verdicts->slot(sha256_hex("foreseen " + run_key(job) + " " + std::string(strip(script))),
                                 "");
}

struct RetriedTest {
  int passed = 0;
  int failed = 0;
  bool proven = false;  // flaky without the change
};

class Settler {
 public:
  Settler(const Job& job, CheckRun first, const Excuses& excuses)
      : job_(job), excuses_(excuses), run_(std::move(first)) {}

  CheckRun settle() {
    if (excuses_.foreseen) take_back_foresight();
    for (int round = 0; round < kExcuseRounds && run_.failed_with && excuse_failures(); ++round) {
      if (went_on_ && went_on_->tests->count(TestOutcome::kFailed) == excused_.size()) {
        run_ = std::move(*went_on_);
        run_.excused = excused_;
        break;
      }
      went_on_.reset();
      job_.log.note("the whole check again" +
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
      return std::move(run_);
    }
    run_.old_failures = excused_;
    for (const TestResult& test : flaky_) remember_flaky(job_, test);
    run_.flaky = flaky_;
    return std::move(run_);
  }

 private:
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
  std::optional<CheckRun> extra(const ExtraRun& what) const {
    const auto left = job_.time_left();
    if (job_.cancel.cancelled()) return std::nullopt;
    if (left && *left < 3 * run_.process.duration) {
      job_.log.note("too little of the task's time is left to see whether the failures are old or flaky");
      return std::nullopt;
    }
    Result<CheckRun> ran = excuses_.run(what);
    if (!ran.ok() || !ran->ran.ok() || ran->process.stopped) return std::nullopt;
    return std::move(*ran);
  }

  // A runner that stops at its first failure may not get to these tests at once.
  void run_before(const TestList& failed) {
    probes_.clear();
    TestList passed_over = excused_;
    for (int round = 0; round < kExcuseRounds; ++round) {
      before_ = extra({true, {}, passed_over});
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
    job_.log.note(test.id() + " fails in another way than before the change");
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
      const bool is_steady = is_agreed_failure(job_, test) || !is_known_flaky(job_, test);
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
    if (!excuses_.of_change || is_known_flaky(job_, test)) return true;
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
      job_.log.note((alone_ ? "retried alone: " : "retried in the whole check: ") + name_list(ids_of(tests)) +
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
    for (std::size_t i = 0; i < tests.size(); ++i) tries[i].proven = is_known_flaky(job_, tests[i]);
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

  const Job& job_;
  const Excuses& excuses_;
  CheckRun run_;                     // the latest of the whole check
  std::optional<CheckRun> went_on_;  // the first run, where it passed but for foreseen failures
  std::optional<CheckRun> before_;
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

}  // namespace

TestList foreseen_failures(const Job& job, std::string_view script) {
  const auto slot = slot_of_foreseen(job, script);
  const auto known = slot ? slot->tests() : nullptr;
  return known ? known->tests : TestList();
}

void foresee_failures(const Job& job, std::string_view script, const CheckRun& before) {
  if (!before.is_slow() || !before.lists_all_tests() || before.hides_failure ||
      before.tests->count(TestOutcome::kFailed) > kMaxExcusedTests)
    return;
  TestResults failed;
  for (const TestResult& test : before.tests->with(TestOutcome::kFailed))
    failed.tests.push_back({test.suite, test.name});
  if (const auto slot = slot_of_foreseen(job, script))
    slot->keep_tests(std::make_shared<const TestResults>(std::move(failed)));
}

CheckRun settle_check(const Job& job, CheckRun first, const Excuses& excuses) {
  return Settler(job, std::move(first), excuses).settle();
}

void allow_mere_build(const Workplace& place, CheckRun& run) {
  if (!run.passed() || run.shortfall.empty() || !run.tests->ran_none() || run.tests->unfinished) return;
  if (run.shortfall != kOnlyBuilt) {
    if (place.item().checks.bool_or("gated", false)) return;
    if (place.workspace().request().mode == WorkspaceMode::kWrite) {
      const auto before =
          run_clean_check(place.job(), place.workspace().start(), limited_by(run.process.duration));
      if (!before.ok() || (before->tests && !before->tests->ran_none())) return;
    }
    return run.shortfall.clear();
  }
  if (const Git* git = place.workspace().git(); git != nullptr && !place.workspace().start().empty()) {
    GitCall search;
    search.arguments = {"grep",
                        "-qIE",
                        "-e",
                        R"(^func (Test|Example|Fuzz)|#\[[a-z_:]*test|//[/!] ```|@Test|junit|scalatest|spock)",
                        place.workspace().start(),
                        "--",
                        "*_test.go",
                        "*.rs",
                        "*src/test/*"};
    if (const auto found = git->run(search); !found.ok() || found->exit_code != 1) {
      // Those tests may belong to another module, or need a tag.
      const auto before =
          run_clean_check(place.job(), place.workspace().start(), limited_by(run.process.duration));
      if (!before.ok() || before->process.stopped || (before->tests && before->shortfall != kOnlyBuilt))
        return;
    }
  }
  run.shortfall.clear();
}

CheckRun check_as_agreed(const Job& job, const CheckCommand& command, const std::string& commit,
                         const std::string& before, bool of_change, const CheckOnCommit& check) {
  const auto again = [&](const ExtraRun& extra) -> Result<CheckRun> {
    CheckCommand other = command;
    other.only = extra.only;
    other.excused = extra.excused;
    other.repetition = extra.repetition;
    other.logged = !extra.before && extra.repetition == 0;
    if (!other.logged) other.reuse = extra.before ? Reuse::kAny : Reuse::kNever;
    return check(extra.before ? before : commit, other);
  };
  Excuses excuses{again, !before.empty(), of_change};
  if (!agreed_terms(job).old_failures.empty())
    excuses.may_stay = [&job](const TestResult& test) { return is_agreed_failure(job, test); };
  excuses.may_change = is_change_agreed(job);
  CheckCommand first = command;
  first.excused = foreseen_failures(job, command.script);
  excuses.foreseen = true;
  CheckRun run = settle_check(job, check(commit, first), excuses);
  if (agreed_terms(job).ran && command.script == std::string_view(job.item.verify)) run.demand_tests();
  return run;
}

verdict::TestsEvidence test_evidence(const CheckRun& run, const TestList& red_before, const LostTests& lost,
                                     const TestList& changed) {
  const auto digests = [](const TestList& tests) {
    std::string all;
    for (const TestResult& test : tests) all += (all.empty() ? "" : " ") + test.digest();
    return all;
  };
  const TestList old = old_failures_of(run, false), of_setup = old_failures_of(run, true);
  const auto count = [&](TestOutcome outcome) {
    return static_cast<std::int64_t>(run.tests->count(outcome));
  };
  std::size_t room = kTestNamesRoom;
  const auto names = [&room](const TestList& tests) {
    std::vector<std::string> list;
    for (std::size_t i = 0; i < std::min(tests.size(), kMaxListedNames); ++i) {
      const std::string id = shortened(tests[i].id(), 200);
      if (i > 0 && id.size() > room) break;
      room -= std::min(room, id.size());
      list.emplace_back(id);
    }
    return list;
  };
  verdict::TestsEvidence out{{count(TestOutcome::kPassed), count(TestOutcome::kFailed),
                              count(TestOutcome::kSkipped), run.tests->partial}};
  out.flaky = names(run.flaky);
  out.old_failures = names(old);
  out.old_failure_count = std::ssize(old);
  out.setup_failures = names(of_setup);
  out.setup_failure_count = std::ssize(of_setup);
  out.changed_failures = names(changed);
  out.vanished = names(lost.vanished);
  out.newly_skipped = names(lost.skipped);
  out.red_before = names(red_before);
  out.terms = {!run.tests->ran_none(), digests(run.old_failures), digests(run.flaky), !changed.empty()};
  return out;
}

bool is_agreed_failure(const Job& job, const TestResult& test) {
  return contains(agreed_terms(job).old_failures, test.digest());
}

bool is_change_agreed(const Job& job) { return agreed_terms(job).may_change; }

bool is_known_flaky(const Job& job, const TestResult& test) {
  return contains(agreed_terms(job).flaky, test.digest()) ||
         (job.host.environments != nullptr &&
          FlakyStore(job.host.environments->store().root()).has(flaky_record(job, test)));
}

void remember_flaky(const Job& job, const TestResult& test) {
  job.log.note("flaky: " + test.id());
  if (job.host.environments == nullptr || is_of_stranger(job.item)) return;
  const Status added = FlakyStore(job.host.environments->store().root()).add(flaky_record(job, test));
  if (!added.ok()) job.log.note("it is not remembered: " + added.error().to_string());
}

protocol::Remark setup_remark(const TestList& tests) {
  const TestResult& first = *std::ranges::max_element(tests, {}, &TestResult::kind);
  std::string text =
      tests.size() == 1
          ? "1 test fails before its assertions, and checks nothing: "
          : std::to_string(tests.size()) + " tests fail before their assertions, and check nothing, such as ";
  text += shortened(first.id(), 200) + (first.message.empty() ? "" : " (" + first.message + ")");
  text += first.kind == FailureKind::kNoServer ? ". Checks reach only the `services` of .ez/environment.yaml"
                                               : ". Checks get no variable of your shell and no ignored "
                                                 "file; .ez/environment.yaml can provide them";
  return {"setup_failures", text, {}};
}

std::vector<protocol::Remark> test_remarks(const CheckRun& run) {
  std::vector<protocol::Remark> remarks;
  if (const TestList tests = old_failures_of(run, true); !tests.empty())
    remarks.push_back(setup_remark(tests));
  if (const TestList tests = old_failures_of(run, false); !tests.empty()) {
    remarks.push_back({"old_failures",
                       "its check passes except for tests that failed before it began, and still fail: " +
                           name_list(ids_of(tests)),
                       {}});
  }
  if (!run.flaky.empty())
    remarks.push_back(
        {"tests_flaky", "flaky tests failed, and passed when retried: " + name_list(ids_of(run.flaky)), {}});
  if (run.passed() && run.tests && run.tests->ran_none())
    remarks.push_back({"no_tests", "its check ran no tests", {}});
  if (!run.report_notes.empty()) remarks.push_back({"report_ignored", run.report_notes.front(), {}});
  return remarks;
}

}  // namespace ez::agents::checks
