#include "checks/gaps.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/as_text.h"
#include "base/shortened.h"
#include "checks/changed_programs.h"
#include "checks/hunk_trials.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"
#include "checks/skeleton_check.h"
#include "languages/ecosystem.h"

namespace ez::agents::checks {
namespace {

constexpr int kHunkBudgetFactor = 3;                 // times the check's own time
constexpr std::chrono::seconds kGoalHunkBudget{10};  // a goal has many tasks, with many hunks each
constexpr int kStrongBudgetFactor = 50;
constexpr std::chrono::minutes kLeastStrongBudget{5};
// Of making and removing the check's workspace; the setup of an environment is not the check's own time.
constexpr std::chrono::milliseconds kMaxPlaceTime{250};
constexpr std::chrono::milliseconds kLeastReadingTime{1'000};  // a language's first file compiles its queries
constexpr std::size_t kMaxHunkFiles = 200;
constexpr std::size_t kMaxTestsWithoutAssertion = 100;
constexpr std::size_t kMaxGapDiffBytes = 1'000;
constexpr std::size_t kMaxGapDetailBytes = 6 * 1024;
constexpr std::size_t kMaxGapLocations = 10;
constexpr std::size_t kMaxGapListBytes = 1'500;  // in the evidence

Value gap_values(const std::vector<std::string>& names) {
  Value::List values;
  std::size_t bytes = 0;
  for (const std::string& name : names) {
    bytes += name.size();
    if (bytes > kMaxGapListBytes || values.size() == kMaxListedNames) break;
    values.emplace_back(shortened(name, kMaxGapListBytes));
  }
  return values;
}

class GapFinder {
 public:
  GapFinder(const Workplace& place, bool strong, const WorkChanges& changes, Examination& examined)
      : place_(place),
        strong_(strong),
        changes_(changes),
        examined_(examined),
        place_time_(std::clamp(examined.work_time - examined.work.process.duration, {}, kMaxPlaceTime)),
        check_time_(examined.work.process.duration + place_time_),
        budget_(strong ? std::max<std::chrono::milliseconds>(kStrongBudgetFactor * check_time_,
                                                             kLeastStrongBudget)
                       : kHunkBudgetFactor * check_time_) {
    if (!strong && !place.item().goal.is_null())
      budget_ = std::min<std::chrono::milliseconds>(budget_, kGoalHunkBudget);
    if (const auto left = place.job().time_left()) budget_ = std::clamp(*left / 2, {}, budget_);
  }

  Result<Gaps> find(const Gaps& earlier) {
    EZ_ASSIGN(std::vector<ChangedProgram> programs, read_programs());
    HunkSet hunks(std::move(programs));
    // Only results by test tell a failing test from a formatter that objects to the stub.
    if (examined_.work.tests) hunks.stub_new_functions();
    gaps_.hunks = hunks.hunks().size() + unread_;
    if (gaps_.hunks > 0) report(hunks, judge(hunks, earlier));
    read_mutants(hunks);
    name_tests_without_assertion();
    gaps_.details = shortened(gaps_.details, kMaxGapDetailBytes);
    if (strong_ && !gaps_.summary.empty()) {
      examined_.doubts.push_back({"untested_change", gaps_.summary});
      examined_.details += "Add tests that fail without these changes:\n" + gaps_.details;
    }
    return std::move(gaps_);
  }

 private:
  [[nodiscard]] std::chrono::milliseconds spent() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began_);
  }

  Result<std::vector<ChangedProgram>> read_programs() {
    const auto paths = [&](const WorkChanges::Filter& which) {
      const std::vector<std::string> listed = changes_.paths(which);
      return std::set<std::string>(listed.begin(), listed.end());
    };
    std::set<std::string> sources = paths([](const WorkFile& file) {
      return file.role == FileRole::kSource && may_have_hunks(file.path) &&
             is_file_mode(file.new_mode.empty() ? file.old_mode : file.new_mode);
    });
    std::vector<ChangedProgram> programs;
    if (sources.empty()) return programs;
    const auto tests = paths([](const WorkFile& file) { return file.role == FileRole::kTest; });
    EZ_ASSIGN(const Changes all, read_changes(*place_.workspace().git(), changes_.base(), changes_.work()));
    for (const FileChange& file : all.files) {
      if (tests.contains(file.path)) changed_tests_ += file.patch.value_or("");
      sources.erase(file.old_path);
      if (sources.erase(file.path) == 0) continue;
      if (file.binary ? !languages::is_program(file.path) : file.added + file.removed == 0) continue;
      std::optional<ChangedProgram> program;
      if (programs.size() < kMaxHunkFiles && spent() < std::max(budget_, kLeastReadingTime))
        program = read_changed_program(*place_.workspace().git(), changes_.base(), changes_.work(), file);
      if (!program) {
        unread_ += file.status == 'D' ? 0 : 1;
      } else if (contains(file_name(file.path), ".") || program->after.text({0, 1}).starts_with("#!")) {
        if (const std::string problem(program->after.problem()); !problem.empty() && file.status != 'D')
          place_.log().note(file.path + " " + problem + ", so its hunks may not follow its functions");
        programs.push_back(std::move(*program));
      }
    }
    unread_ += sources.size();
    return programs;
  }

