#include "teamwork/markdown.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/closing_keywords.h"
#include "base/split.h"
#include "base/utf8.h"

namespace ez::teamwork {
namespace {

// Puts a zero-width space between the two groups of each match; twice, since matches may overlap.
void break_matches(std::string& text, const RE2& pattern) {
  for (int pass = 0; pass < 2; ++pass) RE2::GlobalReplace(&text, pattern, "\\1\u200B\\2");
}

// Code spans get no exception: forges disagree on where they end.
std::string inert_line(std::string line) {
  static const RE2 kActive[] = {
      RE2(R"((<)([A-Za-z/!?]))"),                    // HTML, and the marks of ez
      RE2(R"((&)(#?\w+;))"),                         // an entity could spell any of the others
      RE2(R"((^|[(:<\s])(%\d\d))"),                  // as could an escape at the start of a link's target
      RE2(R"((!)(\[))"),                             // an image
      RE2(R"(([#!]|\b(?i:g[hl])\\?-)([*_~`]*\d))"),  // a reference
      RE2(R"((``|~~)([`~]))"),                       // a fence inside a list or a quote
      RE2(R"(^(\s*)(/|>>>|\$\$|\\\[|\+\+\+|;;;|::include))"),  // a quick action, or a forge's own block
  };
  static const RE2 heading(R"(^ {0,3}#{1,3}\s)");
  for (const RE2& pattern : kActive) break_matches(line, pattern);
  RE2::Replace(&line, heading, "#### ");  // below the headings of ez
  return without_mentions(std::move(line));
}

std::string without_marks(std::string text) {
  for (auto at = text.find(kMarkStart); at != text.npos; at = text.find(kMarkStart, at)) text[at] = '?';
  return text;
}

// Indented by one blank, which is not shown: that is too little for a list, and no line begins with a slash.
std::string fenced_code(const std::string& language, const std::string& indented) {
  std::string fence = "```";
  while (indented.find(fence) != indented.npos) fence += '`';
  return " " + fence + (language == "suggestion" ? "" : language) + "\n" + without_marks(indented) + " " +
         fence + "\n";
}

}  // namespace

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
  for (const char c : without_closing_keywords(text_start(strip(text, "\r\n"), SIZE_MAX)))
    out += c == '\n' ? "\n    " : std::string(1, c);
  return without_marks(std::move(out)) + "\n\n";
}

std::string code_span(std::string_view text) {
  std::string line = without_closing_keywords(single_line(text, 200));
  std::ranges::replace_if(
      line, [](char c) { return c == '`' || c == '|' || c == '<'; }, '?');
  return line.empty() ? "" : "`" + line + "`";
}

std::string without_mentions(std::string text) {
  static const RE2 mention(R"(((?:^|[^A-Za-z0-9])@)([^\s\x{200B}]))");
  break_matches(text, mention);
  return text;
}

std::string inert_markdown(std::string_view text, std::size_t bytes) {
  static const RE2 opening(R"(( *)(```+|~~~+) *([\w+-]*)[^`]*)");
  const std::vector<std::string> lines =
      split_ended(without_closing_keywords(text_start(strip(text), bytes)), '\n');
  std::string out;
  for (auto line = lines.begin(); line != lines.end();) {
    std::string indent, fence, language, code;
    if (!RE2::FullMatch(*line, opening, &indent, &fence, &language)) {
      out += inert_line(*line++) + "\n";
      continue;
    }
    const auto closing = std::find_if(++line, lines.end(), [&](const std::string& each) {
      return strip(each).starts_with(fence) && strip(each, " \t`~").empty();
    });
    for (; line != closing; ++line)
      code += " " + line->substr(line->starts_with(indent) ? indent.size() : 0) + "\n";
    if (line != lines.end()) ++line;
    out += fenced_code(language, code);
  }
  return out.empty() ? out : out + "\n";
}

std::string with_mark(const std::string& text, const std::string& key) {
  return std::string(strip(text, "\n")) + "\n\n" + std::string(kMarkStart) + key +
         std::string(forge::kMarkEnd);
}

bool has_mark(const std::vector<forge::Comment>& comments, const std::string& account,
              const std::string& key) {
  const std::string mark = with_mark("", key).substr(1);
  return std::ranges::any_of(comments, [&](const forge::Comment& comment) {
    return comment.author.login == account && strip(comment.text).ends_with(mark);
  });
}

}  // namespace ez::teamwork
