#include "cli/text.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/formatted.h"
#include "base/rfc3339.h"
#include "base/split.h"

namespace ez::cli {

std::string duration_text(std::int64_t ms) {
  ms = std::max<std::int64_t>(ms, 0);
  const std::int64_t seconds = ms / 1000;
  if (ms < 1000) return formatted("{}ms", ms);
  if (seconds < 10) return formatted("{}.{}s", seconds, ms % 1000 / 100);
  if (seconds < 60) return formatted("{}s", seconds);
  if (seconds < 3600) return formatted("{}m{:02}s", seconds / 60, seconds % 60);
  if (seconds < 86400) return formatted("{}h{:02}m", seconds / 3600, seconds / 60 % 60);
  return formatted("{}d{:02}h", seconds / 86400, seconds / 3600 % 24);
}

std::int64_t parse_time(std::string_view text) { return parse_rfc3339(text).value_or(0); }

std::string clock_text(std::int64_t unix_ms) {
  const std::int64_t seconds = unix_ms / 1000 % 86400;
  return formatted("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
}

std::string_view take_columns(std::string_view& text, std::size_t width, bool between_words) {
  std::size_t end = first_columns(text, width).size();
  const std::size_t blank = text.substr(0, end).rfind(' ');
  if (between_words && end < text.size() && blank != text.npos && blank > end / 2) end = blank + 1;
  return std::exchange(text, text.substr(end)).substr(0, end);
}

void add_key_hints(std::vector<std::string>& rows, const std::vector<std::string>& hints, std::size_t width) {
  for (const std::string& hint : hints) {
    if (&hint == hints.data() || rows.back().size() + 2 + hint.size() > width) {
      rows.push_back(fitted(hint, width));
    } else {
      rows.back() += "  " + hint;
    }
  }
}

std::string indented_lines(std::string_view text, const std::string& indent, std::size_t most) {
  std::string out;
  for (std::string_view line : split_ended<std::string_view>(strip(text), '\n')) {
    if (most-- == 0) return out + indent + "…\n";
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (!line.empty()) out += indent;
    for (; line.starts_with('\t'); line.remove_prefix(1)) out += "    ";
    out += printable(line) + "\n";
  }
  return out;
}

std::string word_wrapped(std::string_view text, std::size_t width) {
  std::string out;
  bool fenced = false;
  for (const std::string_view line : split_between<std::string_view>(text, '\n')) {
    if (strip(line).starts_with("```")) fenced = !fenced;
    const bool is_prose = !fenced && !line.starts_with("    ") && !strip(line).starts_with("ez do ");
    std::size_t used = 0;
    for (const std::string_view word : split_between<std::string_view>(line, ' ')) {
      const std::size_t size = word.starts_with('\x1b') ? 1 : columns_of(word);  // a coloured mark
      if (is_prose && used > 2 && used + size > width) {
        out.back() = '\n';
        out += "  ";
        used = 2;
      }
      out.append(word).push_back(' ');
      used += size + 1;
    }
    out.back() = '\n';
  }
  out.pop_back();
  return out;
}

std::string table_text(const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], columns_of(row[i]));
  }
  std::string out;
  for (const auto& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) line += padded(row[i], widths[i]) + "  ";
    while (!line.empty() && line.back() == ' ') line.pop_back();
    out += line + "\n";
  }
  return out;
}

}  // namespace ez::cli
