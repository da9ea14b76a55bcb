#include "checks/trials/gaps.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/as_text.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"
#include "checks/run/skeleton_check.h"
#include "checks/trials/changed_programs.h"
#include "checks/trials/hunk_trials.h"
#include "languages/ecosystem.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr int kHunkBudgetFactor = 3;  // times the check's own time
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

std::vector<std::string> gap_values(const std::vector<std::string>& names) {
  std::vector<std::string> values;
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
  GapFinder(const Workplace& place, bool strong, const WorkChanges& changes, JudgedWork& judged)
      : place_(place),
        strong_(strong),
        changes_(changes),
        checked_(judged),
        place_time_(std::clamp(judged.work_time - judged.work.process.duration, {}, kMaxPlaceTime)),
        check_time_(judged.work.process.duration + place_time_),
        budget_(strong ? std::max<std::chrono::milliseconds>(kStrongBudgetFactor * check_time_,
                                                             kLeastStrongBudget)
                       : kHunkBudgetFactor * check_time_) {
    if (const auto left = place.job().time_left()) budget_ = std::clamp(*left / 2, {}, budget_);
  }

  Result<Gaps> find(const Gaps& earlier) {
    const bool undoes_hunks = strong_ || (!is_of_job(place_.item()) && !place_.item().goal);
    std::vector<ChangedProgram> programs;
    if (undoes_hunks || !checked_.work.mutation_reports.empty()) {
      EZ_ASSIGN(programs, read_programs());
    }
    HunkSet hunks(std::move(programs));
    // Only results by test tell a failing test from a formatter that objects to the stub.
    if (checked_.work.tests) hunks.stub_new_functions();
    gaps_.hunks = hunks.hunks().size() + unread_;

    if (gaps_.hunks > 0 && undoes_hunks) report(hunks, judge(hunks, earlier));
    read_mutants(hunks);
    name_tests_without_assertion();
    gaps_.details = shortened(gaps_.details, kMaxGapDetailBytes);
    if (strong_ && !gaps_.summary.empty()) {
      checked_.flags.push_back(flag_at("untested_change", gaps_.summary));
      checked_.details += "Add tests that fail without these changes:\n" + gaps_.details;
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
        program = read_changed_program(*place_.workspace().git(), file);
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
    const std::optional<CheckRun>& without = checked_.without_work;
    // Only the work's own check sees the task's output, so it would fail on any other tree.
    if (hunks.hunks().empty() || std::ranges::count(checked_.remarks, "check_flaky", &Remark::kind) > 0 ||
        contains(place_.item().verify, "EZ_OUTPUT"))
      return all(HunkVerdict::kUntried);
    bool passes_without_all = false;
    // The run without the work was a trial of all hunks as one group.
    if (without && !without->process.stopped && !changes_.tests().added_in_source) {
      const HunkVerdict verdict = hunk_verdict(place_.job(), *without, checked_.work);
      const auto may_matter = [](const WorkFile& file) {
        return file.role != FileRole::kTest && !languages::is_prose(file.path);
      };
      const bool is_alone = !strong_ && gaps_.hunks == 1 && hunks.hunks()[0].stubs.empty() &&
                            changes_.paths(may_matter).size() == 1;
      if (is_alone) return all(verdict);
      passes_without_all = verdict == HunkVerdict::kUntested;
    }
    // Where the environment is made from the sources, each trial would cost a setup.
    const bool is_costly = !strong_ && without && without->environment != checked_.work.environment;
    std::vector<bool> suspect;
    for (const CodeHunk& hunk : hunks.hunks()) {
      const std::string name = hunk.function.substr(hunk.function.find_last_of(" .:") + 1);
      suspect.push_back(earlier.details.empty()
                            ? name.empty() || !contains(changed_tests_, name)
                            : contains(earlier.details, hunks.name(suspect.size()) + "\n"));
    }
    // The last workspace has to be removed within the budget too.
    const auto closing = std::clamp(checked_.work_time - checked_.work.process.duration, {},
                                    std::max(place_time_, check_time_ / 3));
    HunkVerdicts verdicts = try_hunks(
        place_.job(), {changes_, checked_, hunks, std::move(suspect),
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
    checked_.remarks.push_back({kind, shortened(text, protocol::kMaxRemarkBytes - 100), {}});
    place_.log().note(checked_.remarks.back().text);
  }

  void add_gaps(const char* kind, const std::string& text) {
    remark(kind, text);
    gaps_.summary += (gaps_.summary.empty() ? "" : "; ") + checked_.remarks.back().text;
  }

  void report(const HunkSet& hunks, const HunkVerdicts& verdicts) {
    std::vector<std::string> names;
    std::vector<verdict::Location> locations;
    for (std::size_t i = 0; i < verdicts.of_hunks.size(); ++i) {
      if (verdicts.of_hunks[i] != HunkVerdict::kUntested) continue;
      names.push_back(hunks.name(i));
      const auto [first, last] = hunks.lines(i);
      locations.push_back({hunks.files()[hunks.hunks()[i].file].path, static_cast<std::int64_t>(first),
                           static_cast<std::int64_t>(last)});
      gaps_.details += shortened(as_text(hunks.diff(i)), kMaxGapDiffBytes);
    }
    const auto count = [&](HunkVerdict verdict) {
      return std::int64_t{std::ranges::count(verdicts.of_hunks, verdict)};
    };
    const std::int64_t untried = count(HunkVerdict::kUntried) + static_cast<std::int64_t>(unread_);
    std::vector<std::string> gaps = gap_values(names);
    locations.resize(std::min(gaps.size(), kMaxGapLocations));
    checked_.evidence.hunks = {.total = static_cast<std::int64_t>(gaps_.hunks),
                               .tested = count(HunkVerdict::kTested),
                               .untested = count(HunkVerdict::kUntested),
                               .unknown = count(HunkVerdict::kUnknown),
                               .untried = untried,
                               .gaps = std::move(gaps),
                               .locations = std::move(locations),
                               .runs = verdicts.runs,
                               .check_ms = check_time_.count(),
                               .budget_ms = budget_.count(),
                               .duration_ms = spent().count()};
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
      checked_.flags.push_back(flag_at(
          "hunks_untried", std::to_string(untried) + of_all + " could not be tried, and may be untested"));
  }

  // Such a test is worth having when the earlier code crashed in it, but not when it only lacked a name.
  void name_tests_without_assertion() {
    static const RE2 kLacksName(languages::pattern_of_all(&languages::Ecosystem::lacks_name));
    std::vector<std::string> names = changes_.tests().without_assertion;
    const std::optional<CheckRun>& without = checked_.without_work;
    if (!without || (!without->tests && !without->passed() && !without->did_not_build())) return;
    names.resize(std::min(names.size(), kMaxTestsWithoutAssertion));
    for (const TestResult& test : without->tests ? without->tests->with(TestOutcome::kFailed) : TestList()) {
      if (RE2::PartialMatch(test.message, kLacksName) && !contains(test.message, "'NoneType'")) continue;
      std::erase_if(names, [&](const std::string& title) { return names_test(title, test); });
    }
    if (names.empty()) return;
    checked_.evidence.tests_without_assertion = gap_values(names);
    add_gaps("tests_without_assertion", "new tests assert nothing: " + name_list(names));
    for (const std::string& name : names) gaps_.details += "asserts nothing: " + name + "\n";
  }

  void read_mutants(const HunkSet& hunks) {
    MutantCount sum;
    std::vector<std::string> ignored;
    for (const MutationReport& found : checked_.work.mutation_reports) {
      if (const Result<MutantCount> count = count_mutants(found, hunks.files()); count.ok()) {
        sum.killed += count->killed;
        sum.survived.insert(sum.survived.end(), count->survived.begin(), count->survived.end());
      } else {
        ignored.push_back(found.name + ": " + count.error().message());
      }
    }
    if (!ignored.empty())
      remark("mutation_report_ignored", "a mutation report is ignored: " + name_list(ignored));
    if (ignored.size() == checked_.work.mutation_reports.size()) return;
    checked_.evidence.mutants = {
        .killed = sum.killed, .survived = std::ssize(sum.survived), .gaps = gap_values(sum.survived)};
    if (sum.survived.empty()) return;
    add_gaps("mutants_survived", "mutants of its changed lines survived: " + name_list(sum.survived));
    for (const std::string& mutant : sum.survived) gaps_.details += "survived: " + mutant + "\n";
  }

  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  const Workplace& place_;
  const bool strong_;
  const WorkChanges& changes_;
  JudgedWork& checked_;
  const std::chrono::milliseconds place_time_;
  const std::chrono::milliseconds check_time_;
  std::chrono::milliseconds budget_;
  std::string changed_tests_;  // their diff
  std::size_t unread_ = 0;     // files, each of which counts as an untried hunk
  Gaps gaps_;
};

}  // namespace

Gaps find_gaps(const Workplace& place, const orchestration::CheckRules& rules, const WorkChanges& changes,
               const Gaps& earlier, JudgedWork& judged) {
  if (is_skeleton_check(place.item().verify)) return {};  // its code gets its tests with the features
  // A build or a linter is not meant to notice hunks, and a scenario is too slow to be repeated.
  const bool is_test =
      judged.work.tests || judged.evidence.red_before || !changes.tests().added.empty() ||
      !changes.paths([](const WorkFile& file) { return file.role == FileRole::kTest; }).empty() ||
      !judged.work.mutation_reports.empty();
  if (!rules.strong && (!is_test || !rules.scenarios.empty())) return {};
  Result<Gaps> gaps = GapFinder(place, rules.strong, changes, judged).find(earlier);
  if (gaps.ok()) return std::move(*gaps);
  const std::string text = "its hunks could not be tried: " + gaps.error().message();
  place.log().note(text);
  if (rules.strong) judged.flags.push_back(flag_at("hunks_untried", text));
  return {};
}

}  // namespace ez::agents::checks
