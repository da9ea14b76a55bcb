#include "orchestration/goal/markdown_lines.h"

#include <algorithm>
#include <span>

#include "base/ascii.h"
#include "base/shortened.h"

namespace ez::orchestration::goals {
namespace {

using LineKind = MarkdownLine::Kind;

constexpr std::string_view kMarkdownBlanks[] = {" ", "\t", "\xC2\xA0", "\xE3\x80\x80"};

std::size_t run_of(std::string_view text, char c) { return std::min(text.find_first_not_of(c), text.size()); }

std::vector<MarkdownLine> split_at_any_line_end(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  std::vector<MarkdownLine> lines;
  while (!text.empty()) {
    MarkdownLine& line = lines.emplace_back();
    line.number = std::ssize(lines);
    line.text = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(line.text.size());
    line.end = text.substr(0, text.starts_with("\r\n") ? 2 : 1);
    text.remove_prefix(line.end.size());
    line.body = without_blanks(line.text);
    for (const char c : line.text.substr(0, static_cast<std::size_t>(line.body.data() - line.text.data()))) {
      if (c == '\t') line.indent += 4 - line.indent % 4;
      if (c == ' ' || c == '\xC2' || c == '\xE3') ++line.indent;
    }
  }
  return lines;
}

// Each function gets the lines from one on, and says how many of them it has taken.
class BlockScanner {
 public:
  std::size_t take(std::span<MarkdownLine> rest) {
    const std::string_view body = rest[0].body;
    if (body.starts_with("```") || body.starts_with("~~~")) return take_code(rest);
    if (body.starts_with("<!--")) return take_comment(rest);
    if (rest[0].number == 1 && body == "---") return take_front_matter(rest);
    return take_heading(rest);
  }

 private:
  static std::size_t hide(std::span<MarkdownLine> lines) {
    for (MarkdownLine& line : lines) line.kind = LineKind::kHidden;
    return lines.size();
  }

  std::size_t take_code(std::span<MarkdownLine> rest) {
    const char mark = rest[0].body[0];
    const std::size_t length = run_of(rest[0].body, mark);
    if (rest[0].body.find(mark, length) != std::string_view::npos) return 1;  // within the line
    std::size_t& unclosed = mark == '`' ? unclosed_backticks_ : unclosed_tildes_;
    const auto closes = [&](const MarkdownLine& line) {
      return line.body.size() >= length && run_of(line.body, mark) == line.body.size();
    };
    const auto last = length >= unclosed ? rest.end() : std::find_if(rest.begin() + 1, rest.end(), closes);
    if (last == rest.end()) {
      unclosed = std::min(unclosed, length);
      rest[0].kind = LineKind::kUnclosedFence;
      return 1;
    }
    std::for_each(rest.begin(), last, [](MarkdownLine& line) { line.kind = LineKind::kCode; });
    rest[0].kind = LineKind::kFence;
    rest[0].body = without_blanks(rest[0].body.substr(length));
    last->kind = LineKind::kClosingFence;
    return static_cast<std::size_t>(last - rest.begin()) + 1;
  }

  std::size_t take_comment(std::span<MarkdownLine> rest) {
    for (std::size_t i = 0; i < rest.size() && comments_close_; ++i) {
      if (rest[i].body.find("-->") != std::string_view::npos) return hide(rest.first(i + 1));
    }
    comments_close_ = false;
    return 1;
  }

  static std::size_t take_front_matter(std::span<MarkdownLine> rest) {
    for (std::size_t i = 1; i < rest.size(); ++i) {
      const std::string_view body = rest[i].body;
      if (body == "---") return hide(rest.first(i + 1));
      const bool is_member = body.find(':') < body.find(' ');
      if (!body.empty() && rest[i].indent == 0 && !is_member) break;
    }
    return 1;
  }

  static std::size_t take_heading(std::span<MarkdownLine> rest) {
    MarkdownLine& line = rest[0];
    if (line.body.empty() || line.indent > 3) return 1;
    const std::size_t level = run_of(line.body, '#');
    std::string_view title = without_blanks(line.body.substr(level));
    // "#12" is no heading, but "##Title" is meant as one.
    if (level > 1 || (level == 1 && title.size() + 1 < line.body.size())) {
      if (const std::size_t last = title.find_last_not_of('#'); last < title.size() && title[last] == ' ')
        title = without_blanks(title.substr(0, last));
      line.kind = LineKind::kHeading;
      line.level = level;
      line.body = title;
      return 1;
    }
    if (rest.size() < 2 || line.indent > 0 || without_list_marker(line.body) != line.body ||
        std::string_view(">|[*_-").find(line.body[0]) != std::string_view::npos)
      return 1;
    const std::string_view under = rest[1].body;
    if (under.size() < 2 || (!strip(under, "=").empty() && !strip(under, "-").empty())) return 1;
    line.kind = LineKind::kHeading;
    line.level = under[0] == '=' ? 1 : 2;
    return 1 + hide(rest.subspan(1, 1));
  }

  // What was looked for in vain once is not looked for again.
  std::size_t unclosed_backticks_ = SIZE_MAX;
  std::size_t unclosed_tildes_ = SIZE_MAX;
  bool comments_close_ = true;
};

}  // namespace

std::vector<MarkdownLine> markdown_lines(std::string_view text) {
  std::vector<MarkdownLine> lines = split_at_any_line_end(text);
  BlockScanner scanner;
  for (std::size_t at = 0; at < lines.size();) at += scanner.take(std::span(lines).subspan(at));
  return lines;
}

std::string plain_line(std::string_view text) {
  std::string line;
  for (const char c : shortened(text, text.size())) {
    if (c == '\xA0' && line.ends_with('\xC2')) {
      line.back() = ' ';
    } else {
      line += c;
    }
  }
  return line;
}

std::int64_t line_with_zero_byte(std::string_view text) {
  const std::size_t zero = text.find('\0');
  return zero == std::string_view::npos ? 0 : 1 + std::ranges::count(text.substr(0, zero), '\n');
}

std::string_view without_blanks(std::string_view text) {
  for (std::size_t before = SIZE_MAX; text.size() != before;) {
    before = text.size();
    for (const std::string_view blank : kMarkdownBlanks) {
      if (text.starts_with(blank)) text.remove_prefix(blank.size());
      if (text.ends_with(blank)) text.remove_suffix(blank.size());
    }
  }
  return text;
}

std::string_view without_list_marker(std::string_view body) {
  std::size_t length = body.find_first_not_of("0123456789");
  if (length == std::string_view::npos) return body;
  if (length > 0) {
    if (body[length] != '.' && body[length] != ')') return body;
    ++length;
  }
  for (const std::string_view bullet : {"-", "*", "+", "•", "–"}) {
    if (body.starts_with(bullet)) length = bullet.size();
  }
  const std::string_view rest = without_blanks(body.substr(length));
  return length > 0 && (rest.size() + length < body.size() || rest.starts_with('[')) ? rest : body;
}

}  // namespace ez::orchestration::goals