  [[nodiscard]] HunkVerdicts judge(const HunkSet& hunks, const Gaps& earlier) const {
    const auto all = [&](HunkVerdict verdict) {
      return HunkVerdicts{std::vector<HunkVerdict>(hunks.hunks().size(), verdict)};
    };
    const std::optional<CheckRun>& without = examined_.without_work;
    // Only the work's own check sees the task's output, so it would fail on any other tree.
    if (hunks.hunks().empty() ||
        std::ranges::count(examined_.remarks, "check_flaky", &protocol::Remark::kind) > 0 ||
        contains(place_.item().verify, "EZ_OUTPUT"))
      return all(HunkVerdict::kUntried);
    bool passes_without_all = false;
    // The run without the work was a trial of all hunks as one group.
    if (without && !without->process.stopped && !changes_.tests().added_in_source) {
      const HunkVerdict verdict = hunk_verdict(place_.job(), *without, examined_.work);
      const auto may_matter = [](const WorkFile& file) {
        return file.role != FileRole::kTest && !languages::is_prose(file.path);
      };
      const bool is_alone = !strong_ && gaps_.hunks == 1 && hunks.hunks()[0].stubs.empty() &&
                            changes_.paths(may_matter).size() == 1;
      if (is_alone) return all(verdict);
      passes_without_all = verdict == HunkVerdict::kUntested;
    }
    // Where the environment is made from the sources, each trial would cost a setup.
    const bool is_costly = !strong_ && without && without->environment != examined_.work.environment;
    std::vector<bool> suspect;
    for (const CodeHunk& hunk : hunks.hunks()) {
      const std::string name = hunk.function.substr(hunk.function.find_last_of(" .:") + 1);
      suspect.push_back(earlier.details.empty()
                            ? name.empty() || !contains(changed_tests_, name)
                            : contains(earlier.details, hunks.name(suspect.size()) + "\n"));
    }
    // The last workspace has to be removed within the budget too.
    const auto closing = std::clamp(examined_.work_time - examined_.work.process.duration, {},
                                    std::max(place_time_, check_time_ / 3));
    HunkVerdicts verdicts = try_hunks(
        place_.job(), {changes_, examined_, hunks, std::move(suspect),
                       is_costly ? began_ : began_ + budget_ - closing, strong_, passes_without_all});
    // A refactoring: the tests notice a part of the change, but not the whole. That they pass with the
    // earlier form of its other parts is no gap.
    const auto is_noticed = [](HunkVerdict one) {
      return one == HunkVerdict::kTested || one == HunkVerdict::kUnknown;
    };
    if (passes_without_all && changes_.tests().added.empty() &&
        std::ranges::any_of(verdicts.of_hunks, is_noticed))
      std::ranges::replace(verdicts.of_hunks, HunkVerdict::kUntested, HunkVerdict::kUnknown);
    return verdicts;
  }

  void remark(const char* kind, const std::string& text) {
    examined_.remarks.push_back({kind, shortened(text, protocol::kMaxRemarkBytes - 100), {}});
    place_.log().note(examined_.remarks.back().text);
  }

  void add_gaps(const char* kind, const std::string& text) {
    remark(kind, text);
    gaps_.summary += (gaps_.summary.empty() ? "" : "; ") + examined_.remarks.back().text;
  }

  void report(const HunkSet& hunks, const HunkVerdicts& verdicts) {
    std::vector<std::string> names;
    Value::List locations;
    for (std::size_t i = 0; i < verdicts.of_hunks.size(); ++i) {
      if (verdicts.of_hunks[i] != HunkVerdict::kUntested) continue;
      names.push_back(hunks.name(i));
      const auto [first, last] = hunks.lines(i);
      locations.emplace_back(Value::Map{{"file", hunks.files()[hunks.hunks()[i].file].path},
                                        {"line", static_cast<std::int64_t>(first)},
                                        {"end_line", static_cast<std::int64_t>(last)}});
      gaps_.details += shortened(as_text(hunks.diff(i)), kMaxGapDiffBytes);
    }
    const auto count = [&](HunkVerdict verdict) {
      return std::int64_t{std::ranges::count(verdicts.of_hunks, verdict)};
    };
    const std::int64_t untried = count(HunkVerdict::kUntried) + static_cast<std::int64_t>(unread_);
    Value gaps = gap_values(names);
    locations.resize(std::min(gaps.as_list().size(), kMaxGapLocations));
    examined_.evidence.set("hunks", Value::Map{{"total", static_cast<std::int64_t>(gaps_.hunks)},
                                               {"tested", count(HunkVerdict::kTested)},
                                               {"untested", count(HunkVerdict::kUntested)},
                                               {"unknown", count(HunkVerdict::kUnknown)},
                                               {"untried", untried},
                                               {"gaps", std::move(gaps)},
                                               {"locations", std::move(locations)},
                                               {"runs", verdicts.runs},
                                               {"check_ms", std::int64_t{check_time_.count()}},
                                               {"budget_ms", std::int64_t{budget_.count()}},
                                               {"duration_ms", std::int64_t{spent().count()}}});
    const std::string of_all = " of " + std::to_string(gaps_.hunks) + (gaps_.hunks == 1 ? " hunk" : " hunks");
    if (!names.empty()) {
      std::string others = std::to_string(count(HunkVerdict::kTested)) + " tested";
      if (const auto unknown = count(HunkVerdict::kUnknown); unknown > 0)
        others += ", " + std::to_string(unknown) + " unknown";
      if (untried > 0) others += ", " + std::to_string(untried) + " not tried";
      add_gaps("hunks_untested", "its check leaves " + std::to_string(names.size()) + of_all + " untested (" +
                                     others + "), and also passes without " + name_list(names));
    }
    if (strong_ && untried > 0)
      examined_.doubts.push_back(
          {"hunks_untried", std::to_string(untried) + of_all + " could not be tried, and may be untested"});
  }

