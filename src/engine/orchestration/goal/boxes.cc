#include "orchestration/goal/boxes.h"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "base/field_rules.h"
#include "base/utf16.h"
#include "orchestration/goal/markdown_lines.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxBoxNameBytes = 1'000;

struct BoxesOfName {
  std::multimap<std::int64_t, bool> wanted;  // by line: whether it is ticked
  std::map<std::int64_t, BoxLine> found;
};

std::optional<BoxLine> box_in_prose(const MarkdownLine& line) {
  const bool is_prose = line.kind != MarkdownLine::Kind::kCode && line.kind != MarkdownLine::Kind::kHidden;
  return is_prose ? box_of(line.text) : std::nullopt;
}

}  // namespace

std::optional<BoxLine> box_of(std::string_view line) {
  line = without_blanks(line);
  line = without_list_marker(without_blanks(line.substr(std::min(line.find_first_not_of('#'), line.size()))));
  const std::size_t close = line.find(']');
  if (!line.starts_with('[') || close == std::string_view::npos) return std::nullopt;
  const std::string_view mark = line.substr(1, close - 1);
  const std::string_view sign = without_blanks(mark);
  const std::string_view text = line.substr(close + 1);
  const bool ticked = sign == "x" || sign == "X";
  const bool is_link = (ticked || mark.empty()) && text.starts_with('(');
  if (is_link || (!ticked && !sign.empty() && sign != "-" && sign != "~")) return std::nullopt;
  return BoxLine{mark, without_blanks(text), ticked};
}

std::string box_name(std::string_view text) {
  return std::string(without_blanks(utf8_prefix(plain_line(text), kMaxBoxNameBytes)));
}

std::vector<Box> boxes_in(std::string_view text) {
  if (const bool big_endian = text.starts_with("\xFE\xFF"); big_endian || text.starts_with("\xFF\xFE"))
    return boxes_in(from_utf16(text, big_endian));
  std::vector<Box> boxes;
  for (const MarkdownLine& line : markdown_lines(text)) {
    if (const auto box = box_in_prose(line))
      boxes.push_back({line.number, std::string(box->text), box->ticked});
  }
  return boxes;
}

std::string with_boxes(std::string_view text, const std::vector<Box>& boxes) {
  if (const bool big_endian = text.starts_with("\xFE\xFF"); big_endian || text.starts_with("\xFF\xFE")) {
    const std::string narrow = from_utf16(text, big_endian);
    const bool is_whole = to_utf16(narrow, big_endian) == text;
    return is_whole ? to_utf16(with_boxes(narrow, boxes), big_endian) : std::string(text);
  }
  std::map<std::string, BoxesOfName> names;
  for (const Box& box : boxes) names[box_name(box.text)].wanted.emplace(box.line, box.ticked);
  for (const MarkdownLine& line : markdown_lines(text)) {
    const auto box = box_in_prose(line);
    if (!box) continue;
    if (const auto same = names.find(box_name(box->text)); same != names.end())
      same->second.found.emplace(line.number, *box);
  }
  std::map<std::int64_t, BoxLine> toggled;
  for (auto& [name, same] : names) {
    // However far they have moved, equal boxes have kept their order.
    const bool in_order = same.wanted.size() == same.found.size();
    for (const auto& wanted : same.wanted) {
      const auto place = std::ranges::min_element(same.found, {}, [&](const auto& found) {
        return in_order ? found.first : std::abs(found.first - wanted.first);
      });
      if (place == same.found.end()) break;
      if (place->second.ticked != wanted.second) toggled.insert(*place);
      same.found.erase(place);
    }
  }
  std::string out;
  const char* copied = text.data();
  for (const auto& [line, box] : toggled) {
    out.append(copied, box.mark.data()) += box.ticked ? ' ' : 'x';
    copied = box.mark.data() + box.mark.size();
  }
  return out.append(copied, text.data() + text.size());
}

}  // namespace ez::orchestration::goals
