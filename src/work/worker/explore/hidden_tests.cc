#include "worker/explore/hidden_tests.h"

#include <algorithm>
#include <set>

#include "base/read_integer.h"
#include "checks/compare/named_tests.h"
#include "checks/reading/test_outline.h"
#include "worker/goal/test_trials.h"

namespace ez::agents {
namespace {

// Numbers from 1. Without a test's first line, and without its last where other code follows on it.
std::set<std::ptrdiff_t> lines_of_tests(const std::string& path, std::string_view text,
                                        const std::vector<std::string>& requirements) {
  std::set<std::ptrdiff_t> lines;
  const checks::TestOutline outline = checks::outline_of(path, text, checks::TestHost::kTestFile, false);
  for (const checks::TestCase& test : outline.cases) {
    const auto is_named = [&](const std::string& id) { return checks::names_requirement(test.name, id); };
    if (test.kind != checks::TestKind::kCase || std::ranges::none_of(requirements, is_named)) continue;
    const std::size_t end = text.find_last_not_of("\r\n", test.span.end - 1) + 1;
    const std::size_t next = text.find_first_not_of("; \r", end);
    const bool ends_line = next == std::string_view::npos || text[next] == '\n';
    const auto last = std::ranges::count(text.substr(0, end), '\n') + (ends_line ? 1 : 0);
    for (auto line = std::ranges::count(text.substr(0, test.span.begin), '\n') + 2; line <= last; ++line)
      lines.insert(line);
  }
  return lines;
}

}  // namespace

std::string without_new_tests(std::string_view diff, const std::string& path, const std::string& before,
                              const std::string& after, std::vector<std::string> requirements) {
  constexpr std::string_view kMark = "+(hidden)\n";
  std::erase_if(requirements, [&](const std::string& id) { return declares_test_of(path, before, id); });
  const std::set<std::ptrdiff_t> hidden = lines_of_tests(path, after, requirements);
  std::string shown;
  for (std::ptrdiff_t number = 0; !diff.empty();) {
    const std::string_view line = diff.substr(0, std::min(diff.find('\n'), diff.size() - 1) + 1);
    diff.remove_prefix(line.size());
    if (line.starts_with("@@")) number = leading_integer<std::ptrdiff_t>(line.substr(line.find('+') + 1));
    if (line[0] != '+' || !hidden.contains(number)) {
      shown += line;
    } else if (!shown.ends_with(kMark)) {
      shown += kMark;
    }
    if (line[0] == '+' || line[0] == ' ') ++number;
  }
  return shown;
}

}  // namespace ez::agents
