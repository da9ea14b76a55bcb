#include "cli/sarif.h"

#include <algorithm>
#include <set>

#include "base/split.h"
#include "cli/review_places.h"
#include "cli/session.h"

namespace ez::cli {
namespace {

// Brackets would make a link, and braces a placeholder.
Value sarif_message(std::string_view text) {
  std::string plain;
  for (const char letter : text) {
    if (letter == '[' || letter == ']' || letter == '\\') plain += '\\';
    if (letter == '{' || letter == '}') plain += letter;
    plain += letter;
  }
  return Value::Map{{"text", plain}};
}

Value sarif_location(const verdict::Location& place) {
  std::vector<std::string> parts = split_between(place.file, '/');
  for (std::string& part : parts) part = encode(part);
  const std::int64_t line = std::max<std::int64_t>(place.line, 1);
  const Value physical = Value::Map{
      {"artifactLocation", Value::Map{{"uri", join_texts(parts, "/")}, {"uriBaseId", "%SRCROOT%"}}},
      {"region", Value::Map{{"startLine", line}, {"endLine", std::max(line, place.end_line)}}}};
  return Value::Map{{"physicalLocation", physical}};
}

Value sarif_entry(const verdict::Finding& finding) {
  std::string text = finding.text;
  if (const auto& probe = finding.probe) {
    text += "\n\nProbe:\n" + probe->script;
    for (const auto& [name, ran] : {std::pair("Before", &probe->before), {"After", &probe->after}})
      text += std::string("\n\n") + name + " (status " + std::to_string(ran->status) + "):\n" + ran->output;
  }
  const char* level = finding.severity == verdict::Severity::kReview    ? "error"
                      : finding.severity == verdict::Severity::kWarning ? "warning"
                                                                        : "note";
  return Value::Map{{"level", level}, {"message", sarif_message(text)}};
}

}  // namespace

Value sarif_log(const ReviewContent& review, const std::string& version, bool has_result) {
  Value::List rules, results, notifications;
  notifications.emplace_back(Value::Map{{"level", has_result ? "note" : "error"},
                                        {"message", sarif_message(review.verdict.headline())}});
  std::set<std::string> kinds;
  for (const verdict::Finding& finding : review.findings) {
    Value entry = sarif_entry(finding);
    const std::vector<verdict::Location> places = shown_places(review, finding);
    if (places.empty()) {
      notifications.push_back(std::move(entry));
      continue;
    }
    if (kinds.insert(finding.kind).second)
      rules.emplace_back(
          Value::Map{{"id", finding.kind}, {"shortDescription", sarif_message(finding.label)}});
    entry.set("ruleId", finding.kind);
    Value::List related;
    for (const verdict::Location& place : finding.locations) {
      const auto is_same = [&](const verdict::Location& one) {
        return one.file == place.file && one.line == place.line;
      };
      if (std::ranges::none_of(places, is_same)) related.push_back(sarif_location(place));
    }
    if (!related.empty()) entry.set("relatedLocations", std::move(related));
    // Readers show only the first location of a result.
    for (const verdict::Location& place : places) {
      entry.set("locations", Value::List{sarif_location(place)});
      results.push_back(entry);
    }
  }
  const Value driver = Value::Map{{"name", "ez"}, {"version", version}, {"rules", std::move(rules)}};
  const Value invocation = Value::Map{{"executionSuccessful", has_result},
                                      {"toolExecutionNotifications", std::move(notifications)}};
  const Value run = Value::Map{{"tool", Value::Map{{"driver", driver}}},
                               {"invocations", Value::List{invocation}},
                               {"results", std::move(results)}};
  return Value::Map{
      {"$schema",
       "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"},
      {"version", "2.1.0"},
      {"runs", Value::List{run}}};
}

}  // namespace ez::cli
