#include "verdict/verdict.h"

#include <algorithm>
#include <span>

#include "base/value_fields.h"
#include "base/value_members.h"
#include "verdict/labels.h"

namespace ez::verdict {
namespace {

// In the order of their enumerations.
using Names = std::span<const std::string_view>;
constexpr std::string_view kOutcomes[] = {"pending",     "checked",      "partly_checked",
                                          "not_checked", "needs_review", "failed",
                                          "blocked",     "answered",     "unchanged"};
constexpr std::string_view kTitles[] = {"No verdict yet", "Checked",      "Partly checked",
                                        "Not checked",    "Needs review", "Failed",
                                        "Blocked",        "Answered",     "Nothing was changed"};
constexpr std::string_view kStepKinds[] = {"check", "requirements", "red_before", "format", "lint",
                                           "hooks", "types",        "build",      "review"};
constexpr std::string_view kResults[] = {"failed", "not_tried", "passed"};
constexpr std::string_view kResultLabels[] = {"failed", "not tried", "passed"};
constexpr std::string_view kSeverities[] = {"review", "warning", "note"};
constexpr std::string_view kOrigins[] = {"author", "agent", "repository"};

template <typename Enum>
std::string_view name_in(Names names, Enum value) {
  return names[static_cast<std::size_t>(value)];
}

template <typename Enum>
std::optional<Enum> named_in(Names names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? std::nullopt : std::optional(static_cast<Enum>(found - names.begin()));
}

Value text_or_null(const std::string& text) { return text.empty() ? Value() : Value(text); }
std::string text_in(const Value& map, std::string_view key) { return std::string(map.string_or(key, "")); }

Value step_value(const Step& step) {
  Value tests;
  if (step.tests) {
    tests = Value::Map{
        {"passed", step.tests->passed}, {"failed", step.tests->failed}, {"skipped", step.tests->skipped}};
  }
  Value out = Value::Map{{"kind", name_in(kStepKinds, step.kind)},
                         {"result", name_in(kResults, step.result)},
                         {"text", step.text},
                         {"command", text_or_null(step.command)},
                         {"reason", text_or_null(step.reason)},
                         {"commit", text_or_null(step.commit)},
                         {"tests", std::move(tests)},
                         {"tasks", Value::List(step.tasks.begin(), step.tasks.end())}};
  if (step.examples.held + step.examples.failed + step.examples.withdrawn > 0)
    out.set("examples", write_fields(step.examples));
  return out;
}

Value probe_value(const Probe& probe) {
  const auto ran = [](const ProbeRun& run) {
    return Value::Map{{"status", run.status}, {"output", run.output}};
  };
  return Value::Map{{"script", probe.script},
                    {"artifact", text_or_null(probe.artifact)},
                    {"before", ran(probe.before)},
                    {"after", ran(probe.after)},
                    {"dispute", text_or_null(probe.dispute)}};
}

std::optional<Probe> read_probe(const Value& value) {
  if (!value.is_map()) return std::nullopt;
  const auto ran = [&](std::string_view tree) {
    return ProbeRun{member_at(value, tree).int_or("status", -1), text_in(member_at(value, tree), "output")};
  };
  return Probe{text_in(value, "script"),  text_in(value, "artifact"), ran("before"), ran("after"),
               text_in(value, "dispute"), text_in(value, "sha256")};
}

Location location_of(const Value& value) {
  const std::int64_t line = std::max<std::int64_t>(value.int_or("line", 0), 0);
  return {text_in(value, "file"), line, std::max(line, value.int_or("end_line", 0))};
}

std::optional<TestCounts> test_counts_in(const Value& map) {
  const Value& tests = member_at(map, "tests");
  if (!tests.is_map() || tests.bool_or("partial", false)) return std::nullopt;
  return TestCounts{tests.int_or("passed", 0), tests.int_or("failed", 0), tests.int_or("skipped", 0)};
}

Step read_step(const Value& value) {
  return {step_kind_named(value.string_or("kind", "")),
          step_result_named(value.string_or("result", "")),
          text_in(value, "text"),
          text_in(value, "command"),
          text_in(value, "reason"),
          text_in(value, "commit"),
          test_counts_in(value),
          texts_at(value, "tasks"),
          read_fields<ExampleCounts>(member_at(value, "examples"))};
}

Value finding_value(const Finding& finding) {
  Value::List locations;
  for (const Location& location : finding.locations) {
    Value& one = locations.emplace_back(Value::Map{{"file", location.file}});
    if (location.line == 0) continue;
    one.set("line", location.line);
    one.set("end_line", std::max(location.line, location.end_line));
  }
  Value out = Value::Map{{"kind", finding.kind},
                         {"severity", name_in(kSeverities, finding.severity)},
                         {"task", text_or_null(finding.task)},
                         {"text", finding.text},
                         {"locations", std::move(locations)},
                         {"tests", Value::List(finding.tests.begin(), finding.tests.end())},
                         {"command", text_or_null(finding.command)},
                         {"probe", finding.probe ? probe_value(*finding.probe) : Value()},
                         {"label", finding.label},
                         {"subject", finding.subject}};
  if (!finding.key.empty()) out.set("key", finding.key);
  return out;
}

}  // namespace

std::string Verdict::headline() const {
  return std::string(title_of(outcome)) + (summary.empty() ? "" : ": " + summary);
}

std::vector<std::string> Verdict::lines() const {
  std::vector<std::string> out;
  out.reserve(steps.size() + findings.size() + 1);
  for (const Step& step : steps)
    out.push_back(std::string(name_in(kResultLabels, step.result)) + ": " + step.text);
  for (const Finding& finding : findings) {
    out.push_back(std::string(name_in(kSeverities, finding.severity)) + ": " +
                  (finding.task.empty() ? "" : finding.task + ": ") +
                  (finding.kind == "open_point" ? finding.label + ": " : "") + finding.text);
  }
  if (left_out > 0) out.push_back("and " + std::to_string(left_out) + " more, which the tasks have");
  return out;
}

std::string_view to_text(Outcome outcome) { return name_in(kOutcomes, outcome); }
std::string_view title_of(Outcome outcome) { return name_in(kTitles, outcome); }
std::optional<Origin> origin_named(std::string_view name) { return named_in<Origin>(kOrigins, name); }

std::string_view to_text(StepKind kind) { return name_in(kStepKinds, kind); }
std::string_view to_text(StepResult result) { return name_in(kResults, result); }
std::string_view to_text(Severity severity) { return name_in(kSeverities, severity); }
StepKind step_kind_named(std::string_view name) {
  return named_in<StepKind>(kStepKinds, name).value_or(StepKind::kCheck);
}
StepResult step_result_named(std::string_view name) {
  return named_in<StepResult>(kResults, name).value_or(StepResult::kNotTried);
}

Finding read_finding(const Value& value) {
  Finding finding{
      std::string(value.string_or("kind", "flagged")),
      named_in<Severity>(kSeverities, value.string_or("severity", "")).value_or(Severity::kWarning),
      text_in(value, "task"),
      text_in(value, "text"),
      {},
      texts_at(value, "tests"),
      text_in(value, "command"),
      read_probe(member_at(value, "probe")),
      text_in(value, "label"),
      text_in(value, "subject")};
  for (const Value& one : list_at(value, "locations")) finding.locations.push_back(location_of(one));
  finding.key = text_in(value, "key");
  // Evidence has lists only where there are several.
  if (finding.locations.empty() && !value.string_or("file", "").empty())
    finding.locations.push_back(location_of(value));
  if (finding.tests.empty() && !value.string_or("test", "").empty())
    finding.tests.push_back(text_in(value, "test"));
  if (finding.label.empty()) label_finding(finding);
  return finding;
}

Value to_value(const Verdict& verdict) {
  Value::List steps, findings;
  for (const Step& step : verdict.steps) steps.push_back(step_value(step));
  for (const Finding& finding : verdict.findings) findings.push_back(finding_value(finding));
  return Value::Map{{"outcome", to_text(verdict.outcome)},
                    {"headline", verdict.headline()},
                    {"summary", verdict.summary},
                    {"origin", verdict.origin ? Value(name_in(kOrigins, *verdict.origin)) : Value()},
                    {"steps", std::move(steps)},
                    {"findings", std::move(findings)},
                    {"left_out", verdict.left_out}};
}

std::optional<Verdict> verdict_in(const Value& view) {
  const Value& value = member_at(view, "verdict");
  if (!value.is_map()) return std::nullopt;
  Verdict verdict{named_in<Outcome>(kOutcomes, value.string_or("outcome", "")).value_or(Outcome::kNotChecked),
                  text_in(value, "summary"), origin_named(value.string_or("origin", ""))};
  for (const Value& step : list_at(value, "steps")) verdict.steps.push_back(read_step(step));
  for (const Value& finding : list_at(value, "findings")) verdict.findings.push_back(read_finding(finding));
  verdict.left_out = value.int_or("left_out", 0);
  return verdict;
}

}  // namespace ez::verdict
