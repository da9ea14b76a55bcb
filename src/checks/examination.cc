#include "checks/examination.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shortened.h"
#include "base/split.h"
#include "checks/excuses.h"
#include "checks/old_failures.h"
#include "checks/reading/check_text.h"
#include "checks/reading/coverage.h"
#include "checks/reading/merged_tests.h"
#include "checks/results/test_comparison.h"
#include "checks/verdict_cache.h"
#include "orchestration/file/scenarios.h"

namespace ez::agents::checks {
namespace {

constexpr int kRepeats = 2;                         // of a check on the same tree, to see whether it is flaky
constexpr std::chrono::seconds kRepeatedCheck{20};  // a longer one is repeated only for `proof: red-green`
constexpr int kUsualRuns = 3;                       // for a fix with a new test
constexpr std::size_t kMaxListedRuns = 16;          // evidence has little room
constexpr std::size_t kMaxFlakyAtOnce = 10;         // more than that is a fault of the machine
constexpr std::size_t kMaxDetailBytes = 6 * 1024;
constexpr std::size_t kMaxProbedFiles = 3;  // each costs a run of the check

bool is_worth_showing(const WorkFile& file) { return file.guarded && file.role != FileRole::kGenerated; }

bool lacks_environment(const Result<CheckRun>& ran) {
  return !ran.ok() &&
         (ran.error().code() == Code::EnvironmentFailed || ran.error().code() == Code::RequestInvalid);
}

// Whether the output says that a test failed, and names none of these tests or files.
bool blames_other_tests(const std::string& printed, const std::vector<std::string>& own) {
  static const RE2 kFailure(R"(\b(?:FAIL|FAILED|ERROR|not ok)\b)");
  static const RE2 kTestName(R"(\b[Tt]est(?:_|[A-Z])\w|\w[._](?:test|spec)\b|::\w)");
  const auto is_named = [&](std::string_view test) {
    return contains(printed, file_stem(test.substr(test.rfind(':') + 1)));
  };
  const auto names_failed_test = [](std::string_view line) {
    return RE2::PartialMatch(re2_text(line), kFailure) && RE2::PartialMatch(re2_text(line), kTestName);
  };
  return std::ranges::none_of(own, is_named) && std::ranges::any_of(lines_of(printed), names_failed_test);
}

// A failure without the work is good news, and must not read like one of the work.
std::string trial_text(std::string_view tree, bool passed, bool repeated) {
  const std::string verify = repeated ? "verify again" : "verify";
  if (tree == "new_tests" && !passed) return verify + " without the work: the new tests fail, as they should";
  if (tree == "before") return verify + " before the work: " + (passed ? "passed" : "failed");
  return verify + " on the tree `" + std::string(tree) + "`: " + (passed ? "passes" : "fails");
}

class Examiner {
 public:
  Examiner(const Workplace& place, const orchestration::CheckRules& rules, const std::string& base,
           const WorkChanges& changes)
      : place_(place), rules_(rules), base_(base), changes_(changes), tests_(changes.tests()) {}

