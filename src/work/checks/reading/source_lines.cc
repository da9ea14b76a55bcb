#include "checks/reading/source_lines.h"

#include <algorithm>

#include "checks/reading/check_text.h"
#include "checks/reading/code_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::string_view kLayoutBytes = " \t\r\n";

int indent_of_line(std::string_view line) {
  const std::size_t first = line.find_first_not_of(kLayoutBytes);
  if (first == std::string_view::npos) return -1;
  return static_cast<int>(first) + 7 * static_cast<int>(std::ranges::count(line.substr(0, first), '\t'));
}

int section_level(Language format, const SourceLine& line) {
  if (line.in_string || line.depth > 0 || line.indent != 0) return 0;
  const std::string_view text = line.statement();
  if (format == Language::kData) return text.size() > 2 && text[0] == '[' && text.back() == ']' ? 1 : 0;
  const std::size_t level = text.find_first_not_of('#');
  return format == Language::kProse && level <= 6 && text[level] == ' ' ? static_cast<int>(level) : 0;
}

// Of the title that this line underlines; 0: it is no underline.
int underlined_level(const SourceLine& title, const SourceLine& line) {
  const std::string_view text = line.trimmed();
  if (line.in_string || line.indent != 0 || title.indent != 0 || title.section != 0 || text.size() < 3 ||
      text.find_first_not_of(text[0]) != std::string_view::npos)
    return 0;
  const std::size_t sign = std::string_view("=-~^").find(text[0]);
  return sign == std::string_view::npos ? 0 : static_cast<int>(sign) + 1;
}

}  // namespace

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kLayoutBytes), text.size()));
  return text.substr(0, text.find_last_not_of(kLayoutBytes) + 1);
}

std::string_view SourceLine::trimmed() const { return without_blanks(text); }

std::string_view SourceLine::statement() const {
  return without_blanks(text.substr(0, code.find_last_not_of(kLayoutBytes) + 1));
}

std::string_view text_of(LineSpan lines) {
  if (lines.empty()) return {};
  return {lines.front().text.data(), lines.back().text.data() + lines.back().text.size()};
}

Language format_of(std::string_view path) {
  const std::string_view name = file_name(path);
  const bool is_list = name == "CMakeLists.txt" || name.starts_with("constraints") ||
                       (contains(path, "requirements") && name.ends_with(".txt"));
  return is_list && name.ends_with(".txt") ? Language::kData : language_of(path);
}

SourceLines::SourceLines(std::string_view path, std::string_view text) {
  const Language format = format_of(path);
  const bool prose = format == Language::kProse;
  // Most data formats have comments that begin with #.
  code_ = prose ? text : CodeText(format == Language::kData ? Language::kOther : format, text).code();
  int depth = 0;
  bool fenced = false;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t size = std::min(text.find('\n', at), text.size() - 1) + 1 - at;
    SourceLine line{text.substr(at, size), std::string_view(code_).substr(at, size)};
    line.indent = indent_of_line(line.text);
    line.depth = depth;
    line.in_string = fenced || (at > 0 && code_[at - 1] != '\n');
    line.continued = !prose && !lines_.empty() && lines_.back().trimmed().ends_with('\\');
    line.section = section_level(format, line);
    if (prose) {
      if (const int level = lines_.empty() ? 0 : underlined_level(lines_.back(), line))
        lines_.back().section = level;
      fenced = fenced != line.trimmed().starts_with("```");
    } else {
      for (const char c : line.code) {
        if (c == '(' || c == '[' || c == '{') ++depth;
        if ((c == ')' || c == ']' || c == '}') && depth > 0) --depth;
      }
    }
    line.depth_after = depth;
    lines_.push_back(line);
    at += size;
  }
}

}  // namespace ez::agents::checks
