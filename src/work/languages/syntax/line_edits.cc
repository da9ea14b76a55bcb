#include "languages/syntax/line_edits.h"

#include <algorithm>
#include <unordered_map>

namespace ez::languages {
namespace {

// The last is empty, and marks the end of the text.
std::vector<std::string_view> lines_with_their_ends(std::string_view text) {
  std::vector<std::string_view> lines;
  for (; !text.empty(); text.remove_prefix(lines.back().size()))
    lines.push_back(text.substr(0, std::min(text.find('\n'), text.size()) + 1));
  lines.push_back(text);
  return lines;
}

}  // namespace

std::vector<LineEdit> line_edits(std::string_view earlier, std::string_view later) {
  const std::vector<std::string_view> was = lines_with_their_ends(earlier),
                                      now = lines_with_their_ends(later);
  struct Uses {
    std::size_t earlier_line = 0;
    int in_earlier = 0, in_later = 0;
  };
  std::unordered_map<std::string_view, Uses> uses(was.size());
  for (std::size_t i = 0; i < was.size(); ++i) {
    Uses& one = uses[was[i]];
    one.earlier_line = i;
    ++one.in_earlier;
  }
  for (const std::string_view line : now) ++uses[line].in_later;

  std::vector<LineEdit> edits;
  for (std::size_t i = 0, j = 0; j < now.size(); ++i, ++j) {
    if (was[i] == now[j]) continue;
    const std::size_t first_removed = i, first_added = j;
    // The texts meet again at a line that each has once, at the latest at their ends.
    const auto meets = [&](const Uses& one) {
      return one.in_earlier == 1 && one.in_later == 1 && one.earlier_line >= i;
    };
    while (!meets(uses[now[j]])) ++j;
    i = uses[now[j]].earlier_line;
    for (; i > first_removed && j > first_added && was[i - 1] == now[j - 1]; --j) --i;
    edits.push_back(
        {first_added, {was[first_removed].data(), was[i].data()}, {now[first_added].data(), now[j].data()}});
  }
  return edits;
}

}  // namespace ez::languages