  // Such a test is worth having when the earlier code crashed in it, but not when it only lacked a name.
  void name_tests_without_assertion() {
    static const RE2 kLacksName(languages::pattern_of_all(&languages::Ecosystem::lacks_name));
    std::vector<std::string> names = changes_.tests().without_assertion;
    const std::optional<CheckRun>& without = examined_.without_work;
    if (!without || (!without->tests && !without->passed() && !without->did_not_build())) return;
    names.resize(std::min(names.size(), kMaxTestsWithoutAssertion));
    for (const TestResult& test : without->tests ? without->tests->with(TestOutcome::kFailed) : TestList()) {
      if (RE2::PartialMatch(test.message, kLacksName) && !contains(test.message, "'NoneType'")) continue;
      std::erase_if(names, [&](const std::string& title) { return names_test(title, test); });
    }
    if (names.empty()) return;
    examined_.evidence.set("tests_without_assertion", gap_values(names));
    add_gaps("tests_without_assertion", "new tests assert nothing: " + name_list(names));
    for (const std::string& name : names) gaps_.details += "asserts nothing: " + name + "\n";
  }

  void read_mutants(const HunkSet& hunks) {
    MutantCount sum;
    std::vector<std::string> ignored;
    for (const MutationReport& found : examined_.work.mutation_reports) {
      if (const Result<MutantCount> count = count_mutants(found, hunks.files()); count.ok()) {
        sum.killed += count->killed;
        sum.survived.insert(sum.survived.end(), count->survived.begin(), count->survived.end());
      } else {
        ignored.push_back(found.name + ": " + count.error().message());
      }
    }
    if (!ignored.empty())
      remark("mutation_report_ignored", "a mutation report is ignored: " + name_list(ignored));
    if (ignored.size() == examined_.work.mutation_reports.size()) return;
    examined_.evidence.set("mutants", Value::Map{{"killed", sum.killed},
                                                 {"survived", std::int64_t{std::ssize(sum.survived)}},
                                                 {"gaps", gap_values(sum.survived)}});
    if (sum.survived.empty()) return;
    add_gaps("mutants_survived", "mutants of its changed lines survived: " + name_list(sum.survived));
    for (const std::string& mutant : sum.survived) gaps_.details += "survived: " + mutant + "\n";
  }

  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  const Workplace& place_;
  const bool strong_;
  const WorkChanges& changes_;
  Examination& examined_;
  const std::chrono::milliseconds place_time_;
  const std::chrono::milliseconds check_time_;
  std::chrono::milliseconds budget_;
  std::string changed_tests_;  // their diff
  std::size_t unread_ = 0;     // files, each of which counts as an untried hunk
  Gaps gaps_;
};

}  // namespace

Gaps find_gaps(const Workplace& place, const orchestration::CheckRules& rules, const WorkChanges& changes,
               const Gaps& earlier, Examination& examined) {
  if (is_skeleton_check(place.item().verify)) return {};  // its code gets its tests with the features
  // A build or a linter is not meant to notice hunks, and a scenario is too slow to be repeated.
  const bool is_test =
      examined.work.tests || examined.evidence.bool_or("red_before", false) ||
      !changes.tests().added.empty() ||
      !changes.paths([](const WorkFile& file) { return file.role == FileRole::kTest; }).empty() ||
      !examined.work.mutation_reports.empty();
  if (!rules.strong && (!is_test || !rules.scenarios.empty())) return {};
  Result<Gaps> gaps = GapFinder(place, rules.strong, changes, examined).find(earlier);
  if (gaps.ok()) return std::move(*gaps);
  const std::string text = "its hunks could not be tried: " + gaps.error().message();
  place.log().note(text);
  if (rules.strong) examined.doubts.push_back({"hunks_untried", text});
  return {};
}

}  // namespace ez::agents::checks
