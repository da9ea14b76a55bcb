#include "languages/syntax/structure.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/ascii.h"
#include "languages/syntax/query.h"

namespace ez::languages {
namespace {

constexpr std::ptrdiff_t kMaxUseDistance = 4'000;  // nodes after an assignment in which its use is looked for
constexpr std::size_t kMaxDefinedName = 400;
constexpr std::array kDefinitionCaptures{"import", "function", "group", "constant", "variable", "label"};

const Node* sibling_before(const Node& node) {
  if (node.parent == nullptr || node.parent + 1 == &node) return nullptr;
  const Node* before = &node - 1;
  while (before->parent != node.parent) before = before->parent;
  return before;
}

// A grammar may take the comments after a block for a part of it.
const Node* last_token_of(const Node& node) {
  const Node* last = &node.subtree().back();
  while (last != &node && (last->is_comment || last->text.empty() || last->size > 1)) --last;
  return last;
}

bool hides_definition(const Definition& earlier, const Definition& later) {
  const auto content = [](const Definition& one) {
    return (one.captures.contains("content") ? one.captures.at("content") : one.node)->text;
  };
  if (later.is_block() || (later.kind == Definition::Kind::kLabel && !later.captures.contains("content")))
    return true;
  if (content(earlier) == content(later)) return false;
  const bool is_constant = std::ranges::none_of(later.name, [](char c) { return c >= 'a' && c <= 'z'; });
  if (later.kind == Definition::Kind::kLabel || is_constant) return true;
  // A function that uses a global variable gets its last value.
  const bool is_global = later.node->parent->parent == nullptr;
  const auto uses = [&](const Node* begin, const Node* end) {
    for (const Node* at = begin; at < end && at - begin < kMaxUseDistance;) {
      if (at->text == later.name) return true;
      at += is_global && at->field == "body" ? at->size : 1;
    }
    return false;
  };
  const Node* name = later.captures.at("name");
  return !uses(earlier.last + 1, later.node) && !uses(name + name->size, later.last + 1);
}

}  // namespace

LineRange lines_between(const Node& first, const Node& last) {
  const std::string_view text = last.text.substr(0, last.text.find_last_not_of(" \t\r\n") + 1);
  return {first.line, last.line + static_cast<std::size_t>(std::ranges::count(text, '\n')) + 1};
}

Structure::Structure(std::string_view path, std::string_view text)
    : tree_(syntax_of(path), text), problem_(tree_.problem()) {
  const std::optional<std::vector<Match>> matches = matches_of(tree_, "structure");
  if (!matches) {
    if (problem_.empty()) problem_ = "takes too many steps to read";
    return;
  }
  std::map<const Node*, Definition> found;
  for (const Match& match : *matches) {
    for (const Capture& capture : match.captures) {
      if (!is(*capture.node, capture.name)) captures_.emplace(capture.node, capture.name);
      const auto kind = std::ranges::find(kDefinitionCaptures, capture.name);
      if (kind == kDefinitionCaptures.end()) continue;
      Definition& one = found[capture.node];
      one.kind = std::min(one.kind, static_cast<Definition::Kind>(kind - kDefinitionCaptures.begin()));
      for (const Capture& part : match.captures) {
        one.captures.emplace(part.name, part.node);
        if (part.name != "signature") continue;
        if (!part.node->text.starts_with('(')) one.signature += ' ';
        one.signature += part.node->text.substr(0, kMaxDefinedName);
      }
    }
  }
  for (auto& [node, definition] : found) complete(*node, definitions_.emplace_back(std::move(definition)));
  std::ranges::stable_sort(definitions_, {}, &Definition::first);
}

void Structure::complete(const Node& captured, Definition& definition) const {
  const Node* node = &captured;
  while (node->parent != nullptr && is(*node->parent, "wrapper")) node = node->parent;
  definition.node = definition.first = node;
  definition.last = last_token_of(*node);
  for (const Node* before = sibling_before(*node);
       before != nullptr && (before->is_comment || is(*before, "decorator"));
       before = sibling_before(*before)) {
    if (!before->is_comment) definition.first = before;
  }
  const auto name = definition.captures.find("name");
  if (name == definition.captures.end()) return;
  definition.name = strip(name->second->text.substr(0, kMaxDefinedName), "\"'` ");
  if (!definition.is_block()) return;
  for (const Node* at = definition.first; at < name->second && !definition.registers; ++at) {
    definition.registers =
        at - definition.first > kMaxUseDistance ||
        (is(*at, "decorator") && !is(*at, "plain") && at->text.find_first_of(".(") != at->text.npos);
  }
}

bool Structure::is(const Node& node, std::string_view capture) const {
  const auto [begin, end] = captures_.equal_range(&node);
  return std::any_of(begin, end, [&](const auto& one) { return one.second == capture; });
}

std::map<std::string, int> Structure::redefinitions() const {
  std::map<std::string, int> counts;
  std::map<std::pair<const Node*, std::string>, const Definition*> defined;
  for (const Definition& one : definitions_) {
    const Node* scope = one.node->parent;
    if (one.name.empty() || one.name == "_" || one.captures.contains("repeats") || scope == nullptr ||
        scope->is_error)
      continue;
    const Definition* earlier = std::exchange(defined[{scope, one.name + one.signature}], &one);
    if (earlier != nullptr && hides_definition(*earlier, one)) ++counts[one.name + one.signature];
  }
  return counts;
}

}  // namespace ez::languages
