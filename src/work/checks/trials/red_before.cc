#include "checks/trials/red_before.h"

#include <algorithm>
#include <set>

#include "base/re2_text.h"
#include "checks/compare/check_times.h"
#include "checks/reading/check_text.h"
#include "checks/run/baseline.h"
#include "checks/run/check_memory.h"
#include "checks/run/skeleton_check.h"
#include "checks/trials/narrow_trials.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

constexpr int kRepeats = 2;                         // of a check on the same tree, to see whether it is flaky
constexpr std::chrono::seconds kRepeatedCheck{20};  // a longer one is repeated only for `proof: red-green`
constexpr int kUsualRuns = 3;                       // for a fix with a new test
constexpr std::size_t kMaxFlakyAtOnce = 10;         // more than that is a fault of the machine
constexpr int kBriefShare = 10;  // a person's new tests get this fraction of the check's time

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

class RedTrial {
 public:
  RedTrial(TreeRuns& trees, JudgedWork& out)
      : trees_(trees),
        place_(trees.place()),
        rules_(trees.rules()),
        changes_(trees.changes()),
        tests_(changes_.tests()),
        out_(out) {}

  Status run() {
    Status tried = check_red();
    if (!tried.ok() && (rules_.red_green || tried.error().code() != Code::CommandTimeout)) return tried;
    if (!tried.ok() && !red_) EZ_TRY(skip("too little of the task's time was left"));
    EZ_TRY(distrust_flaky());
    out_.evidence.red_before = red_ && !flaky_;
    if (red_ && !flaky_ && !red_by_.empty()) out_.evidence.red_by = red_by_;
    out_.evidence.flaky = flaky_ || !out_.work.flaky.empty();
    return {};
  }

 private:
  Status skip(const std::string& reason) {
    out_.evidence.red_before_skipped = reason;
    if (has_check(place_.item())) place_.log().note("not tried without the work: " + reason);
    return {};
  }

  // Such a check was seen to fail when it was written.
  [[nodiscard]] bool is_check_of_agent() const { return !rules_.test.empty() || place_.item().goal; }

