#include "forge/settings_text.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "config/source_tree.h"

namespace ez::forge {
namespace {

constexpr std::string_view kSettingsBom = "\xEF\xBB\xBF";
constexpr std::size_t kMaxEditTries = 200;

struct ForgesText {
  Value::Map forges;
  std::vector<std::pair<std::string, config::Position>> keys;  // in the order of the file
  config::Position head;                                       // of `forges:`; line 0: there is none
};

std::optional<ForgesText> read_forges_text(std::string_view text) {
  if (text.starts_with(kSettingsBom)) text.remove_prefix(kSettingsBom.size());
  config::SourceError error;
  const auto tree = config::SourceTree::parse(text, error);
  if (!tree) return std::nullopt;
  ForgesText out;
  if (tree->kind(tree->root()) != config::SourceTree::Kind::kMap) return out;
  const auto forges = tree->find(tree->root(), "forges");
  if (tree->size(tree->root()) != (forges ? 2U : 0U)) return std::nullopt;
  if (!forges) return out;
  out.head = tree->position(tree->child(tree->root(), 0));
  const Value all = tree->to_value(*forges);
  if (all.is_null()) return out;
  if (!all.is_map()) return std::nullopt;
  out.forges = all.as_map();
  for (std::size_t i = 0; i < tree->size(*forges); i += 2)
    out.keys.emplace_back(tree->text(tree->child(*forges, i)), tree->position(tree->child(*forges, i)));
  return out;
}

bool holds_forges(const std::string& text, const Value::Map& wanted) {
  const auto read = read_forges_text(text);
  return read && Value(read->forges) == Value(wanted);
}

std::size_t next_line_start(const std::string& text, std::size_t at) {
  return std::min(text.find('\n', at), text.size() - 1) + 1;
}

std::size_t byte_of_position(const std::string& text, config::Position position) {
  std::size_t at = text.starts_with(kSettingsBom) ? kSettingsBom.size() : 0;
  for (int line = 1; line < position.line; ++line) at = next_line_start(text, at);
  for (int column = 1; column < position.column && at < text.size(); ++column) {
    for (++at; at < text.size() && (text[at] & 0xC0) == 0x80;) ++at;
  }
  return at;
}

std::string with_block_entry(std::string text, const ForgesText& read, const std::string& name,
                             const Value& entry) {
  const std::string end = text.find("\r\n") == text.npos ? "\n" : "\r\n";
  const int column = read.keys.empty() ? std::max(read.head.column, 1) + 2 : read.keys[0].second.column;
  const std::string indent(static_cast<std::size_t>(column - 1), ' ');
  if (!text.empty() && !text.ends_with('\n')) text += end;
  if (read.head.line == 0) text += "forges:" + end;
  text += indent + (config::plain_scalar_value(name).is_string() ? name : to_json(Value(name))) + ":" + end;
  for (const auto& [key, value] : entry.as_map()) text += indent + indent + key + ": " + to_json(value) + end;
  return text;
}

// Comments after its last line belong to what follows.
std::string without_block_entry(const std::string& text, config::Position key) {
  const std::size_t begin = byte_of_position(text, {key.line, 1});
  std::size_t end = next_line_start(text, begin);
  for (std::size_t at = end; at < text.size(); at = next_line_start(text, at)) {
    const std::string line = text.substr(at, next_line_start(text, at) - at);
    if (strip(line).empty() || strip(line).starts_with('#')) continue;
    if (line.find_first_not_of(' ') < static_cast<std::size_t>(key.column)) break;
    end = at + line.size();
  }
  return text.substr(0, begin) + text.substr(end);
}

Error not_editable() {
  return Error(Code::InvalidArgument, "forges.yaml is written in a way that ez cannot edit safely",
               "Nothing was changed. Edit it by hand, and restart the server.");
}

}  // namespace

Result<std::string> with_forge(const std::string& text, const std::string& name, const Value& entry) {
  const ForgesText read = read_forges_text(text).value_or(ForgesText());
  Value::Map wanted = read.forges;
  wanted.emplace_back(name, entry);
  if (std::string block = with_block_entry(text, read, name, entry); holds_forges(block, wanted))
    return block;
  // Flow style and JSON: before the brace that closes the forges.
  std::string member = to_json(Value(name)) + ": " + to_json(entry);
  if (read.head.line == 0) member = "\"forges\": {" + member + "}";
  std::size_t at = text.rfind('}');
  for (std::size_t tries = 0; at != text.npos && at > 0 && tries < kMaxEditTries; ++tries) {
    for (const char* comma : {", ", ""}) {
      std::string flow = text.substr(0, at) + comma + member + text.substr(at);
      if (holds_forges(flow, wanted)) return flow;
    }
    at = text.rfind('}', at - 1);
  }
  return not_editable();
}

Result<std::string> without_forge(const std::string& text, const std::string& name) {
  ForgesText read = read_forges_text(text).value_or(ForgesText());
  const auto is_named = [&](const auto& entry) { return entry.first == name; };
  const auto key = std::ranges::find_if(read.keys, is_named);
  if (key == read.keys.end()) return not_editable();
  std::erase_if(read.forges, is_named);
  if (key->second.line != read.head.line) {
    if (std::string block = without_block_entry(text, key->second); holds_forges(block, read.forges))
      return block;
  }
  // Flow style and JSON: up to the brace that closes the entry, with one of the commas beside it.
  const std::size_t begin = byte_of_position(text, key->second);
  const std::size_t before = text.find_last_not_of(" \t\r\n", begin - 1);
  std::size_t at = text.find('}', begin);
  for (std::size_t tries = 0; at != text.npos && tries < kMaxEditTries; ++tries) {
    const std::size_t after = std::min(text.find_first_not_of(" \t\r\n", at + 1), text.size());
    std::string flow = text[after] == ','
                           ? text.substr(0, begin) + text.substr(after + 1)
                           : text.substr(0, text[before] == ',' ? before : begin) + text.substr(at + 1);
    if (holds_forges(flow, read.forges)) return flow;
    at = text.find('}', at + 1);
  }
  return not_editable();
}

}  // namespace ez::forge
