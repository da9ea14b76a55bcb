// result: the evidence of a run, and its diff in pages.
#include "base/display_text.h"
#include "base/field_rules.h"
#include "base/json.h"
#include "base/shortened.h"
#include "base/untrusted.h"
#include "base/value_members.h"
#include "http/url.h"
#include "mcp/run_report.h"
#include "mcp/tools.h"

namespace ez::mcp {
namespace {

// Codex cuts an answer at 10,000 bytes of JSON. The rest is for the last frame and the next step.
constexpr std::size_t kAnswerBytes = 9'000;
constexpr std::size_t kMinPageBytes = 600;
constexpr std::size_t kLargeFileBytes = 12'000;
constexpr std::size_t kMaxNamesBytes = 1'200;
constexpr std::size_t kMaxListedFiles = 40;

std::string line_counts(const Value& change) {
  return "+" + std::to_string(change.int_or("added", 0)) + " -" + std::to_string(change.int_or("removed", 0));
}

std::string file_heading(const Value& file) {
  const std::string before = printable(file.string_or("old_path", ""));
  return printable(file.string_or("status", "")) + " " + (before.empty() ? "" : before + " -> ") +
         printable(file.string_or("path", "")) + " " + line_counts(file) + "\n";
}

// Among others, one large file must not push the rest off the page.
std::string file_diff(const Value& file, bool alone) {
  const std::string heading = "=== " + file_heading(file);
  if (file.bool_or("binary", false)) return heading + "(binary)\n";
  const Value& patch = member_at(file, "patch");
  if (!patch.is_string() || (!alone && patch.as_string().size() > kLargeFileBytes))
    return heading + (alone ? "(too large to show)\n" : "(large: shown only when path names it)\n");
  return heading + patch.as_string() + (patch.as_string().ends_with('\n') ? "" : "\n");
}

Result<std::string> diff_text(Backend& backend, const std::string& target, const Value::List& files,
                              const std::string& path) {
  std::string diff;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const std::string_view name = files[i].string_or("path", "");
    if (name == path && member_at(files[i], "patch").is_null()) {
      EZ_ASSIGN(const Value one, backend.get(target + (target.ends_with("/changes") ? "?" : "&") +
                                             "file=" + std::to_string(i)));
      for (const Value& file : list_at(one, "files")) diff += file_diff(file, true);
    } else if (path.empty() || name == path || name.starts_with(path.ends_with('/') ? path : path + "/")) {
      diff += file_diff(files[i], name == path);
    }
  }
  if (diff.empty() && !path.empty())
    return Error(Code::RequestInvalid, "path: no listed change is at " + path);
  return diff;
}

// What fits after `before`. It ends with a whole line where it can.
std::string_view first_page(std::string_view diff, const std::string& before) {
  const std::size_t room =
      kAnswerBytes - std::min(to_json(Value(before)).size(), kAnswerBytes - kMinPageBytes);
  std::string_view page = utf8_prefix(diff, room);
  while (to_json(Value(page)).size() > room) page = utf8_prefix(page, page.size() * 9 / 10);
  const std::size_t end = page.rfind('\n');
  return end == std::string_view::npos || end < page.size() / 2 ? page : page.substr(0, end + 1);
}

std::string changes_overview(const Value& changes, bool with_names, const std::string& source) {
  const Value::List& files = list_at(changes, "files");
  const std::int64_t more = changes.int_or("more_files", 0);
  std::string names;
  for (std::size_t i = 0; with_names && i < std::min(files.size(), kMaxListedFiles); ++i)
    names += file_heading(files[i]);
  if (with_names && files.size() > kMaxListedFiles) names += "…";
  return std::to_string(std::ssize(files) + more) + " file(s) changed, " + line_counts(changes) +
         (more == 0 ? "" : "; only git shows the last " + std::to_string(more)) + ".\n" +
         as_data(shortened(names, kMaxNamesBytes), source);
}

}  // namespace

Result<std::string> result_tool(const ToolCall& call) {
  Backend& backend = *call.exchange.backend;
  const std::string run = read_run(call.arguments);
  const std::string task = call.arguments.line("task", kMaxNameBytes);
  const std::string path = call.arguments.line("path", kMaxPathBytes);
  const auto offset = static_cast<std::size_t>(call.arguments.integer("offset", 0, INT32_MAX).value_or(0));
  EZ_TRY(call.arguments.done());
  EZ_ASSIGN(Report report, report_run(call.exchange, run, Detail::kEvidence, task));
  if (!report.has_work) return report.text();
  const std::string target =
      run_path(run, "/changes") + (task.empty() ? "" : "?task=" + http::percent_encode(task));
  EZ_ASSIGN(const Value changes, backend.get(target));
  EZ_ASSIGN(const std::string diff, diff_text(backend, target, list_at(changes, "files"), path));
  if (offset > diff.size())
    return Error(Code::RequestInvalid, "offset: the diff ends at " + std::to_string(diff.size()));
  const std::string source = "the diff of run " + run;
  if (offset == 0 && path.empty()) {
    report.body += changes_overview(changes, first_page(diff, report.body).size() < diff.size(), source);
  } else {
    report.body.resize(report.body.find('\n') + 1);
  }
  const std::string_view page = first_page(std::string_view(diff).substr(offset), report.body);
  const std::size_t end = offset + page.size();
  if (!page.empty()) report.body += mark_untrusted(page, source) + "\n";
  if (end < diff.size())
    report.next = "For more of the diff (" + size_text(diff.size() - end) +
                  "), repeat this call with offset " + std::to_string(end) + ". " + report.next;
  return report.text();
}

}  // namespace ez::mcp
