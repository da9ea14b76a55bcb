#include "worker/review/failures.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shortened.h"
#include "base/split.h"
#include "checks/compare/diagnostics.h"
#include "checks/compare/test_report.h"
#include "checks/plan/commit_files.h"
#include "checks/probes/review_parts.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"
#include "checks/trials/causes.h"
#include "checks/trials/edited_tests.h"
#include "git/workspace/changes.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxFailureFindings = 8;

// The lines of an output that name a line of a file, each place once.
std::vector<checks::Finding> places_in_output(const Git& git, const std::string& commit, const char* kind,
                                              const std::string& output) {
  static const RE2 kPlace(R"re(([^\s"'():]+)(?::|\(|", line )(\d{1,8}))re");
  const auto files = checks::paths_in_commit(git, commit);
  if (!files.ok()) return {};
  const checks::PrintedPaths paths(*files);
  std::vector<checks::Finding> found;
  for (const std::string& line : split_between(output, '\n')) {
    verdict::Location place;
    if (!RE2::PartialMatch(line, kPlace, &place.file, &place.line)) continue;
    place.file = paths.resolve(place.file, "");
    const auto is_same = [&](const auto& one) {
      return one.place().file == place.file && one.place().line == place.line;
    };
    if (!place.file.empty() && std::ranges::none_of(found, is_same))
      found.push_back(checks::flag_at(kind, std::string(strip(line)), place.file, place.line));
  }
  return found;
}

// Apart from tests and documents, it has one hunk.
bool is_one_edit(const Git& git, const checks::WorkChanges& changes) {
  const std::vector<std::string> files = changes.paths(checks::affects_behaviour);
  if (files.size() != 1) return false;
  const Result<Changes> all = read_changes(git, changes.base(), changes.work());
  return all.ok() && std::ranges::any_of(all->files, [&](const FileChange& file) {
           return file.path == files.front() && file.patch && !checks::contains(*file.patch, "\n@@ ");
         });
}

// A changed file comes first. Where the output names none, it is a changed file without a line.
checks::Finding at_likely_place(const Git& git, const checks::WorkChanges& changes, const char* kind,
                                const std::string& what, const std::string& output) {
  std::vector<std::string> changed = changes.paths([](const checks::WorkFile&) { return true; });
  std::vector<checks::Finding> places = places_in_output(git, changes.work(), kind, output);
  std::ranges::stable_partition(
      places, [&](const auto& one) { return std::ranges::count(changed, one.place().file) > 0; });
  std::ranges::stable_partition(changed,
                                [&](const std::string& path) { return checks::contains(output, path); });
  checks::Finding finding =
      places.empty() ? checks::flag_at(kind, "", changed.empty() ? "" : changed[0]) : places[0];
  std::string words = checks::last_words_of(output);
  if (words.starts_with(what + ":\n")) words.erase(0, what.size() + 2);
  finding.text = what + (strip(words).empty() ? "" : ":\n" + words);
  return finding;
}

}  // namespace

std::vector<checks::Finding> findings_of_check(const Workplace& place, const checks::WorkChanges& changes,
                                               const checks::JudgedWork& failed) {
  const checks::TestList& tests = failed.work.new_failures;
  const checks::Finding whole = at_likely_place(*place.workspace().git(), changes, "check_failed",
                                                failed.failure->message(), failed.details);
  const checks::EditedTests sources(place, changes);
  const bool has_one_cause = is_one_edit(*place.workspace().git(), changes);
  std::vector<checks::TestList> causes;
  for (const checks::TestResult& test : tests) {
    const auto same = std::ranges::find_if(causes, [&](const checks::TestList& cause) {
      return has_one_cause || (!test.message.empty() && cause.front().message == test.message);
    });
    const bool is_new = same == causes.end() && causes.size() < kMaxFailureFindings;
    (is_new ? causes.emplace_back() : same == causes.end() ? causes.back() : *same).push_back(test);
  }
  std::vector<checks::Finding> findings;
  for (const checks::TestList& cause : causes) {
    std::vector<checks::Finding> members(
        cause.size(), checks::flag_at("test_failed", "", whole.place().file, whole.place().line));
    const std::size_t placed = cause.size() > verdict::kMaxFindingPlaces ? 1 : cause.size();
    for (std::size_t i = 0; i < placed; ++i) members[i] = sources.at_unedited(members[i], cause[i]);
    const checks::TestResult& first = cause.front();
    const std::string others =
        cause.size() == 1 ? " fails" : " and " + std::to_string(cause.size() - 1) + " more fail";
    findings.push_back(checks::one_finding_of(
        members, first.id() + others + (first.message.empty() ? "" : ": ") + first.message));
  }
  if (findings.empty()) findings.push_back(whole);
  return findings;
}

std::vector<checks::Finding> findings_of_steps(const Git& git, const checks::WorkChanges& changes,
                                               const checks::StepReport& failed) {
  std::vector<checks::Finding> findings =
      places_in_output(git, changes.work(), "step_failed", failed.details);
  if (findings.size() < 2)
    return {at_likely_place(git, changes, "step_failed", failed.failure, failed.details)};
  findings.resize(std::min(findings.size(), kMaxFailureFindings));
  for (checks::Finding& finding : findings) finding.text.insert(0, failed.failure + ": ");
  return findings;
}

}  // namespace ez::agents
