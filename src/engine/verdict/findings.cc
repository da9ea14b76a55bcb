#include "verdict/findings.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "base/name_list.h"
#include "base/split.h"
#include "verdict/labels.h"

namespace ez::verdict {
namespace {

struct RemarkKind {
  std::string_view name;
  Severity severity;
  std::vector<std::string> TestsEvidence::*tests = nullptr;  // the list that names them
};

constexpr RemarkKind kRemarkKinds[] = {{"old_failures", Severity::kWarning, &TestsEvidence::old_failures},
                                       {"setup_failures", Severity::kWarning, &TestsEvidence::setup_failures},
                                       {"tests_flaky", Severity::kWarning, &TestsEvidence::flaky},
                                       {"tests_vanished", Severity::kWarning, &TestsEvidence::vanished},
                                       {"tests_not_compared", Severity::kWarning},
                                       {"tests_removed", Severity::kWarning},
                                       {"tests_without_assertion", Severity::kWarning},
                                       {"hunks_untested", Severity::kWarning},
                                       {"mutants_survived", Severity::kWarning},
                                       {"check_flaky", Severity::kWarning},
                                       {"result_differs", Severity::kWarning},
                                       {"result_reused", Severity::kNote},
                                       {"review_stopped", Severity::kWarning},
                                       {"fix_stopped", Severity::kWarning},
                                       {"agent_hurried", Severity::kWarning},
                                       {"agent_stopped", Severity::kNote},
                                       {"items_unchanged", Severity::kWarning},
                                       {"conflict_resolved", Severity::kWarning},
                                       {"beyond_conflict", Severity::kWarning},
                                       {"same_number", Severity::kWarning},
                                       {"check_broken", Severity::kWarning},
                                       {"check_failed", Severity::kWarning},
                                       {"own_tests_changed", Severity::kNote},
                                       {"no_tests", Severity::kWarning},
                                       {"service_absent", Severity::kWarning},
                                       {"packages_unmatched", Severity::kWarning},
                                       {"extras_lent", Severity::kWarning},
                                       {"steps_not_tried", Severity::kNote},
                                       {"not_lent", Severity::kNote},
                                       {"leaks_not_searched", Severity::kNote},
                                       {"step_silenced", Severity::kWarning},
                                       {"step_settings_changed", Severity::kNote},
                                       {"dependencies_added", Severity::kNote},
                                       {"dependencies_changed", Severity::kNote},
                                       {"check_changed", Severity::kNote},
                                       {"check_green_before", Severity::kNote},
                                       {"lines_not_covered", Severity::kNote},
                                       {"tests_not_listed", Severity::kNote},
                                       {"tests_not_parsed", Severity::kNote},
                                       {"tests_renamed", Severity::kNote},
                                       {"code_renamed", Severity::kNote},
                                       {"change_accepted", Severity::kNote},
                                       {"dismissed", Severity::kNote},
                                       {"edit_left_out", Severity::kNote},
                                       {"conflict_settled", Severity::kNote}};

// A review tells these beside its check, since they are about ez and not about the change.
constexpr std::string_view kLimitRemarks[] = {"tests_not_listed",   "tests_not_compared", "tests_not_parsed",
                                              "leaks_not_searched", "not_lent",           "dismissed",
                                              "result_reused"};
// These concern only an agent's task.
constexpr std::string_view kTaskRemarks[] = {"check_green_before", "tests_renamed", "code_renamed"};

bool is_limit(const TaskFacts& task, const Finding& remark) {
  return task.only_reviews && std::ranges::count(kLimitRemarks, remark.kind) > 0;
}

const RemarkKind* remark_kind(std::string_view name) {
  const auto* found = std::ranges::find(kRemarkKinds, name, &RemarkKind::name);
  return found == std::end(kRemarkKinds) ? nullptr : found;
}

// A finding of the review that makes the work wait is among the flags too.
std::vector<Finding> flags_of(const Evidence& evidence) {
  std::vector<Finding> out = evidence.review ? evidence.review->findings : std::vector<Finding>();
  std::multiset<std::string> of_review;
  for (const Finding& finding : out) {
    if (finding.severity == Severity::kReview) of_review.insert(finding.kind);
  }
  for (const Finding& flag : evidence.flags) {
    if (of_review.extract(flag.kind).empty()) out.push_back(flag);
  }
  return out;
}

bool is_repeated(const Finding& remark, const std::vector<Finding>& earlier) {
  if (std::ranges::count(earlier, remark.text, &Finding::text) > 0) return true;
  if (remark.kind == "old_failures")
    return std::ranges::count(earlier, "tests_still_fail", &Finding::kind) > 0;
  const auto is_named = [&](const Location& place) {
    return std::ranges::any_of(earlier, [&](const Finding& one) {
      return (one.kind == "check_changed" || (one.severity == Severity::kReview && !one.probe)) &&
             std::ranges::count(one.locations, place.file, &Location::file) > 0;
    });
  };
  return (remark.kind == "check_changed" || remark.kind == "step_settings_changed") &&
         !remark.locations.empty() && std::ranges::all_of(remark.locations, is_named);
}

// Of a finding that has none itself.
std::vector<Location> places_of(const Finding& finding, const Evidence& evidence) {
  std::vector<Location> places;
  if (finding.kind == "hunks_untested" || finding.kind == "untested_change") {
    if (evidence.hunks) places = evidence.hunks->locations;
  } else if (finding.kind == "mutants_survived" || finding.kind == "lines_not_covered") {
    const std::vector<std::string> gaps = finding.kind == "mutants_survived"
                                              ? evidence.mutants.value_or(MutantsEvidence()).gaps
                                              : evidence.coverage.value_or(CoverageEvidence()).gaps;
    for (std::string_view gap : gaps) {  // "FILE:LINE", and maybe more
      Location place{std::string(take_until(gap, ':'))};
      std::from_chars(gap.data(), gap.data() + gap.size(), place.line);
      place.end_line = place.line;
      if (place.line > 0) places.push_back(std::move(place));
    }
  } else if (finding.kind == "tests_without_assertion" || finding.kind == "tests_not_run") {
    for (const std::string& test : finding.tests) places.push_back({test.substr(0, test.find("::"))});
  }
  return places;
}

// A remark names whole files. The first of them get their lines.
void narrow_to_lines(std::vector<Location>& files, const std::vector<Location>& lines) {
  std::erase_if(
      files, [&](const Location& one) { return std::ranges::count(lines, one.file, &Location::file) > 0; });
  files.insert(files.begin(), lines.begin(), lines.end());
}

void add_remarks(const TaskFacts& task, std::vector<Finding>& out) {
  for (Finding finding : task.remarks) {
    const RemarkKind* kind = remark_kind(finding.kind);
    // Without a check, what `true` did says nothing.
    if (kind == nullptr || (task.checks.empty() && finding.kind == "check_green_before")) continue;
    if (is_limit(task, finding) || (task.only_reviews && std::ranges::count(kTaskRemarks, finding.kind) > 0))
      continue;
    finding.severity = kind->severity;
    if (kind->tests != nullptr && task.evidence.tests) finding.tests = (*task.evidence.tests).*kind->tests;
    if (finding.kind == "tests_without_assertion") finding.tests = task.evidence.tests_without_assertion;
    if ((finding.kind == "old_failures" || finding.kind == "setup_failures") && !task.checks.empty())
      finding.command = task.checks[0].command;
    if (finding.kind == "step_silenced" && task.evidence.steps)
      narrow_to_lines(finding.locations, task.evidence.steps->silenced);
    if (!is_repeated(finding, out)) out.push_back(std::move(finding));
  }
}

}  // namespace

bool covers_remark(std::string_view kind) { return remark_kind(kind) != nullptr || kind == kBorrowedRemark; }

std::string limits_of(const TaskFacts& task) {
  std::string text;
  for (const Finding& remark : task.remarks) {
    if (is_limit(task, remark)) text += "; " + remark.text;
  }
  return text;
}

std::vector<Finding> findings_of(const TaskFacts& task) {
  std::vector<Finding> out = flags_of(task.evidence);
  out.insert(out.end(), task.evidence.facts.begin(), task.evidence.facts.end());
  if (const std::vector<std::string>& tests = task.evidence.tests_not_run; !tests.empty()) {
    out.push_back({.kind = "tests_not_run",
                   .severity = Severity::kWarning,
                   .text = "no test command runs the new " + name_list(tests),
                   .tests = tests});
  }
  add_remarks(task, out);
  // The test for a regression, which ez has asked for, must pass without the change.
  if (std::ranges::count(out, "probe_fixed", &Finding::kind) > 0)
    std::erase_if(out, [](const Finding& one) { return one.kind == "test_passes_before"; });
  // A remark on untested hunks has all counts.
  const HunksEvidence hunks = task.evidence.hunks.value_or(HunksEvidence());
  if (hunks.untried > 0 && hunks.untested == 0 &&
      std::ranges::count(out, "hunks_untried", &Finding::kind) == 0) {
    out.push_back({"hunks_untried", Severity::kNote, task.id,
                   "whether a test notices each hunk was not tried for " + std::to_string(hunks.untried) +
                       " of " + std::to_string(hunks.total)});
  }
  for (Finding& finding : out) {
    finding.task = task.id;
    if (finding.locations.empty()) finding.locations = places_of(finding, task.evidence);
    if ((finding.kind == "test_failed" || finding.kind == "check_failed") && !task.checks.empty())
      finding.command = task.checks[0].command;
    label_finding(finding);
    if (finding.kind == "hunks_untested" && !finding.locations.empty() && hunks.untried > 0) {
      finding.subject +=
          " (" + std::to_string(hunks.untried) + " of " + std::to_string(hunks.total) + " hunks not tried)";
    }
    if (finding.severity != Severity::kReview || task.progress == Progress::kFlagged || task.only_reviews)
      continue;
    // Work that is not waiting has had its review. A probe fails all the same.
    finding.severity = finding.probe ? Severity::kWarning : Severity::kNote;
    if (task.progress == Progress::kMerged) finding.text.insert(0, "accepted in review: ");
  }
  return out;
}

}  // namespace ez::verdict
