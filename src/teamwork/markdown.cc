#include "teamwork/markdown.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/utf8.h"

namespace ez::teamwork {

std::string text_start(std::string_view text, std::size_t bytes) {
  std::string out;
  while (!text.empty() && out.size() < bytes) {
    if (text.starts_with("\x1b[")) {
      text.remove_prefix(std::min(text.find_first_not_of("0123456789;?", 2), text.size() - 1) + 1);
    } else if (const std::uint32_t point = take_code_point(text);
               point >= ' ' || point == '\n' || point == '\t') {
      append_utf8(out, point);
    }
  }
  return text.empty() ? out : out + "…";
}

std::string text_end(std::string_view text, std::size_t bytes) {
  const std::string all = text_start(text, SIZE_MAX);
  if (all.size() <= bytes) return all;
  std::size_t from = all.size() - bytes;
  while ((all[from] & 0xC0) == 0x80) ++from;
  return "…" + all.substr(from);
}

std::string single_line(std::string_view text, std::size_t bytes) {
  std::string line = text_start(strip(text), bytes);
  std::ranges::replace(line, '\n', ' ');
  return line;
}

std::string code_block(std::string_view text) {
  if (strip(text).empty()) return "";
  std::string out = "    ";
  for (const char c : text_start(strip(text, "\r\n"), SIZE_MAX))
    out += c == '\n' ? "\n    " : std::string(1, c);
  for (auto at = out.find(kMarkStart); at != out.npos; at = out.find(kMarkStart, at)) out[at] = '?';
  return out + "\n\n";
}

std::string code_span(std::string_view text) {
  std::string line = single_line(text, 200);
  std::ranges::replace_if(
      line, [](char c) { return c == '`' || c == '|' || c == '<'; }, '?');
  return line.empty() ? "" : "`" + line + "`";
}

std::string with_mark(const std::string& text, const std::string& key) {
  return std::string(strip(text, "\n")) + "\n\n" + std::string(kMarkStart) + key + " -->";
}

bool has_mark(const std::vector<forge::Comment>& comments, const std::string& account,
              const std::string& key) {
  const std::string mark = with_mark("", key).substr(1);
  return std::ranges::any_of(comments, [&](const forge::Comment& comment) {
    return comment.author.login == account && strip(comment.text).ends_with(mark);
  });
}

}  // namespace ez::teamwork
