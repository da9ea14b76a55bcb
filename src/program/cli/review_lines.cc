#include "cli/review_lines.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "base/split.h"

namespace ez::cli {
namespace {

// Of "@@ -3,7 +3,6 @@".
std::int64_t hunk_start(std::string_view head, char side) {
  take_until(head, side);
  std::int32_t start = 0;
  std::from_chars(head.data(), head.data() + head.size(), start);
  return start;
}

bool line_names_test(std::string_view text, std::string_view test) {
  if (const std::size_t last = test.rfind("::"); last != test.npos) test.remove_prefix(last + 2);
  const auto in_word = [&](std::size_t at) {
    return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
  };
  const std::size_t found = text.find(test);
  return !test.empty() && found != text.npos && !in_word(found + test.size()) &&
         (found == 0 || !in_word(found - 1));
}

bool is_changed_line(const PatchLine& line) { return line.sign == '+' || line.sign == '-'; }

}  // namespace

std::vector<PatchLine> patch_lines(std::string_view patch) {
  std::vector<PatchLine> lines;
  std::int64_t line = 0, old_line = 0;
  for (const std::string_view text : split_ended<std::string_view>(patch, '\n')) {
    const char sign = text.empty() ? ' ' : text[0];
    if (sign == '@') {
      old_line = hunk_start(text, '-');
      line = hunk_start(text, '+');
    }
    lines.push_back({sign, line, old_line, std::string(text)});
    if (sign == ' ' || sign == '+') ++line;
    if (sign == ' ' || sign == '-') ++old_line;
  }
  return lines;
}

std::vector<std::size_t> lines_of_finding(const std::vector<PatchLine>& lines,
                                          const verdict::Finding& finding,
                                          const verdict::Location& location) {
  std::vector<std::size_t> found;
  const auto try_with = [&](const auto& fits) {
    if (!found.empty()) return;
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (fits(lines[i])) found.push_back(i);
    }
  };
  // A deleted test has no line in the work: it is the change that begins with its name.
  if (location.line == 0 || finding.kind == "tests_removed") {
    char within = 0;
    try_with([&](const PatchLine& one) {
      const auto is_named = [&](const std::string& test) { return line_names_test(one.text, test); };
      if (one.sign != within)
        within = is_changed_line(one) && std::ranges::any_of(finding.tests, is_named) ? one.sign : '\0';
      return within != 0;
    });
  }
  try_with([&](const PatchLine& one) {
    return is_changed_line(one) &&
           (location.line == 0 ||
            (one.line >= location.line && one.line - (one.sign == '-' ? 1 : 0) <= location.end_line));
  });
  try_with([&](const PatchLine& one) {
    return one.sign == ' ' && one.line >= location.line && one.line <= location.end_line;
  });
  return found;
}

}  // namespace ez::cli
