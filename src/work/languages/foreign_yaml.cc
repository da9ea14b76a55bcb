#include "languages/foreign_yaml.h"
#include "base/as_text.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "config/source_tree.h"

namespace ez::languages {
namespace {

constexpr config::SourceLimits kForeignYamlLimits{1 << 20, 32, 100'000};

Value with_merge_keys(const config::SourceTree& tree, config::NodeId node) {
  if (tree.kind(node) == config::SourceTree::Kind::kList) {
    Value::List items;
    for (std::size_t i = 0; i < tree.size(node); ++i)
      items.push_back(with_merge_keys(tree, tree.child(node, i)));
    return items;
  }
  if (tree.kind(node) != config::SourceTree::Kind::kMap) {
    const Value scalar = tree.to_value(node);
    return scalar.is_int() || scalar.is_double() ? Value(tree.text(node)) : scalar;
  }
  Value::Map members;  // of equal keys, the last counts
  for (std::size_t i = 0; i + 1 < tree.size(node); i += 2) {
    const std::string_view key = tree.text(tree.child(node, i));
    const Value value = with_merge_keys(tree, tree.child(node, i + 1));
    if (!key.starts_with("<<")) {
      members.emplace_back(key, value);
      continue;
    }
    for (const Value& base : one_or_many(value)) {
      if (base.is_map()) members.insert(members.begin(), base.as_map().begin(), base.as_map().end());
    }
  }
  return members;
}

}  // namespace

Value parse_foreign_yaml(std::string text) {
  static const RE2 kMergeKey(R"((?m)(^[ -]*|[{,] *)<< *:( +\*[\w.-]+|))");
  static const RE2 kReference(R"(!reference +\[)");
  text = as_text(std::move(text));
  if (const std::size_t last = text.rfind("\n---\n"); last != std::string::npos) text.erase(0, last);
  RE2::GlobalReplace(&text, kMergeKey, R"(\1"<<\2":\2)");  // a map may have several
  RE2::GlobalReplace(&text, kReference, R"(["!reference", )");
  config::SourceError error;
  const auto tree = config::SourceTree::parse(text, error, kForeignYamlLimits);
  return tree ? with_merge_keys(*tree, tree->root()) : Value();
}

std::string scalar_text(const Value& value) {
  if (value.is_bool()) return value.as_bool() ? "true" : "false";
  if (value.is_int()) return std::to_string(value.as_int());
  return value.is_string() ? value.as_string() : "";
}

Value::List one_or_many(const Value& value) {
  if (value.is_list()) return value.as_list();
  return Value::List(value.is_null() ? 0 : 1, value);
}

const Value::Map& entries_at(const Value& map, std::string_view key) {
  static const Value::Map kNone;
  const Value& member = member_at(map, key);
  return member.is_map() ? member.as_map() : kNone;
}

}  // namespace ez::languages
