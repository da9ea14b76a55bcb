#include "protocol/author_report.h"

#include <algorithm>

#include "base/display_text.h"

namespace ez::protocol {
namespace {

constexpr std::string_view kAuthorStages[] = {"preparing",       "writing", "fixing_tests", "fixing_flags",
                                              "fixing_findings", "testing", "reviewing"};
constexpr std::size_t kToolUseCharacters = 120;
constexpr std::size_t kMaxToolUseBytes = 1'000;

std::string read_draft_commit(Fields& fields, std::string_view key) {
  std::string id = fields.line(key, 64);
  if (id.find_first_not_of("0123456789abcdef") != std::string::npos) fields.fail(key, "must be a commit");
  return id;
}

}  // namespace

Value author_report_value(const AuthorReport& report) {
  return Value::Map{{"stage", kAuthorStages[static_cast<int>(report.stage)]},
                    {"listens", report.listens},
                    {"heard", report.heard},
                    {"verb", clipped(printable(report.tool.verb), kToolUseCharacters)},
                    {"subject", clipped(printable(report.tool.subject), kToolUseCharacters)},
                    {"base", report.draft.base},
                    {"head", report.draft.head},
                    {"files", report.draft.files},
                    {"added", report.draft.added},
                    {"removed", report.draft.removed},
                    {"probes", report.probes},
                    {"early_asked", report.early_asked},
                    {"early_answered", report.early_answered}};
}

AuthorReport read_author_report(Fields& fields) {
  const auto count = [&](std::string_view key) { return fields.number(key, 0, 0, INT32_MAX); };
  const std::string name = fields.need_line("stage", 64);
  const auto stage = std::ranges::find(kAuthorStages, std::string_view(name));
  AuthorReport report;
  // A newer worker may know more stages.
  report.stage = stage == std::end(kAuthorStages) ? AuthorStage::kWriting
                                                  : static_cast<AuthorStage>(stage - kAuthorStages);
  report.listens = fields.flag("listens", true);
  report.heard = count("heard");
  report.tool = {fields.line("verb", kMaxToolUseBytes), fields.line("subject", kMaxToolUseBytes)};
  report.draft = {read_draft_commit(fields, "base"), read_draft_commit(fields, "head"), count("files"),
                  count("added"), count("removed")};
  if (!report.draft.head.empty() && report.draft.base.empty()) fields.fail("base", "is required with `head`");
  report.probes = count("probes");
  report.early_asked = count("early_asked");
  report.early_answered = count("early_answered");
  return report;
}

}  // namespace ez::protocol
