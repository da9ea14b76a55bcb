#include "languages/syntax/query.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <string>

#include "languages/syntax/query_patterns.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxSearchSteps = 20'000'000;
constexpr std::size_t kMaxMatches = 1'000'000;

struct CompiledQuery {
  CompiledQuery(const Syntax& syntax, std::string_view name)
      : patterns(patterns_of(syntax, query_text(syntax, name))) {
    for (const QueryPattern& pattern : patterns) {
      by_symbol.resize(pattern.root.symbols.size());
      for (std::size_t i = 0; i < by_symbol.size(); ++i) {
        if (pattern.root.symbols[i]) by_symbol[i].push_back(&pattern);
      }
    }
  }

  std::vector<QueryPattern> patterns;
  std::vector<std::vector<const QueryPattern*>> by_symbol;  // of their roots
};

const CompiledQuery& compiled_query(const Syntax& syntax, std::string_view name) {
  static std::mutex mutex;
  static std::map<std::pair<const Syntax*, std::string>, CompiledQuery> all;
  const std::lock_guard lock(mutex);
  return all.try_emplace({&syntax, std::string(name)}, syntax, name).first->second;
}

bool has_later_named_sibling(const Node& node) {
  for (const Node* one = &node + node.size; one < node.parent + node.parent->size; one += one->size) {
    if (one->is_named) return true;
  }
  return false;
}

// Finds every way in which a pattern fits a node, by backtracking.
class PatternSearch {
 public:
  explicit PatternSearch(std::vector<Match>& found) : found_(found) {}

  // False: a limit is reached.
  bool add_matches(const QueryPattern& pattern, const Node& node) {
    pattern_ = &pattern;
    found_before_ = found_.size();
    fit(pattern.root, node, nullptr);
    return is_within_limits();
  }

 private:
  // The patterns that are still to be fitted to the children of a node, and then those further up.
  struct Rest {
    std::span<const NodePattern> patterns;
    const Node* first;
    const Node* end;
    const Rest* outer;
  };

  [[nodiscard]] bool is_within_limits() const {
    return steps_ < kMaxSearchSteps && found_.size() < kMaxMatches;
  }

  void fit(const NodePattern& pattern, const Node& node, const Rest* rest) {
    ++steps_;
    if (node.symbol >= pattern.symbols.size() || !pattern.symbols[node.symbol]) return;
    if (!pattern.field.empty() && pattern.field != node.field) return;
    if (pattern.is_last && has_later_named_sibling(node)) return;
    for (const std::string& field : pattern.absent_fields) {
      if (node.child(field) != nullptr) return;
    }
    for (const std::string& name : pattern.captures) match_.captures.push_back({name, &node});
    for (const NodePattern& alternative : pattern.alternatives) fit(alternative, node, rest);
    if (pattern.alternatives.empty()) fit_rest({pattern.children, &node + 1, &node + node.size, rest});
    match_.captures.resize(match_.captures.size() - pattern.captures.size());
  }

  void fit_rest(const Rest& rest) {
    if (rest.patterns.empty()) return rest.outer != nullptr ? fit_rest(*rest.outer) : complete();
    for (const Node* node = rest.first; node < rest.end && is_within_limits(); node += node->size) {
      const Rest after{rest.patterns.subspan(1), node + node->size, rest.end, rest.outer};
      fit(rest.patterns.front(), *node, &after);
      if (rest.patterns.front().is_next && node->is_named) break;
    }
  }

  void complete() {
    // Two ways may differ only in nodes that are not captured.
    if (found_.size() > found_before_ && found_.back().captures == match_.captures) return;
    const auto holds = [&](const QueryPredicate& predicate) { return predicate.holds(match_); };
    if (std::ranges::all_of(pattern_->predicates, holds)) found_.push_back(match_);
  }

  std::vector<Match>& found_;
  const QueryPattern* pattern_ = nullptr;
  Match match_;
  std::size_t found_before_ = 0;
  std::size_t steps_ = 0;
};

}  // namespace

const Node* Match::operator[](std::string_view name) const {
  const auto found = std::ranges::find(captures, name, &Capture::name);
  return found == captures.end() ? nullptr : found->node;
}

std::optional<std::vector<Match>> matches_of(const Tree& tree, std::string_view query) {
  if (tree.parsed() == nullptr) return std::nullopt;
  const CompiledQuery& compiled = compiled_query(*tree.syntax(), query);
  std::vector<Match> matches;
  PatternSearch search(matches);
  for (const Node& node : tree.root().subtree()) {
    if (node.symbol >= compiled.by_symbol.size()) continue;
    for (const QueryPattern* pattern : compiled.by_symbol[node.symbol]) {
      if (!search.add_matches(*pattern, node)) return std::nullopt;
    }
  }
  return matches;
}

}  // namespace ez::languages