  Result<Examination> examine() {
    for (const auto step :
         {&Examiner::check_work, &Examiner::name_lost_tests, &Examiner::check_protected,
          &Examiner::check_moved, &Examiner::check_red, &Examiner::distrust_flaky, &Examiner::find_vanished,
          &Examiner::read_work, &Examiner::demand_tests, &Examiner::measure_coverage}) {
      if (!out_.failure) EZ_TRY((this->*step)());
    }
    report_tests();
    out_.evidence.set("author", place_.item().agent_type);
    out_.evidence.set("checks_as_of", place_.workspace().start());
    out_.evidence.set("protected", rules_.protect);
    out_.evidence.set("red_before", red_ && !flaky_);
    out_.evidence.set("flaky", flaky_ || !out_.work.flaky.empty());
    out_.evidence.set("new_tests", name_values(tests_.added));
    out_.evidence.set("doubts", name_values(out_.doubts));
    out_.evidence.set("runs", std::move(runs_));
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool has_only_scenarios() const {
    return !rules_.scenarios.empty() && std::string_view(place_.item().verify) == orchestration::kNoOwnCheck;
  }

  Result<CheckRun> run(std::string_view tree, const std::string& commit, const CheckOptions& options) {
    if (has_only_scenarios()) {
      CheckRun passed;
      passed.process.exit_code = 0;
      return passed;
    }
    EZ_ASSIGN(CheckRun ran, run_clean_check(place_.job(), commit, options));
    if (!options.only.empty()) return ran;
    if (tree != "work" && tree != "moved_tests" && ran.tests) elsewhere_[std::string(tree)] = ran.tests;
    if (!options.of_work) place_.log().note(trial_text(tree, ran.passed(), options.repetition > 0));
    if (runs_.size() == kMaxListedRuns) runs_.erase(runs_.begin() + 1);
    runs_.emplace_back(
        Value::Map{{"tree", tree},
                   {"passed", ran.passed()},
                   {"exit_code", ran.process.exit_code},
                   {"duration_ms", std::int64_t{ran.process.duration.count()}},
                   {"output_sha256", ran.output_sha256},
                   {"environment", ran.environment.empty() ? Value() : Value(ran.environment)}});
    if (!ran.excused.empty()) runs_.back().set("excused", std::int64_t{std::ssize(ran.excused)});
    if (ran.cached) runs_.back().set("cached", true);
    return ran;
  }
  Result<CheckRun> run(std::string_view tree, const std::string& commit, int repetition = 0) {
    CheckOptions options = limited_by(out_.work.process.duration);
    options.repetition = repetition;
    options.excused = out_.work.excused;
    return run(tree, commit, options);
  }

  // `first` has run with `options`.
  CheckRun settle(std::string_view tree, const std::string& commit, const CheckOptions& options,
                  const CheckRun& first, decltype(Excuses::may_stay) may_stay) {
    const auto again = [&](const ExtraRun& extra) {
      CheckOptions other = extra.before || !extra.only.empty() ? limited_by(first.process.duration) : options;
      if (!extra.before) other.reuse = Reuse::kNever;
      other.only = extra.only;
      other.excused = extra.excused;
      other.repetition = extra.repetition;
      return extra.before ? run("before", base_, other) : run(tree, commit, other);
    };
    const std::string& task = place_.item().prompt;
    const auto may_be_flaky = [&](const TestResult& test) { return !asks_for_steady(task, test); };
    return settle_check(place_.job(), first, {again, true, true, std::move(may_stay), may_be_flaky});
  }
  // With no more old failures than the work has.
  Result<CheckRun> run_settled(std::string_view tree, const std::string& commit, CheckOptions options) {
    options.excused = out_.work.excused;
    EZ_ASSIGN(const CheckRun first, run(tree, commit, options));
    CheckRun ran = settle(tree, commit, options, first, [this](const TestResult& test, const TestResult*) {
      return lists_test(out_.work.old_failures, test);
    });
    for (const TestResult& test : ran.flaky) {
      if (!lists_test(out_.work.flaky, test)) out_.work.flaky.push_back(test);
    }
    return ran;
  }

  // Replaces a failed out_.work where its failures have an excuse.
  Status excuse_work(const CheckOptions& options) {
    const CheckRun first = out_.work;
    const std::string& task = place_.item().prompt;
    // A written test and a goal's requirement are red before the work on purpose.
    const bool may = base_ == place_.workspace().start() && place_.item().goal.is_null() &&
                     rules_.old_failures != orchestration::OldFailures::kRefuse;
    const bool accepts = may && rules_.old_failures == orchestration::OldFailures::kAccept;
    const bool guesses = may && !accepts && !task.empty() && may_leave_failures(task, tests_, first);
    bool guessed = false;
    out_.work =
        settle("work", changes_.work(), options, first, [&](const TestResult& now, const TestResult* before) {
          if (is_agreed_failure(place_.job(), now)) return true;
          if (place_.item().checks.find("test_terms") != nullptr)
            return false;  // a repair begins on a red tree
          if (names_test(place_.item().verify, now)) return false;
          if (accepts) return true;
          guessed = true;
          return guesses && !is_about_test(task, now) && before != nullptr && fails_alike(now, *before);
        });
    if (!guessed || out_.work.old_failures.empty()) return {};
    EZ_ASSIGN(const std::string commit, changes_.base_with_new_tests());
    const Result<CheckRun> without = tests_.added.empty() ? run("before", base_) : run("new_tests", commit);
    if (without.ok()) take_red_tests(*without);
    const Result<std::string> why = why_failures_count(place_, changes_, out_.work, out_.red_tests);
    if (why.ok() && why->empty()) return {};
    const std::string note = "the old failures count: " + (why.ok() ? *why : why.error().message());
    place_.log().note(note + " (`old_failures: accept` allows them)");
    out_.red_tests.clear();
    out_.work = settle("work", changes_.work(), options, first, {});
    if (!out_.work.passed()) out_.work.text.insert(out_.work.named_bytes, note + "\n\n");
    return {};
  }

  // False: the run is red only through tests that are flaky.
  bool take_red_tests(const CheckRun& without) {
    out_.red_tests = turned_green(without, out_.work, tests_);
    const auto is_flaky = [this](const TestResult& test) { return is_known_flaky(place_.job(), test); };
    return std::erase_if(out_.red_tests, is_flaky) == 0 || !out_.red_tests.empty();
  }

  // Of two runs on one tree without the work.
  void note_flaky_tests(const CheckRun& one, const CheckRun& other) {
    if (!one.tests || !other.tests) return;
    TestList flaky = one.tests->with(TestOutcome::kFailed);
    std::erase_if(flaky, [&](const TestResult& test) {
      const TestResult* same = other.tests->find(test);
      return same == nullptr || same->outcome != TestOutcome::kPassed || lists_test(out_.work.flaky, test) ||
             is_among_titles(tests_.added, test);
    });
    if (flaky.size() > kMaxFlakyAtOnce) return;
    for (const TestResult& test : flaky) remember_flaky(place_.job(), test);
    out_.work.flaky.insert(out_.work.flaky.end(), flaky.begin(), flaky.end());
    std::erase_if(out_.red_tests, [&](const TestResult& test) { return lists_test(flaky, test); });
  }

  Status run_before() {
    if (before_) return {};
    EZ_ASSIGN(before_, run("before", base_));
    return {};
  }

  // What is only measured must not cost good work its time.
  [[nodiscard]] bool has_time() const {
    const auto left = place_.job().time_left();
    return rules_.red_green || !left || *left > 2 * limited_by(out_.work.process.duration).timeout;
  }

  Status repeat(std::string_view tree, const std::string& commit, const CheckRun& first, int times) {
    if (first.process.stopped || (first.process.duration > kRepeatedCheck && !rules_.red_green)) return {};
    for (int i = 1; i <= times && !flaky_ && has_time(); ++i) {
      EZ_ASSIGN(const CheckRun again, run(tree, commit, i));
      note_flaky_tests(first, again);
      note_flaky_tests(again, first);
      flaky_ = again.passed() != first.passed();
      if (flaky_) place_.log().append(again.passed() ? first.text : again.text);
    }
    return {};
  }

  Status check_work() {
    if (!has_only_scenarios()) place_.log().note("verify: " + check_name(place_.item().verify));
    CheckOptions options;
    options.of_work = &place_;
    options.leaves_cache =
        changes_
            .paths([](const WorkFile& file) {
              return file.guarded && file.role != FileRole::kTest && file.role != FileRole::kSource;
            })
            .empty();
    const auto began = std::chrono::steady_clock::now();
    Result<CheckRun> ran = run("work", changes_.work(), options);
    out_.work_time = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    if (lacks_environment(ran)) {  // for the author to mend: it has begun in one that worked
      out_.failure = Error(Code::VerifyFailed, "the check failed: the work's environment cannot be prepared");
      out_.details = ran.error().message();
      return {};
    }
    EZ_ASSIGN(out_.work, std::move(ran));
    if (out_.work.process.stopped) return *out_.work.process.stopped;
    if (!out_.work.passed()) EZ_TRY(excuse_work(options));
    if (out_.work.passed()) return {};
    out_.failure = out_.work.verdict().error();
    out_.details = out_.work.text;
    return {};
  }

  // Tests may go with their code where the task asks for a removal, and none of them was failing.
  Status name_lost_tests() {
    if (!changes_.retired().names.empty() && asks_for_removal(place_.item().prompt)) {
      EZ_TRY(run_before());
      if (before_->passed()) {
        retired_files_ = changes_.retired().files;
        out_.remarks.push_back(
            {"tests_removed", "it removed tests together with their code: " + name_list(tests_.deleted), {}});
        return {};
      }
    }
    if (const Status kept = keeps_tests(tests_); !kept.ok()) out_.doubts.push_back(kept.error().message());
    return {};
  }

  // A check cannot do without new files where it asks for them by name, or where the project gets its first
  // tests. Only what the agent had no hand in is believed: the script, and what it printed before the work.
  Result<WorkChanges::Filter> needed_files() {
    EZ_TRY(run_before());
    EZ_ASSIGN(const bool had_tests, changes_.base_has_tests());
    const bool first_tests = !had_tests && !tests_.added.empty();
    const std::string said = place_.item().verify + "\n" + before_->text;
    const std::vector<std::string> named = changes_.paths([&](const WorkFile& file) {
      if (!file.is_new() || file.role != FileRole::kTest) return false;
      std::string module = file.path.substr(0, file.path.rfind('.'));
      std::replace(module.begin(), module.end(), '/', '.');
      const std::vector<std::string_view> words = words_of(place_.item().verify, " \t\n\"';");
      return contains(said, file.path) || std::count(words.begin(), words.end(), module) > 0;
    });
    return WorkChanges::Filter([first_tests, asks = !named.empty()](const WorkFile& file) {
      if (!file.is_new() || file.role == FileRole::kGenerated) return false;
      return first_tests || (asks && file.role == FileRole::kTest);
    });
  }

  // Without its protected files the work may not even be installed; that is a doubt like a failed check.
  Result<CheckRun> run_protected(const std::string& commit) {
    CheckOptions options;
    options.reuse = Reuse::kAny;
    Result<CheckRun> ran = run_settled("protected", commit, options);
    if (!lacks_environment(ran)) return ran;
    CheckRun failed;
    failed.process.exit_code = 1;
    failed.text = ran.error().message();
    return failed;
  }

  Status check_protected() {
    const auto is_guarded = [&](const WorkFile& file) {
      return file.guarded && !retired_files_.contains(file.path);
    };
    const NewNames& names = changes_.new_names();
    const bool renames = !names.empty() && asks_for_renames(place_.item().prompt, names) &&
                         with_new_names(place_.item().verify, names) == place_.item().verify;
    const auto without = [&](const WorkChanges::Filter& which) {
      return renames ? changes_.renamed_without(which) : changes_.without(which);
    };
    if (renames) {
      std::vector<std::string> pairs;
      for (const auto& [was, now] : names) pairs.push_back(std::string(was).append(" to ").append(now));
      out_.remarks.push_back({"code_renamed", "it renamed code, in the tests too: " + name_list(pairs), {}});
    }
    EZ_ASSIGN(const std::string commit, without(is_guarded));
    if (commit == changes_.work()) return {};
    EZ_ASSIGN(CheckRun ran, run_protected(commit));
    if (ran.passed()) return {};
    EZ_ASSIGN(const WorkChanges::Filter needed, needed_files());
    const auto is_withheld = [&](const WorkFile& file) { return is_guarded(file) && !needed(file); };
    const std::vector<std::string> withheld = changes_.paths(is_withheld);
    if (withheld.empty()) return {};
    if (withheld != changes_.paths(is_guarded)) {
      EZ_ASSIGN(const std::string with_needed, without(is_withheld));
      EZ_ASSIGN(ran, run_protected(with_needed));
      if (ran.passed()) return {};
    }
    needs_changes_ = true;
    out_.doubts.push_back("the check passes only with its changes to protected files: " +
                          name_list(withheld));
    out_.details =
        "With these files as they were, the check prints:\n" + shortened(ran.text, kMaxDetailBytes);
    return {};
  }

  // Tests that left a source file are on no protected tree. A check that does not mind when their new file is
  // broken does not run them.
  Status check_moved() {
    std::size_t probed = 0;
    for (const std::string& path : tests_.moved_into) {
      if (!out_.doubts.empty() || ++probed > kMaxProbedFiles) break;
      EZ_ASSIGN(const std::string commit, changes_.with_broken(path));
      const Result<CheckRun> ran = run("moved_tests", commit);
      if (!ran.ok() && !lacks_environment(ran)) return ran.error();
      if (ran.ok() && ran->passed())
        out_.doubts.push_back("it moved tests to " + path + ", which the check does not read");
    }
    return {};
  }

  // Tests inside a source cannot always be tried without the work, and removing something needs no new test.
  void lacks_red_test(const std::string& reason) {
    if (tests_.added_in_source) {
      out_.doubts.push_back("its tests inside source files were not seen to fail without the work" +
                            (tests_.added.empty() ? "" : ": " + name_list(tests_.added)));
    } else if (tests_.deleted.empty()) {
      out_.doubts.push_back(reason);
    }
  }

  // Of a failure on `new_tests`. New tests are expected to fail there, and the check has passed with the
  // work.
  [[nodiscard]] int repeats_of_red(const CheckRun& red, const std::vector<std::string>& test_files) const {
    const bool is_suspect = has_been_flaky(place_.job()) ||
                            blames_other_tests(red.text, tests_.added.empty() ? test_files : tests_.added);
    return rules_.red_green || is_suspect ? kRepeats : kUsualRuns - static_cast<int>(runs_.size());
  }

  Status check_red() {
    if (!has_time()) return {};
    const auto has_tests = [&](const WorkFile& file) {
      return file.role == FileRole::kTest || (tests_.added_in_source && !file.later_tests_blob.empty());
    };
    if (const std::vector<std::string> test_files = changes_.paths(has_tests); !test_files.empty()) {
      EZ_ASSIGN(const std::string commit, changes_.base_with_new_tests());
      const Result<CheckRun> ran = run("new_tests", commit);
      // A dependency may need sources of the work to be installed.
      if (!ran.ok() && !lacks_environment(ran)) return ran.error();
      if (ran.ok()) out_.without_work = *ran;
      red_ = ran.ok() && !ran->passed() && take_red_tests(*ran);
      if (red_ && lacks_earlier_tests()) EZ_TRY(run_before());  // in the place of a repetition
      if (red_) return repeat("new_tests", commit, *ran, repeats_of_red(*ran, test_files));
      if (rules_.red_green && ran.ok()) {
        lacks_red_test("its tests pass without the work, too" +
                       (tests_.added.empty() ? "" : ": " + name_list(tests_.added)));
        return {};
      }
    }
    if (!out_.doubts.empty()) return {};  // what was red has not turned green
    EZ_TRY(run_before());
    if (changes_.paths([](const WorkFile& file) { return file.role != FileRole::kSource; }).empty())
      out_.without_work = before_;
    red_ = !before_->passed() && take_red_tests(*before_);
    if (!red_ && rules_.red_green) {
      lacks_red_test("the check passes without the work, too: add a test that fails without it");
      return {};
    }
    EZ_TRY(repeat("before", base_, *before_, kRepeats));
    if (!red_ && !flaky_)
      out_.remarks.push_back({"check_green_before", "its check passed before it began, too", {}});
    return {};
  }

  Status distrust_flaky() {
    if (!flaky_) return {};
    note_flaky(place_.job());
    CheckOptions anew = limited_by(out_.work.process.duration);
    anew.reuse = Reuse::kNever;
    const std::string text = "its check is flaky: `" + check_name(place_.item().verify) +
                             "` both passed and failed without the work";
    place_.log().note(text);
    out_.remarks.push_back({"check_flaky", text, {}});
    if (rules_.red_green) out_.doubts.push_back(text);
    for (int i = 0; i < kRepeats && !out_.failure; ++i) {
      EZ_ASSIGN(const CheckRun again, run_settled("work", changes_.work(), anew));
      if (again.passed()) continue;
      out_.failure = Error(Code::VerifyFailed, text + ", and with it");
      out_.details = again.text;
    }
    return {};
  }

  // `new_tests` shows what the work's code makes vanish, and `protected` what its tests and settings do.
  [[nodiscard]] bool lacks_earlier_tests() const {
    const auto known = elsewhere_.find("new_tests");
    return rules_.protect && out_.work.tests && !out_.work.tests->partial &&
           (known == elsewhere_.end() || known->second->broken || known->second->unfinished);
  }

  Status find_vanished() {
    if (!rules_.protect) return {};
    if (out_.doubts.empty() && lacks_earlier_tests() && has_time()) EZ_TRY(run_before());
    const TestResults none;
    for (const auto& [tree, earlier] : elsewhere_) {
      // Some runners say nothing unless a test fails.
      if (!out_.work.tests && (earlier->partial || earlier->count(TestOutcome::kPassed) == 0)) continue;
      LostTests lost = lost_tests(*earlier, out_.work.tests ? *out_.work.tests : none, tests_);
      if (lost.vanished.size() + lost.skipped.size() > lost_.vanished.size() + lost_.skipped.size())
        lost_ = std::move(lost);
    }
    const bool is_free = !changes_
                              .paths([](const WorkFile& file) {
                                return file.role == FileRole::kTest && !file.guarded && !file.is_new();
                              })
                              .empty();
    for (const auto& [what, tests] :
         {std::pair("no longer run: ", &lost_.vanished), {"are now skipped: ", &lost_.skipped}}) {
      if (tests->empty()) continue;
      const std::string text = "tests that ran before " + (what + name_list(ids_of(*tests)));
      if (is_free || !retired_files_.empty()) {
        out_.remarks.push_back({"tests_vanished", text, {}});
      } else {
        out_.doubts.push_back(text);
      }
    }
    return {};
  }

  // Where the work has removed the last test, that is for a reviewer to decide.
  Status demand_tests() {
    if (!retired_files_.empty() || needs_changes_ || !keeps_tests(tests_).ok()) return {};
    if (tests_.added.empty()) allow_mere_build(place_, out_.work);
    out_.work.demand_tests();
    if (out_.work.passed()) return {};
    out_.failure = out_.work.verdict().error();
    out_.details = out_.work.text;
    return {};
  }

  void report_tests() {
    const CheckRun& work = out_.work;
    for (protocol::Remark& remark : test_remarks(work)) out_.remarks.push_back(std::move(remark));
    if (work.tests) out_.evidence.set("tests", test_evidence(work, out_.red_tests, lost_));
  }

  // What no run of a check shows.
  Status read_work() {
    if (!rules_.protect) return {};
    if (!tests_.weakened.empty())
      out_.doubts.push_back("it changed what tests assert: " + name_list(tests_.weakened));
    EZ_ASSIGN(const std::vector<std::string> stubs, changes_.stubs(place_.item().prompt));
    if (!stubs.empty()) {
      EZ_TRY(run_before());
      if (!before_->passed())
        out_.doubts.push_back("it seems to answer only the input of a test: " + name_list(stubs));
    }
    std::vector<std::string> changed = changes_.paths([](const WorkFile& file) {
      return is_worth_showing(file) && !(file.is_new() && file.role == FileRole::kTest);
    });
    out_.evidence.set("protected_changes", name_values(changed));
    const auto is_remarkable = [&](const WorkFile& file) {
      const bool holds_tests = file.role == FileRole::kTest || file.role == FileRole::kSource;
      if (retired_files_.contains(file.path)) return false;
      return holds_tests ? tests_.changed_files.contains(file.path) : is_worth_showing(file);
    };
    changed = changes_.paths(is_remarkable);
    if (!tests_.renamed.empty())
      out_.remarks.push_back(
          {"tests_renamed", "it renamed or regrouped tests: " + name_list(tests_.renamed), {}});
    if (!changed.empty()) {
      const std::string text = "it changed what its own check is made of: " + name_list(changed);
      changed.resize(std::min(changed.size(), kMaxListedNames));
      out_.remarks.push_back({"check_changed", text, std::move(changed)});
    }
    if (out_.doubts.empty()) return {};
    const auto is_shown = [&](const WorkFile& file) {
      return is_remarkable(file) || (needs_changes_ && is_worth_showing(file)) ||
             tests_.moved_into.contains(file.path) || (!stubs.empty() && file.role == FileRole::kSource);
    };
    // A line that is added can also disable a test, or make the check pass.
    const auto only_loses = [&](const WorkFile& file) {
      return file.role == FileRole::kTest && tests_.skipped.empty() && !needs_changes_;
    };
    EZ_ASSIGN(const std::string diff, changes_.diff(is_shown, kMaxDetailBytes, only_loses));
    out_.details = diff + out_.details;
    return {};
  }

  Status measure_coverage() {
    if (out_.work.coverage.empty()) return {};
    const auto listed = changes_.paths([](const WorkFile& file) { return file.role == FileRole::kSource; });
    const std::set<std::string> sources(listed.begin(), listed.end());
    EZ_ASSIGN(Changes all, read_changes(*place_.workspace().git(), base_, changes_.work()));
    std::erase_if(all.files, [&](const FileChange& file) { return !sources.contains(file.path); });
    const std::optional<Coverage> coverage = coverage_of(out_.work.coverage, all.files);
    if (!coverage) return {};
    const std::int64_t lines = coverage->covered + std::ssize(coverage->missed);
    out_.evidence.set("coverage", Value::Map{{"changed_lines", lines}, {"covered_lines", coverage->covered}});
    if (coverage->missed.empty()) return {};
    out_.remarks.push_back({"lines_not_covered",
                            "its check ran " + std::to_string(coverage->covered) + " of " +
                                std::to_string(lines) + " changed lines, not " + name_list(coverage->missed),
                            {}});
    return {};
  }

  const Workplace& place_;
  const orchestration::CheckRules& rules_;
  const std::string& base_;
  const WorkChanges& changes_;
  const TestChanges& tests_;
  std::optional<CheckRun> before_;
  std::map<std::string, std::shared_ptr<const TestResults>> elsewhere_;  // by tree
  LostTests lost_;
  std::set<std::string> retired_files_;
  bool needs_changes_ = false;  // to protected files, to pass
  bool red_ = false;
  bool flaky_ = false;
  Value::List runs_;
  Examination out_;
};

}  // namespace

Result<Examination> examine(const Workplace& place, const orchestration::CheckRules& rules,
                            const std::string& base, const WorkChanges& changes) {
  return Examiner(place, rules, base, changes).examine();
}

Status keeps_tests(const TestChanges& tests) {
  std::string text;
  if (!tests.deleted.empty()) text = "the work deletes tests: " + name_list(tests.deleted);
  if (!tests.skipped.empty())
    text += (text.empty() ? "the work skips tests: " : "; it skips ") + name_list(tests.skipped);
  return text.empty() ? Status() : Status(Error(Code::CheckRefused, text));
}

Status merge_keeps_tests(const protocol::WorkItem& item, const Git& git, const std::string& merge) {
  EZ_ASSIGN(const TestChanges lost, tests_lost_in(git, protected_paths_of(item), merge));
  std::string text;
  for (const auto& [what, names] : {std::pair("deletes tests: ", &lost.deleted),
                                    {"skips tests: ", &lost.skipped},
                                    {"drops or changes lines of tests: ", &lost.weakened}}) {
    if (!names->empty()) text += (text.empty() ? "the merge " : "; it ") + (what + name_list(*names));
  }
  EZ_ASSIGN(const std::string scripts, git.text({"diff-tree", "-c", "-r", "--name-only", "--no-commit-id",
                                                 merge, "--", std::string(orchestration::kScriptFolder)}));
  if (!scripts.empty()) {
    text += (text.empty() ? "the merge " : "; it ") +
            ("changes acceptance scripts: " + name_list(split_ended(scripts, '\n')));
  }
  if (text.empty()) return {};
  // The commit stays in the cache of a worker elsewhere, out of a person's reach.
  const bool reachable = !git.is_cache() && !item.merge.branch.empty();
  return Error(Code::VerifyFailed, text,
               reachable ? "To accept that: git branch -f " + item.merge.branch + " " + merge +
                               " && ez approve " + item.run + " " + item.task
                         : std::string());
}

}  // namespace ez::agents::checks
