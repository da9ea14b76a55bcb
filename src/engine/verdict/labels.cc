#include "verdict/labels.h"

#include <algorithm>

#include "base/display_text.h"
#include "verdict/review.h"

namespace ez::verdict {
namespace {

constexpr std::size_t kMaxSubjectCharacters = 100;

// Other kinds read well as they are.
constexpr std::pair<std::string_view, std::string_view> kLabels[] = {
    {"probe_regression", "regression"},
    {"probe_unmet", "request not met"},
    {"probe_fixed", "caught and fixed"},
    {"probe_unconfirmed", "not confirmed"},
    {"probe_refused", "not counted"},
    {"open_point", "left open"},
    {"behaviour_changed", "behaviour changed"},
    {"signature_changed", "public signature"},
    {"lines_not_covered", "no test runs it"},
    {"test_passes_before", "passes without it"},
    {"review_note", "opinion"},
    {"review_objection", "objection"},
    {"beyond_conflict", "other changes"},
    {"change_asked", "as requested"},
    {"test_failed", "failing test"},
    {"check_failed", "failing check"},
    {"step_failed", "failing step"},
    {"tests_removed", "deleted test"},
    {"tests_skipped", "skipped test"},
    {"tests_vanished", "test not run"},
    {"tests_still_fail", "still failing"},
    {"old_failures", "failed before"},
    {"tests_not_run", "new test not run"},
    {"tests_moved", "moved test"},
    {"tests_renamed", "renamed test"},
    {"tests_flaky", "flaky test"},
    {"tests_without_assertion", "no assertion"},
    {"expectation_changed", "changed assertion"},
    {"protected_changed", "changed check"},
    {"check_changed", "tests or settings"},
    {"check_flaky", "flaky check"},
    {"check_green_before", "passed before"},
    {"not_red_before", "no failing test"},
    {"hunks_untested", "untested"},
    {"untested_change", "untested"},
    {"hunks_untried", "not tried"},
    {"item_deleted", "deleted item"},
    {"item_silenced", "silenced item"},
    {"item_moved", "moved item"},
    {"item_hidden", "hidden items"},
    {"extras_lent", "not in the repository"},
    {"packages_unmatched", "other packages"},
    {"steps_not_tried", "not tried"},
    {"step_silenced", "silenced checker"},
    {"step_settings_changed", "tool settings"},
    {"dependencies_added", "new dependency"},
    {"dependencies_changed", "dependencies"}};

std::string label_of_kind(std::string kind) {
  for (const auto& [name, label] : kLabels) {
    if (name == kind) return std::string(label);
  }
  std::ranges::replace(kind, '_', ' ');
  return kind;
}

std::string after_last(const std::string& text, std::string_view separator) {
  const std::size_t at = text.rfind(separator, text.find('['));
  return at == std::string::npos ? text : text.substr(at + separator.size());
}

std::string subject_of(const Finding& finding) {
  const auto others = [](std::size_t all) {
    return all > 1 ? " and " + std::to_string(all - 1) + " more" : "";
  };
  if (!finding.tests.empty()) return after_last(finding.tests[0], "::") + others(finding.tests.size());
  if (finding.locations.empty() || finding.kind.starts_with("dependencies_") ||
      finding.kind == "signature_changed")
    return text_after_label(finding);
  const Location& first = finding.locations[0];
  const std::string place =
      after_last(first.file, "/") + (first.line > 0 ? ":" + std::to_string(first.line) : "");
  return place +
         (quotes_reviewer(finding) ? " " + text_after_label(finding) : others(finding.locations.size()));
}

}  // namespace

std::string text_after_label(const Finding& finding) {
  constexpr std::string_view kFixed = "fixed, ";
  const std::string& text = finding.text;
  const std::size_t end = text.find(": ");
  if (finding.kind != "probe_fixed" || !text.starts_with("fixed") || end == text.npos) return text;
  return text.substr(end + 2) +
         (text.starts_with(kFixed) ? " (" + text.substr(kFixed.size(), end - kFixed.size()) + ")" : "");
}

void label_finding(Finding& finding) {
  finding.label = label_of_kind(finding.kind);
  if (finding.kind == "probe_refused" && finding.severity == Severity::kWarning)
    finding.label = "example fails";
  finding.subject = clipped(printable(subject_of(finding)), kMaxSubjectCharacters);
}

}  // namespace ez::verdict
