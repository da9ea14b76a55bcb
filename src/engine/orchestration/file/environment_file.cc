// Reads .ez/environment.yaml as editors save it, and finds the line of a mistake.
#include <algorithm>

#include "base/as_text.h"
#include "base/ascii.h"
#include "base/split.h"
#include "base/utf16.h"
#include "config/source_tree.h"
#include "orchestration/file/environment.h"
#include "orchestration/file/line_ends.h"
#include "orchestration/file/lookalikes.h"

namespace ez::orchestration {
namespace {

constexpr config::SourceLimits kEnvironmentFileLimits{256 * 1024, 16, 10'000};

// YAML tells UTF-16 without a byte order mark by the zero byte of its first character.
std::string decoded_environment(std::string_view bytes) {
  const bool is_wide = bytes.size() >= 2 && (bytes[0] == '\0') != (bytes[1] == '\0');
  return as_text(is_wide ? from_utf16(bytes, bytes[0] == '\0') : std::string(bytes));
}

// Unchanged if other lines begin with spaces: the width of a tab would be a guess.
std::string indented_with_spaces(const std::string& text) {
  std::string out;
  for (const std::string_view line : split_ended<std::string_view>(text, '\n')) {
    if (line.starts_with(' ') && !strip(line).empty() && !strip(line).starts_with('#')) return text;
    const std::size_t tabs = std::min(line.find_first_not_of('\t'), line.size());
    out.append(2 * tabs, ' ').append(line.substr(tabs)) += '\n';
  }
  return out;
}

bool has_only_comments(std::string_view text) {
  return text.find('\r') == text.npos &&
         std::ranges::all_of(split_ended<std::string_view>(text, '\n'), [](std::string_view line) {
           return strip(line).empty() || strip(line).starts_with('#') || strip(line) == "---";
         });
}

// The key decides the type, not the look of the value: a version 3.10 and a password 007 stay as written.
Value value_as_written(const config::SourceTree& tree, config::NodeId node, std::string_view key,
                       bool is_variable_value) {
  using Kind = config::SourceTree::Kind;
  if (tree.kind(node) == Kind::kList) {
    Value::List list;
    for (std::size_t i = 0; i < tree.size(node); ++i)
      list.push_back(value_as_written(tree, tree.child(node, i), "", false));
    return list;
  }
  if (tree.kind(node) == Kind::kMap) {
    Value::Map map;
    for (std::size_t i = 0; i < tree.size(node); i += 2) {
      const std::string_view name = tree.text(tree.child(node, i));
      map.emplace_back(name, value_as_written(tree, tree.child(node, i + 1), name, key == "env"));
    }
    return map;
  }
  const std::string_view text = tree.text(node);
  if (is_variable_value) {
    const Value typed = tree.to_value(node);  // `True` is `true`, as in a workflow
    const bool is_padded = text.size() > 1 && text[0] == '0' && is_digit(text[1]);
    return typed.is_bool() || (typed.is_int() && !is_padded) ? typed : Value(text);
  }
  if (tree.kind(node) == Kind::kNull) return {};
  if (key == "port" || key == "optional" || key == "memory_mb" || key == "disk_mb" || key == "processes")
    return config::plain_scalar_value(strip(text));
  return with_unix_line_ends(text).value_or(std::string(text));
}

// Of the innermost key in a path such as ".parts.web.test: …"; 0: the map has none of them.
int line_of_member(const config::SourceTree& tree, config::NodeId map, std::string_view path) {
  if (tree.kind(map) != config::SourceTree::Kind::kMap || !path.starts_with('.')) return 0;
  int line = 0;
  std::size_t longest = 0;
  for (std::size_t i = 0; i < tree.size(map); i += 2) {
    const std::string_view key = tree.text(tree.child(map, i));
    if (key.size() <= longest || !path.substr(1).starts_with(key)) continue;
    longest = key.size();
    line = line_of_member(tree, tree.child(map, i + 1), path.substr(1 + longest));
    if (line == 0) line = tree.position(tree.child(map, i)).line;
  }
  return line;
}

Error environment_file_error(std::string_view text, const config::SourceError& found) {
  const config::SourceError error = find_lookalike(text).value_or(found);
  const std::string line = error.at.line > 0 ? ":" + std::to_string(error.at.line) : "";
  return Error(Code::RequestInvalid, std::string(kEnvironmentFile) + line + ": " + error.message,
               error.hint.empty() ? "Correct the file and commit it; `ez env show` reads it." : error.hint);
}

}  // namespace

Result<Value> environment_document(std::string_view bytes) {
  const std::string text = decoded_environment(bytes);
  if (has_only_comments(text)) return Value(Value::Map{});
  config::SourceError error;
  auto tree = config::SourceTree::parse(text, error, kEnvironmentFileLimits);
  if (tree == nullptr)
    tree = config::SourceTree::parse(indented_with_spaces(text), error, kEnvironmentFileLimits);
  if (tree == nullptr) return environment_file_error(text, error);
  Value document = value_as_written(*tree, tree->root(), "", false);
  if (const Value* secrets = document.find("secrets");
      secrets != nullptr && !secrets->is_null() && *secrets != Value(Value::List{})) {
    return Error(Code::RequestInvalid,
                 std::string(kEnvironmentFile) + ": a repository cannot ask for secrets",
                 "Name them in the `environment` of the workflow.");
  }
  const auto parsed = parse_environment(document);
  if (parsed.ok()) return document;
  const Error& mistake = parsed.error();
  error.message = mistake.message();
  error.hint = mistake.hint() == info(mistake.code()).hint ? "" : mistake.hint();
  const std::size_t path = std::min(error.message.find('.'), error.message.size());
  error.at.line = line_of_member(*tree, tree->root(), std::string_view(error.message).substr(path));
  return environment_file_error(text, error);
}

Result<Environment> parse_environment_file(std::string_view text) {
  EZ_ASSIGN(const Value document, environment_document(text));
  return parse_environment(document);
}

}  // namespace ez::orchestration
