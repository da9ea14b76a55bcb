#include "orchestration/goal/boxes.h"

#include <algorithm>
#include <map>

#include "base/ascii.h"
#include "base/split.h"

namespace ez::orchestration::goals {

std::optional<BoxLine> box_of(std::string_view line) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  std::size_t at =
      line.find_first_not_of(" \t", line.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0);
  if (at == std::string_view::npos) return std::nullopt;
  const std::size_t marker = line.find_first_not_of("0123456789", at);
  if (marker == std::string_view::npos ||
      std::string_view(marker == at ? "-*+" : ".)").find(line[marker]) == std::string_view::npos)
    return std::nullopt;
  at = line.find_first_not_of(" \t", marker + 1);
  if (at == std::string_view::npos || at + 2 >= line.size() || line[at] != '[' || line[at + 2] != ']' ||
      std::string_view(" xX-~").find(line[at + 1]) == std::string_view::npos)
    return std::nullopt;
  return BoxLine{at + 1, strip(line.substr(at + 3))};
}

std::string with_boxes(std::string text, const std::vector<Box>& boxes) {
  std::map<std::string_view, std::map<std::int64_t, std::size_t>> places;  // by text and line: of the mark
  std::int64_t number = 0;
  for (const std::string_view line : split_between<std::string_view>(text, '\n')) {
    ++number;
    if (const auto box = box_of(line))
      places[box->text][number] = static_cast<std::size_t>(line.data() - text.data()) + box->mark;
  }
  for (const Box& box : boxes) {
    const auto same = places.find(box.text);
    if (same == places.end() || same->second.empty()) continue;
    const auto nearest = std::ranges::min_element(same->second, {}, [&](const auto& place) {
      return place.first < box.line ? box.line - place.first : place.first - box.line;
    });
    char& mark = text[nearest->second];
    if (box.ticked != (mark == 'x' || mark == 'X')) mark = box.ticked ? 'x' : ' ';
    same->second.erase(nearest);
  }
  return text;
}

}  // namespace ez::orchestration::goals