  // Of a failure on `new_tests`. Only `before` shows that it is not due to the author's changes of tests.
  Status find_origin() {
    const TestList& red = out_.red_tests;
    if (!red.empty() && std::ranges::all_of(red, [&](const TestResult& test) {
          return is_among_titles(tests_.added, test);
        })) {
      red_by_ = "author";
      return {};
    }
    if (is_check_of_agent()) red_by_ = "agent";
    // Where no runner names the tests, the answer is not worth a run.
    if (is_check_of_agent() || red.empty() || !trees_.has_time()) return {};
    EZ_TRY(trees_.run_before());
    const CheckRun& before = trees_.before();
    const TestList failed = before.tests ? before.tests->with(TestOutcome::kFailed) : TestList();
    if (before.passed()) {
      red_by_ = "author";
    } else if (std::ranges::any_of(red, [&](const TestResult& test) { return lists_test(failed, test); })) {
      red_by_ = "repository";
    }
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

  Status repeat(std::string_view tree, const std::string& commit, const CheckRun& first, int times) {
    // A goal has seen these checks fail before, and runs them again after the merge.
    if (!first.passed() && !rules_.red_green && place_.item().goal->probed) return {};
    if (first.is_slow() && !rules_.red_green && place_.item().goal) return {};
    if (first.process.stopped || (first.process.duration > kRepeatedCheck && !rules_.red_green)) return {};
    for (int i = 1; i <= times && !flaky_ && trees_.has_time(); ++i) {
      EZ_ASSIGN(const CheckRun again, trees_.run_trial(tree, commit, first.only, i));
      note_flaky_tests(first, again);
      note_flaky_tests(again, first);
      flaky_ = again.passed() != first.passed();
      if (flaky_) place_.log().append(again.passed() ? first.text : again.text);
    }
    return {};
  }

  // Tests inside a source cannot always be tried without the work, and removing something needs no new test.
  void lacks_red_test(const std::string& reason) {
    if (tests_.added_in_source) {
      out_.flags.push_back(
          flag_at("not_red_before", "its tests inside source files were not seen to fail without the work" +
                                        (tests_.added.empty() ? "" : ": " + name_list(tests_.added))));
    } else if (tests_.deleted.empty()) {
      out_.flags.push_back(flag_at("not_red_before", reason));
    }
  }

  // A file that does not load fails without the names of its tests.
  [[nodiscard]] bool is_red_by_others(const CheckRun& red, const std::vector<std::string>& test_files) const {
    const bool is_broken = (red.tests && red.tests->broken) || red.did_not_build();
    if (tests_.added.empty()) return blames_other_tests(red.text, test_files);
    if (is_broken)
      return blames_other_tests(red.text, test_files) && blames_other_tests(red.text, tests_.added);
    const auto is_added = [this](const TestResult& test) { return is_among_titles(tests_.added, test); };
    return std::ranges::none_of(out_.red_tests, is_added) && blames_other_tests(red.text, tests_.added);
  }

  // Of a failure on `new_tests`. New tests are expected to fail there, and the check has passed with the
  // work.
  [[nodiscard]] int repeats_of_red(const CheckRun& red, const std::vector<std::string>& test_files) const {
    const bool is_suspect = has_been_flaky(place_.job()) || is_red_by_others(red, test_files);
    if (trees_.is_lean() && !is_suspect) return 0;
    return rules_.red_green || is_suspect ? kRepeats : kUsualRuns - static_cast<int>(trees_.listed().size());
  }

  // Of a person's change, only the new tests run without it, and the skipped ones, which it may have
  // disabled.
  Status check_red_briefly() {
    const CheckRun& work = out_.work;
    const auto is_code = [](const WorkFile& file) {
      return file.role == FileRole::kSource && !languages::is_prose(file.path);
    };
    if (changes_.paths(is_code).empty()) {
      out_.without_work = work;
      return {};
    }
    TestList only = work.tests ? work.tests->tests : TestList();
    std::erase_if(only, [this](const TestResult& test) {
      return test.outcome != TestOutcome::kSkipped && !is_among_titles(tests_.added, test);
    });
    if (only.empty() && (tests_.added.empty() || work.lists_all_tests())) return {};
    if (only.empty() && work.process.duration > spare_check_time())
      return skip("the new tests cannot be run alone");
    EZ_ASSIGN(const std::string commit, changes_.base_with_new_tests());
    EZ_ASSIGN(out_.without_work,
              trees_.run_briefly("new_tests", commit, only, work.process.duration / kBriefShare));
    if (!out_.without_work) {
      if (std::ranges::count(only, TestOutcome::kSkipped, &TestResult::outcome) > 0)
        out_.remarks.push_back(
            {"tests_not_compared", "whether the skipped tests ran before is not known", {}});
      return tests_.added.empty() ? Status() : skip("the new tests alone did not end in time");
    }
    // A selection may also fail for its low coverage.
    red_ = !out_.without_work->passed() && take_red_tests(*out_.without_work) &&
           (only.empty() || !out_.red_tests.empty());
    if (!out_.red_tests.empty() && !tests_.added.empty()) red_by_ = "author";
    return {};
  }

  Status check_red() {
    if (!has_check(place_.item())) {
      if (rules_.red_green) lacks_red_test("it has no `verify` that could fail without the work");
      return skip("there is no check");
    }
    if (place_.item().goal->job && !rules_.red_green) return skip("another agent's examples judge its tests");
    if (is_skeleton_check(place_.item().verify)) return skip("a skeleton brings its own commands");
    if (!trees_.has_time()) return skip("too little of the task's time was left");
    if (trees_.is_own()) return check_red_briefly();
    const auto has_tests = [&](const WorkFile& file) {
      return file.role == FileRole::kTest || (tests_.added_in_source && !file.later_tests_blob.empty());
    };
    // The checks of requirements are not the author's tests, and their failure before the work is known.
    // A test file that passes quickly may still fail slowly.
    const protocol::GoalWork& goal = *place_.item().goal;
    const bool is_costly = out_.work.is_slow() || !goal.red_on.empty();
    const bool is_known = !rules_.red_green && is_costly && goal.probed;
    // In a job with many items the list shows the change, so tests that were only edited need not.
    const auto* review = std::get_if<protocol::ReviewTask>(&place_.item().task_kind);
    const bool is_shown_by_list = review != nullptr && !review->list_command.empty() &&
                                  tests_.added.empty() && out_.needed_edits.empty();
    if (const std::vector<std::string> test_files = changes_.paths(has_tests);
        !test_files.empty() && !is_known && !is_shown_by_list) {
      EZ_ASSIGN(const std::string commit, changes_.base_with_new_tests());
      const Result<CheckRun> ran = run_new_tests(trees_, commit);
      // A dependency may need sources of the work to be installed.
      if (!ran.ok() && !lacks_environment(ran)) return ran.error();
      if (ran.ok()) out_.without_work = *ran;
      red_ = ran.ok() && !ran->passed() && take_red_tests(*ran);
      if (red_ && trees_.lacks_earlier_tests()) EZ_TRY(trees_.list_earlier_tests());  // saves a repetition
      if (red_) EZ_TRY(find_origin());
      if (red_) return repeat("new_tests", commit, *ran, repeats_of_red(*ran, test_files));
      if (rules_.red_green && ran.ok()) {
        lacks_red_test("its tests pass without the work, too" +
                       (tests_.added.empty() ? "" : ": " + name_list(tests_.added)));
        return {};
      }
    }
    // What was red has not turned green.
    if (!out_.flags.empty()) return out_.without_work ? Status() : skip("the work has changed its own check");
    if (trees_.is_known_red()) {
      place_.log().note("verify before the work: its tests were seen to fail on that commit");
      red_ = true;
      red_by_ = "agent";
      return {};
    }
    // If no test has turned green, going on past the old failures of the base is not worth a suite.
    if (is_shown_by_list && !out_.work.old_failures.empty()) {
      EZ_ASSIGN(const CheckRun earlier, trees_.list_earlier_tests());
      if (!fails_beyond(earlier, out_.work)) return {};
    }
    EZ_TRY(trees_.run_before());
    if (changes_.paths([](const WorkFile& file) { return file.role != FileRole::kSource; }).empty())
      out_.without_work = trees_.before();
    red_ = !trees_.before().passed() && take_red_tests(trees_.before());
    red_by_ = is_check_of_agent() ? "agent" : "repository";
    if (!red_ && rules_.red_green) {
      lacks_red_test("the check passes without the work, too: add a test that fails without it");
      return {};
    }
    // With a green baseline nothing is claimed that a repetition could disprove.
    if (!trees_.before().passed() || has_been_flaky(place_.job()) ||
        !baseline_verdict(place_.item(), changes_.base()).value_or(place_.item().is<protocol::ReviewTask>()))
      EZ_TRY(repeat("before", changes_.base(), trees_.before(), kRepeats));
    if (!red_ && !flaky_ && out_.work.old_failures.empty())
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
    if (rules_.red_green) out_.flags.push_back(flag_at("check_flaky", text));
    for (int i = 0; i < kRepeats && !out_.failure; ++i) {
      EZ_ASSIGN(const CheckRun again, trees_.run_settled("work", changes_.work(), anew));
      if (again.passed()) continue;
      out_.failure = Error(Code::VerifyFailed, text + ", and with it");
      out_.details = again.text;
    }
    return {};
  }

  TreeRuns& trees_;
  const Workplace& place_;
  const orchestration::CheckRules& rules_;
  const WorkChanges& changes_;
  const TestChanges& tests_;
  JudgedWork& out_;
  bool red_ = false;
  bool flaky_ = false;
  std::string_view red_by_;  // empty: not known
};

}  // namespace

