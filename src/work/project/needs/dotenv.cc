#include "project/needs/dotenv.h"

#include <algorithm>
#include <optional>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/split.h"

namespace ez::project {
namespace {

// Removes the entry from the text, with the rest of its last line.
std::optional<DotenvEntry> take_dotenv_entry(std::string_view& text) {
  static const RE2 kStart(R"([ \t]*((?:export[ \t]+)?([\w.-]+)(?:[ \t]*=|:[ \t])))", RE2::Latin1);
  static const RE2 kQuoted(
      R"re([ \t]*("(?:\\"|[^"])*?"|'(?:\\'|[^'])*?'|`[^`]*`)[ \t\r]*(?:#.*)?(?:\n|\z))re", RE2::Latin1);
  static const RE2 kBare(R"((.*?)(?:[ \t]#.*)?(?:\n|\z))", RE2::Latin1);
  re2::StringPiece rest = re2_text(text);
  DotenvEntry entry;
  std::string value;
  if (!RE2::Consume(&rest, kStart, &entry.start, &entry.name)) return std::nullopt;
  if (RE2::Consume(&rest, kQuoted, &value)) {
    entry.quote = value.substr(0, 1);
    entry.value = value.substr(1, value.size() - 2);
  } else if (RE2::Consume(&rest, kBare, &value)) {
    entry.value = strip(value);
  }
  text = {rest.data(), rest.size()};
  return entry;
}

bool starts_with_other_line(std::string_view text) {
  const std::string_view line = strip(text.substr(0, text.find('\n')));
  return !line.empty() && line[0] != '#' && !take_dotenv_entry(text);
}

}  // namespace

DotenvFile parse_dotenv(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  DotenvFile out;
  for (std::size_t line = 1; !text.empty(); ++line) {
    std::optional<DotenvEntry> entry = take_dotenv_entry(text);
    if (!entry) {
      if (starts_with_other_line(text)) out.other_lines.push_back(line);
      take_until(text, '\n');
      continue;
    }
    // The last line of a key that was pasted without quotes looks like a name, followed by base64's padding.
    const bool follows_other = !out.other_lines.empty() && out.other_lines.back() == line - 1;
    if (entry->quote.empty() && strip(entry->value, "=").empty() &&
        (follows_other || !entry->value.empty() || starts_with_other_line(text))) {
      out.other_lines.push_back(line);
      continue;
    }
    line += static_cast<std::size_t>(std::ranges::count(entry->value, '\n'));
    out.entries.push_back(std::move(*entry));
  }
  return out;
}

}  // namespace ez::project
