#include "cli/typed_value.h"

#include <algorithm>
#include <vector>

#include "base/ascii.h"
#include "base/json.h"
#include "base/split.h"
#include "cli/text.h"
#include "config/number_text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxNumberWarnings = 3;
constexpr std::size_t kMaxQuotedLineBytes = 60;

// Lines that do not count are made empty, so that errors name the lines of the file.
using TypedLines = std::vector<std::string_view>;

TypedLines typed_lines(std::string_view text) {
  return split_between<std::string_view>(text, text.find('\n') == std::string_view::npos ? '\r' : '\n');
}

bool is_fence_line(std::string_view line) {
  line = strip(line);
  return line.starts_with("```") || line.starts_with("~~~");
}

// Keeps what one pair of fences encloses.
void keep_fenced_lines(TypedLines& lines) {
  if (std::count_if(lines.begin(), lines.end(), is_fence_line) != 2) return;
  bool inside = false;
  for (std::string_view& line : lines) {
    const bool fence = is_fence_line(line);
    if (fence || !inside) line = {};
    if (fence) inside = !inside;
  }
}

// No line of JSON begins like a comment, since its strings have no line breaks.
std::string json_without_comments(const TypedLines& lines) {
  std::string out;
  bool in_block = false;
  for (std::string_view line : lines) {
    if (in_block || strip(line).starts_with("/*")) {
      const std::size_t end = line.find("*/");
      in_block = end == std::string_view::npos;
      line = in_block ? std::string_view() : line.substr(end + 2);
    }
    if (!strip(line).starts_with("//") && !strip(line).starts_with('#')) out += line;
    out += '\n';
  }
  out.pop_back();
  return out;
}

Result<Value> parse_keeping_ids(std::string_view json, const std::string& name, std::ostream& warnings) {
  const auto numbers = config::changed_numbers(json, JsonLimits{}.max_values);
  std::string kept;
  std::size_t from = 0;
  for (const config::ChangedNumber& number : numbers) {
    if (!number.looks_like_id()) continue;
    kept.append(json.substr(from, number.offset - from)).append('"' + number.written + '"');
    from = number.offset + number.written.size();
  }
  EZ_ASSIGN(Value value, parse_json(kept.append(json.substr(from))));
  std::size_t told = 0;
  for (const config::ChangedNumber& number : numbers) {
    if (number.looks_like_id() || ++told > kMaxNumberWarnings) continue;
    warnings << name << ": warning: " << number.written << " is the number " << number.read
             << " in JSON\n  Write \"" << number.written << "\" in quotes to keep the text.\n";
  }
  return value;
}

// A line of a JSON or YAML document that spans lines, or a whole JSON list.
bool is_document_line(std::string_view line) {
  if (line == "---") return true;
  if (line.empty()) return false;
  if (line.find_first_not_of("[]{},; ") == std::string_view::npos) return true;
  if (line.ends_with('[') || line.ends_with("\",") || line.ends_with("},")) return true;
  const std::size_t open = line.find('[');
  if (open == std::string_view::npos) return false;
  // Also after a label, as in `files = ["a", "b"]`, but not an index such as `test[1]`.
  const std::string_view label = strip(line.substr(0, open));
  if (line.starts_with('{') || (!label.empty() && !label.ends_with('=') && !label.ends_with(':')))
    return false;
  return parse_json(strip(line.substr(open), " ;")).ok();
}

// One line that is a JSON object around a list: {"items": [...]}.
bool wraps_a_list(std::string_view line) {
  const auto value = parse_json(line);
  return value.ok() && value->is_map() &&
         std::ranges::any_of(value->as_map(), [](const auto& member) { return member.second.is_list(); });
}

bool is_comment_line(std::string_view line) {
  return line == "#" || line.starts_with("# ") || line.starts_with("// ");
}
bool is_bullet_line(std::string_view line) { return line.starts_with("- ") || line.starts_with("* "); }

Result<Value> items_of_lines(const TypedLines& lines, const std::string& name, std::ostream& warnings) {
  const auto refused = [&](std::size_t index) {
    return Error(Code::JsonInvalid,
                 "line " + std::to_string(index + 1) + " (`" +
                     printable(strip(lines[index]).substr(0, kMaxQuotedLineBytes)) +
                     "`) belongs to JSON or YAML, but the file is no JSON list, so its lines are no items");
  };
  std::vector<std::size_t> kept;
  std::vector<std::size_t> comments;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string_view line = strip(lines[i]);
    if (line.empty()) continue;
    if (!is_comment_line(line) && (is_document_line(line) || is_fence_line(line))) return refused(i);
    (is_comment_line(line) ? comments : kept).push_back(i);
  }
  if (kept.size() == 1 && wraps_a_list(lines[kept[0]])) return refused(kept[0]);
  if (kept.empty()) std::swap(kept, comments);
  const auto has_bullet = [&](std::size_t i) { return is_bullet_line(strip(lines[i])); };
  const bool bulleted = !kept.empty() && std::ranges::all_of(kept, has_bullet);
  for (std::size_t k = 1; !bulleted && k < kept.size(); ++k) {
    // YAML: a key above its list, or an item that goes on in the next line.
    if (has_bullet(kept[k]) && strip(lines[kept[k - 1]]).ends_with(':')) return refused(kept[k - 1]);
    if (has_bullet(kept[k - 1]) && !has_bullet(kept[k]) && lines[kept[k]].starts_with(' '))
      return refused(kept[k]);
  }
  if (kept.empty()) warnings << name << ": warning: the file is empty, so the list has no items\n";
  if (!comments.empty()) {
    warnings << name << ": warning: comments, such as line " << comments[0] + 1
             << ", are left out\n  Write a JSON list to keep them as items.\n";
  }
  if (bulleted) {
    warnings << name << ": warning: the bullets at the start of the lines are left out\n"
             << "  Write a JSON list to keep them.\n";
  }
  Value::List items;
  for (const std::size_t i : kept) items.emplace_back(strip(strip(lines[i]).substr(bulleted ? 2 : 0)));
  return Value(std::move(items));
}

}  // namespace

Result<Value> read_typed_json(std::string_view text, const std::string& name, std::ostream& warnings) {
  TypedLines lines = typed_lines(text);
  keep_fenced_lines(lines);
  return parse_keeping_ids(json_without_comments(lines), name, warnings);
}

Result<Value> read_typed_list(std::string_view text, const std::string& name, std::ostream& warnings) {
  TypedLines lines = typed_lines(text);
  keep_fenced_lines(lines);
  const std::string json = json_without_comments(lines);
  if (strip(json).starts_with('[')) return parse_keeping_ids(json, name, warnings);
  return items_of_lines(lines, name, warnings);
}

}  // namespace ez::cli