TestList turned_green(const CheckRun& without, const CheckRun& work, const TestChanges& read) {
  TestList green;
  if (!work.tests || without.passed()) return green;
  const bool not_built = (without.tests && without.tests->broken) || without.did_not_build();
  // A test with a failed subtest is listed only as "NAME (PARAMETERS)" or "NAME [MESSAGE]".
  std::set<std::pair<std::string, std::string>> with_failed_subtest;
  for (const TestResult& test : without.tests ? without.tests->with(TestOutcome::kFailed) : TestList()) {
    if (work.tests->find(test) == nullptr)
      with_failed_subtest.emplace(test.suite,
                                  test.name.substr(0, std::min(test.name.find(" ("), test.name.find(" ["))));
  }
  for (const TestResult& test : work.tests->tests) {
    if (test.outcome != TestOutcome::kPassed) continue;
    const TestResult* then = without.tests ? without.tests->find(test) : nullptr;
    if (then != nullptr ? then->outcome == TestOutcome::kFailed
                        : with_failed_subtest.contains({test.suite, test.name}) ||
                              (not_built && is_among_titles(read.added, test)))
      green.push_back(test);
  }
  if (!work.tests->partial || !without.tests) return green;
  for (const TestResult& test : without.tests->with(TestOutcome::kFailed)) {
    if (work.tests->find(test) == nullptr) green.push_back(test);
  }
  return green;
}

Status try_without_work(TreeRuns& trees, JudgedWork& judged) { return RedTrial(trees, judged).run(); }

}  // namespace ez::agents::checks
