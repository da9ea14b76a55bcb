#include "cli/review_report.h"

#include <array>

#include "base/json.h"
#include "base/output_file.h"
#include "base/sha256.h"
#include "cli/review_places.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

// So that no text ends its command, or begins another.
std::string command_text(std::string_view text, bool is_property) {
  std::string out;
  for (const char c : text) {
    out += c == '%'                  ? "%25"
           : c == '\n'               ? "%0A"
           : c == '\r'               ? "%0D"
           : c == ':' && is_property ? "%3A"
           : c == ',' && is_property ? "%2C"
                                     : std::string(1, c);
  }
  return out;
}

std::string_view word_for_severity(const verdict::Finding& finding, std::array<std::string_view, 3> words) {
  return words.at(static_cast<std::size_t>(finding.severity));
}

}  // namespace

std::string github_annotations(const ReviewContent& review) {
  std::string out;
  for (const verdict::Finding& finding : review.findings) {
    const std::string level(word_for_severity(finding, {"error", "warning", "notice"}));
    const std::string start = "::" + level + " title=" + command_text("ez: " + finding.label, true);
    std::string text = finding.text;
    if (finding.probe) text += "\n\n" + finding.probe->after.output;
    const std::string end = "::" + command_text(text, false) + "\n";
    const std::vector<verdict::Location> places = shown_places(review, finding);
    if (places.empty() && finding.severity != verdict::Severity::kNote) out.append(start).append(end);
    for (const verdict::Location& place : places) {
      out.append(start).append(",file=").append(command_text(place.file, true));
      if (place.line > 0)
        out += ",line=" + std::to_string(place.line) + ",endLine=" + std::to_string(place.end_line);
      out += end;
    }
  }
  return out;
}

Value code_quality_report(const ReviewContent& review) {
  Value::List issues;
  for (const verdict::Finding& finding : review.findings) {
    std::size_t number = 0;
    for (const verdict::Location& place : shown_places(review, finding)) {
      const std::string identity =
          (finding.key.empty() ? finding.text : finding.key) + std::to_string(++number);
      const Value lines = Value::Map{{"begin", std::max<std::int64_t>(place.line, 1)}};
      issues.emplace_back(Value::Map{{"description", finding.label + ": " + printable(finding.text)},
                                     {"check_name", finding.kind},
                                     {"fingerprint", sha256_hex(identity)},
                                     {"severity", word_for_severity(finding, {"critical", "minor", "info"})},
                                     {"location", Value::Map{{"path", place.file}, {"lines", lines}}}});
    }
  }
  return issues;
}

Status write_review_report(const std::string& folder, const ReviewContent& review,
                           std::string_view markdown) {
  EZ_TRY(write_output_file(folder + "/summary.md", std::string(markdown)));
  EZ_TRY(write_output_file(folder + "/annotations.txt", github_annotations(review)));
  return write_output_file(folder + "/code-quality.json", to_json(code_quality_report(review)) + "\n");
}

}  // namespace ez::cli
