#include "cli/agents_md.h"

#include <algorithm>

#include "base/ascii.h"
#include "cli/saved_text.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::string_view kLessonsBegin = "<!-- ez knowledge: begin -->";
constexpr std::string_view kLessonsEnd = "<!-- ez knowledge: end -->";

// Of "- ", "* ", "+ ", "• ", "12. " or "12) "; 0: it is no item of a list.
std::size_t bullet_size(std::string_view line) {
  const std::string_view word = line.substr(0, line.find_first_of(" \t"));
  const bool numbered = word.size() > 1 && word.find_first_not_of("0123456789") == word.size() - 1 &&
                        (word.back() == '.' || word.back() == ')');
  const bool is_bullet = numbered || word == "-" || word == "*" || word == "+" || word == "•";
  return is_bullet && word.size() < line.size() ? word.size() + 1 : 0;
}

// Without its blanks; it may end with LF, CRLF or CR.
std::string_view take_markdown_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
  text.remove_prefix(line.size());
  if (text.starts_with('\r')) text.remove_prefix(1);
  if (text.starts_with('\n')) text.remove_prefix(1);
  return strip(line);
}

bool begins_with_underline(std::string_view text) {
  const std::string_view line = take_markdown_line(text);
  return line.size() > 1 && strip(line, "=-").empty();
}

// The settings between two lines "---" that editors put before their rules.
std::string_view without_front_matter(std::string_view text) {
  std::string_view rest = text;
  if (take_markdown_line(rest) != "---" || take_markdown_line(rest).find(':') == std::string_view::npos)
    return text;
  while (!rest.empty()) {
    if (take_markdown_line(rest) == "---") return rest;
  }
  return text;
}

// Only at the beginning of a line, where no lesson can stand.
std::size_t find_marker(std::string_view text, std::string_view marker) {
  return ("\n" + std::string(text)).find("\n" + std::string(marker));
}

}  // namespace

std::vector<std::string> lessons_in_markdown(std::string_view markdown) {
  std::vector<std::string> lessons;
  bool open = false, in_code = false, in_comment = false;
  std::string_view heading;  // that nothing has followed yet
  markdown = without_front_matter(markdown);
  while (!markdown.empty()) {
    const std::string_view line = take_markdown_line(markdown);
    if (!in_code && (in_comment || line.starts_with("<!--"))) {
      in_comment = line.find("-->") == std::string_view::npos;
    } else if (line.starts_with("```") || line.starts_with("~~~")) {
      in_code = !in_code;
      if (lessons.empty() || !heading.empty()) lessons.emplace_back(heading);
      heading = {};
      open = false;
    } else if (in_code) {
      if (!line.empty()) lessons.back() += " `" + std::string(line) + "`";
    } else if (line.starts_with('#') || line.find_first_not_of("-=*_|: ") == std::string_view::npos) {
      if (line.starts_with('#')) heading = strip(line, "# ");
      open = false;
    } else if (!open && bullet_size(line) == 0 && begins_with_underline(markdown)) {
      heading = line;
    } else {
      if (!open || bullet_size(line) > 0 || line.starts_with('|')) lessons.emplace_back();
      lessons.back() += " " + std::string(line.substr(bullet_size(line)));
      heading = {};
      open = true;
    }
  }
  for (std::string& lesson : lessons) {
    lesson = trimmed(printable(lesson));
    lesson.erase(
        std::unique(lesson.begin(), lesson.end(), [](char a, char b) { return a == ' ' && b == ' '; }),
        lesson.end());
  }
  std::erase(lessons, "");
  return lessons;
}

Result<std::string> with_lessons(std::string_view markdown, const std::vector<std::string>& lessons) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (markdown.find('\0') != std::string_view::npos) return Error(Code::InvalidArgument, "it is not UTF-8");
  const std::string mark(markdown.starts_with(kByteOrderMark) ? kByteOrderMark : "");
  markdown.remove_prefix(mark.size());
  const std::string newline = markdown.find("\r\n") == std::string_view::npos ? "\n" : "\r\n";
  const std::size_t begin = find_marker(markdown, kLessonsBegin);
  const std::size_t end = find_marker(markdown, kLessonsEnd);
  const bool has_section = begin != std::string_view::npos;
  if (end < begin || (has_section && end == std::string_view::npos))
    return Error(Code::InvalidArgument, "the two comments around its lessons do not match",
                 "Mend or remove them.");
  std::string out(markdown.substr(0, begin));
  if (!has_section && !out.empty()) out += out.ends_with('\n') ? newline : newline + newline;
  const std::string rest = has_section ? std::string(markdown.substr(end + kLessonsEnd.size())) : newline;
  const std::vector<std::string> own = lessons_in_markdown(out + rest);
  out += std::string(kLessonsBegin) + newline + "## Lessons" + newline + newline;
  for (const std::string& lesson : lessons) {
    if (std::count(own.begin(), own.end(), lesson) == 0) out += "- " + printable(lesson) + newline;
  }
  return mark + out + std::string(kLessonsEnd) + rest;
}

}  // namespace ez::cli
