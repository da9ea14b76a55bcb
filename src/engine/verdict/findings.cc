#include "verdict/findings.h"

#include <algorithm>

#include "base/value_members.h"

namespace ez::verdict {
namespace {

struct RemarkKind {
  std::string_view name;
  Severity severity;
  std::string_view tests = "";  // the list of `evidence.tests` that names them
};

constexpr RemarkKind kRemarkKinds[] = {{"old_failures", Severity::kWarning, "old_failures"},
                                       {"setup_failures", Severity::kWarning, "setup_failures"},
                                       {"tests_flaky", Severity::kWarning, "flaky"},
                                       {"tests_vanished", Severity::kWarning, "vanished"},
                                       {"tests_not_compared", Severity::kWarning},
                                       {"tests_removed", Severity::kWarning},
                                       {"tests_without_assertion", Severity::kWarning},
                                       {"hunks_untested", Severity::kWarning},
                                       {"mutants_survived", Severity::kWarning},
                                       {"check_flaky", Severity::kWarning},
                                       {"same_number", Severity::kWarning},
                                       {"no_tests", Severity::kWarning},
                                       {"service_absent", Severity::kWarning},
                                       {"step_silenced", Severity::kWarning},
                                       {"step_settings_changed", Severity::kNote},
                                       {"dependencies_added", Severity::kNote},
                                       {"dependencies_changed", Severity::kNote},
                                       {"check_changed", Severity::kNote},
                                       {"check_green_before", Severity::kNote},
                                       {"lines_not_covered", Severity::kNote},
                                       {"tests_not_parsed", Severity::kNote},
                                       {"tests_renamed", Severity::kNote},
                                       {"code_renamed", Severity::kNote},
                                       {"conflict_settled", Severity::kNote}};

const RemarkKind* remark_kind(std::string_view name) {
  const auto* found = std::ranges::find(kRemarkKinds, name, &RemarkKind::name);
  return found == std::end(kRemarkKinds) ? nullptr : found;
}

// Work that is not waiting has had its review. Earlier releases recorded only sentences.
void add_flags(const TaskFacts& task, std::vector<Finding>& out) {
  const Severity severity = task.progress == Progress::kFlagged ? Severity::kReview : Severity::kNote;
  const std::string prefix = task.progress == Progress::kMerged ? "accepted in review: " : "";
  const Value::List& typed = list_at(task.evidence, "findings");
  for (const Value& one : typed) {
    Finding finding{std::string(one.string_or("kind", "flagged")), severity, task.id,
                    prefix + std::string(one.string_or("text", ""))};
    if (!one.string_or("file", "").empty()) finding.locations.push_back(location_of(one));
    if (!one.string_or("test", "").empty()) finding.tests.emplace_back(one.string_or("test", ""));
    out.push_back(std::move(finding));
  }
  if (!typed.empty()) return;
  for (const std::string& text : texts_at(task.evidence, "doubts"))
    out.push_back({"flagged", severity, task.id, prefix + text});
}

void add_remarks(const TaskFacts& task, std::vector<Finding>& out) {
  for (Finding finding : task.remarks) {
    const RemarkKind* kind = remark_kind(finding.kind);
    // Without a check, what `true` did says nothing.
    if (kind == nullptr || (task.checks.empty() && finding.kind == "check_green_before")) continue;
    finding.task = task.id;
    finding.severity = kind->severity;
    finding.tests = kind->tests.empty() ? texts_at(task.evidence, kind->name)
                                        : texts_at(member_at(task.evidence, "tests"), kind->tests);
    if ((finding.kind == "old_failures" || finding.kind == "setup_failures") && !task.checks.empty())
      finding.command = task.checks[0].command;
    if (finding.kind == "hunks_untested") {
      for (const Value& one : list_at(member_at(task.evidence, "hunks"), "locations"))
        finding.locations.push_back(location_of(one));
    }
    out.push_back(std::move(finding));
  }
}

}  // namespace

bool covers_remark(std::string_view kind) { return remark_kind(kind) != nullptr; }

std::vector<Finding> findings_of(const TaskFacts& task) {
  std::vector<Finding> out;
  add_flags(task, out);
  add_remarks(task, out);
  // A remark on untested hunks has all counts.
  const Value& hunks = member_at(task.evidence, "hunks");
  if (hunks.int_or("untried", 0) > 0 && hunks.int_or("untested", 0) == 0) {
    out.push_back({"hunks_untried", Severity::kNote, task.id,
                   "whether a test notices each hunk was not tried for " +
                       std::to_string(hunks.int_or("untried", 0)) + " of " +
                       std::to_string(hunks.int_or("total", 0))});
  }
  return out;
}

}  // namespace ez::verdict
