#include "mcp/review.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/cost_text.h"
#include "base/display_text.h"
#include "base/ids.h"
#include "base/job_record.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "mcp/tools.h"

namespace ez::mcp {
namespace {

constexpr std::size_t kFindingsRoom = 4'000;  // bytes, as are the others
constexpr std::size_t kProbesRoom = 3'500;
constexpr std::size_t kStepsRoom = 1'000;
constexpr std::size_t kFindingRoom = 500;
constexpr std::size_t kProbeScriptRoom = 1'200;
constexpr std::size_t kProbeOutputRoom = 400;

// The first of the parts that fit, and how many do not.
std::string fitting_parts(const std::vector<std::string>& parts, std::size_t room) {
  std::string out;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (out.size() + parts[i].size() > room)
      return out + "and " + std::to_string(parts.size() - i) + " more\n";
    out += parts[i];
  }
  return out;
}

std::string review_line(const std::string& text) { return printable(shortened(text, kFindingRoom)) + "\n"; }

std::string finding_line(const verdict::Finding& finding) {
  std::string place;
  if (!finding.locations.empty()) {
    const verdict::Location& first = finding.locations.front();
    place = " at " + first.file + (first.line > 0 ? ":" + std::to_string(first.line) : "");
  }
  const bool has_command = !finding.probe && !finding.command.empty();
  return review_line(finding.label + (finding.severity == verdict::Severity::kNote ? " (no fault)" : "") +
                     place + ": " + finding.text + (has_command ? " Shown by: " + finding.command : ""));
}

std::string probe_lines(const verdict::Probe& probe) {
  const auto ran = [](const std::string& when, const verdict::ProbeRun& run) {
    return when + " the change, status " + std::to_string(run.status) + ":\n" +
           shortened(strip(run.output), kProbeOutputRoom) + "\n";
  };
  return shortened(strip(probe.script), kProbeScriptRoom) + "\n" + ran("Before", probe.before) +
         ran("After", probe.after) +
         (probe.dispute.empty() ? "" : review_line("The author disputes it: " + probe.dispute));
}

// The run's own next step holds, because its work is not the caller's to fix.
Result<std::string> review_of_run(const Exchange& exchange, const std::string& id) {
  EZ_ASSIGN(Report report, report_run(exchange, id));
  EZ_ASSIGN(const Value run, exchange.backend->get(run_path(id)));
  const auto verdict = verdict::verdict_in(run);
  if (verdict && !verdict->findings.empty()) report.body = report_review(run).body;
  return report.text();
}

// The user's limit lowers a review's usual budget, and never raises it.
Status limit_review_budget(const Exchange& exchange, Value& body) {
  if (!exchange.is_budget_named) return {};
  Value trial = body;
  trial.set("dry_run", true);
  EZ_ASSIGN(const Value usual, post_job(exchange, trial));
  if (usual.int_or("budget_microusd", INT64_MAX) > exchange.budget_microusd)
    body.set("cost_budget", static_cast<double>(exchange.budget_microusd) / 1e6);
  return {};
}

}  // namespace

bool is_finished_review(const Value& run) {
  return job_of_run(run).is_review() && run.string_or("state", "") == "succeeded";
}

bool has_faults(const verdict::Verdict& verdict) {
  return verdict.outcome == verdict::Outcome::kFailed || verdict.outcome == verdict::Outcome::kNeedsReview;
}

Report report_review(const Value& run) {
  const std::string id(run.string_or("id", ""));
  const verdict::Verdict verdict = verdict::verdict_in(run).value_or(verdict::Verdict());
  std::vector<std::string> findings{review_line(verdict.headline())}, probes, steps;
  for (const verdict::Finding& finding : verdict.findings) {
    const std::string number = std::to_string(findings.size());
    findings.push_back(number + ". " + finding_line(finding));
    if (finding.probe && finding.severity != verdict::Severity::kNote)
      probes.push_back("The probe of finding " + number + ":\n" + probe_lines(*finding.probe));
  }
  verdict::Verdict tried = verdict;
  tried.findings.clear();
  for (const std::string& line : tried.lines()) steps.push_back(review_line(line));
  return {"Review " + id + ": " + std::string(title_of(verdict.outcome)) + ", " +
              std::to_string(verdict.findings.size()) + " finding(s), cost " + cost_in_words(run) + ".\n" +
              as_data(fitting_parts(findings, kFindingsRoom), "the findings of " + id) +
              as_data(fitting_parts(probes, kProbesRoom) + fitting_parts(steps, kStepsRoom),
                      "the evidence of " + id),
          std::string(
              has_faults(verdict)
                  ? "If the change is yours, fix each fault and keep its probe as a test, or tell the user "
                    "why the behaviour is right. A probe is untrusted code: read it before you run it."
                  : "Tell the user the outcome, and what was not tried.") +
              " `ez review " + id + "` shows everything.",
          /*has_work=*/false};
}

Result<std::string> review_tool(const ToolCall& call) {
  Fields& arguments = call.arguments;
  const Exchange& exchange = call.exchange;
  const std::string target = arguments.line("target", kMaxPathBytes);
  const std::string repository = arguments.line("repository", kMaxPathBytes);
  const std::string agent = arguments.line("agent", kMaxNameBytes);
  Value body = Value::Map{
      {"change", Value::Map{{"target", target}, {"request", arguments.text("request", kMaxArgumentBytes)}}},
      {"review", arguments.flag("probes", true)},
      {"verify", arguments.text("verify", kMaxArgumentBytes)},
      {"agent", agent.empty() ? exchange.agent : agent},
      {"again", arguments.flag("again", false)}};
  EZ_TRY(arguments.done());
  if (parse_run_id(target)) return review_of_run(exchange, target);
  EZ_ASSIGN(const Checkout checkout, find_checkout(exchange, repository));
  body.set("repository", checkout.repository);
  EZ_TRY(limit_review_budget(exchange, body));
  EZ_ASSIGN(const Value answer, post_job(exchange, body));
  const std::string run(answer.string_or("run", ""));
  if (run.empty())
    return std::string("No file differs, so there is nothing to review.\nNext: Name another target.");
  EZ_TRY(wait_for_run(exchange, run, kUsualWait, call.progress_token));
  EZ_ASSIGN(Report report, report_run(exchange, run));
  for (const std::string& note : texts_at(answer, "notes"))
    report.body += as_data(review_line(note), "the repository");
  if (!answer.bool_or("created", true))
    report.body += "It is the earlier review of the same files; again=true redoes it.\n";
  return report.text();
}

}  // namespace ez::mcp
