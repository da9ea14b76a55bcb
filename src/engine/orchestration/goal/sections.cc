#include "orchestration/goal/sections.h"

#include <algorithm>
#include <span>

#include "base/ascii.h"
#include "orchestration/goal/markdown_lines.h"
#include "orchestration/goal/plan_edit.h"

namespace ez::orchestration::goals {
namespace {

bool is_heading_line(const MarkdownLine& line) { return line.kind == MarkdownLine::Kind::kHeading; }

std::string comparable_title(std::string_view title) {
  return lower(without_list_marker(strip(plain_line(title), "#*: \t")));
}

// A paragraph that leads into a list belongs to its first item, so that no word is lost.
std::vector<std::string> passages_of(std::span<const MarkdownLine> lines) {
  using enum MarkdownLine::Kind;
  constexpr std::size_t kNoList = SIZE_MAX;
  std::vector<std::string> passages;
  std::size_t list_indent = kNoList;
  bool after_gap = false, is_open = false;
  for (const MarkdownLine& line : lines) {
    if (line.kind == kHidden) continue;
    if (line.kind == kHeading) {
      is_open = false;
      list_indent = kNoList;
      continue;
    }
    if (line.kind == kText && strip(line.body, "-*_").empty()) {
      after_gap = true;
      continue;
    }
    const bool is_outer = line.kind == kText && (list_indent == kNoList || line.indent <= list_indent + 1);
    const bool is_item = is_outer && without_list_marker(line.body) != line.body;
    if (!is_open || (is_item ? list_indent != kNoList : is_outer && after_gap)) passages.emplace_back();
    if (is_item || (is_outer && after_gap)) list_indent = is_item ? line.indent : kNoList;
    const std::string_view text = is_item              ? without_list_marker(line.body)
                                  : line.kind == kText ? line.body
                                                       : line.text;
    passages.back().append(passages.back().empty() ? "" : "\n") += plain_line(text);
    is_open = true;
    after_gap = false;
  }
  std::erase(passages, "");
  return passages;
}

}  // namespace

Result<std::vector<std::string>> behaviours_under(std::string_view description, std::string_view heading) {
  const std::vector<MarkdownLine> lines = markdown_lines(description);
  const auto is_it = [title = comparable_title(heading)](const MarkdownLine& line) {
    return is_heading_line(line) && comparable_title(line.body) == title;
  };
  if (const auto count = std::ranges::count_if(lines, is_it); count != 1)
    return refused_edit("the person's text has " + std::string(count == 0 ? "no" : "more than one") +
                        " heading `" + excerpt(heading) + "`; quote the behaviours in `requirements`");
  const auto first = std::ranges::find_if(lines, is_it);
  const auto end = std::find_if(first + 1, lines.end(), [&](const MarkdownLine& line) {
    return is_heading_line(line) && line.level <= first->level;
  });
  std::vector<std::string> passages = passages_of({first, end});
  if (passages.empty()) return refused_edit("there is no text under `" + excerpt(heading) + "`");
  return passages;
}

}  // namespace ez::orchestration::goals
