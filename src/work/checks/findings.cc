#include "checks/findings.h"

#include <algorithm>

#include "base/json.h"
#include "base/shortened.h"
#include "checks/reading/test_outline.h"

namespace ez::agents::checks {

Finding at_test(Finding finding, const std::string& title, const Git& git, const std::string& commit) {
  const std::size_t separator = title.find("::");
  finding.file = title.substr(0, separator);
  if (separator == std::string::npos) return finding;
  finding.test = title;
  const Result<ProcessOutcome> read = [&] {
    GitCall call;
    call.arguments = {"cat-file", "blob", commit + ":" + finding.file};
    return git.run(call);
  }();
  if (!read.ok() || !read->succeeded()) return finding;
  const std::string_view text = read->out;
  const auto line_at = [&](std::size_t at) { return 1 + std::ranges::count(text.substr(0, at), '\n'); };
  const TestOutline outline = outline_of(finding.file, text, TestHost::kTestFile, false);
  const std::string name = title.substr(separator + 2);
  if (std::ranges::count(outline.cases, name, &TestCase::name) != 1) return finding;
  const TextSpan span = std::ranges::find(outline.cases, name, &TestCase::name)->span;
  finding.line = line_at(span.begin);
  finding.end_line = line_at(text.substr(0, span.end).find_last_not_of(" \t\r\n"));
  return finding;
}

std::vector<std::string> finding_texts(const std::vector<Finding>& findings) {
  std::vector<std::string> texts;
  std::ranges::transform(findings, std::back_inserter(texts), &Finding::text);
  return texts;
}

Value finding_values(const std::vector<Finding>& findings, std::size_t room) {
  constexpr std::size_t kMaxText = 400;
  Value::List values;
  for (const Finding& finding : findings) {
    Value value(Value::Map{{"kind", finding.kind}, {"text", shortened(finding.text, kMaxText)}});
    if (!finding.file.empty()) value.set("file", shortened(finding.file, kMaxText));
    if (finding.line > 0) value.set("line", finding.line);
    if (finding.end_line > 0) value.set("end_line", finding.end_line);
    if (!finding.test.empty()) value.set("test", shortened(finding.test, kMaxText));
    const std::size_t bytes = to_json(value).size() + 1;
    if (bytes > room) break;
    room -= bytes;
    values.push_back(std::move(value));
  }
  return values;
}

}  // namespace ez::agents::checks
