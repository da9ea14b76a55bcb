#include "languages/syntax/query.h"

#include <re2/re2.h>
#include <tree_sitter/api.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <string>

#include "base/check.h"
#include "languages/syntax/grammars.h"

namespace ez::languages {
namespace {

constexpr std::uint32_t kMaxOpenMatches = 1024;
constexpr std::size_t kMaxMatches = 1'000'000;

struct QueryPredicate {
  bool negated = false;
  std::vector<std::string_view> captures;  // the first is tested; a second is compared with it
  std::vector<std::string_view> words;
  std::unique_ptr<RE2> pattern;

  [[nodiscard]] bool holds(const Match& match) const {
    const Node* node = match[captures.front()];
    if (node == nullptr) return true;
    if (pattern) return RE2::PartialMatch({node->text.data(), node->text.size()}, *pattern) != negated;
    if (captures.size() == 1) return (std::ranges::find(words, node->text) != words.end()) != negated;
    const Node* other = match[captures.back()];
    return (other != nullptr && other->text == node->text) != negated;
  }
};

std::string_view capture_name(const TSQuery* query, std::uint32_t id) {
  std::uint32_t size = 0;
  const char* name = ts_query_capture_name_for_id(query, id, &size);
  return {name, size};
}

std::string_view query_word(const TSQuery* query, std::uint32_t id) {
  std::uint32_t size = 0;
  const char* word = ts_query_string_value_for_id(query, id, &size);
  return {word, size};
}

std::vector<QueryPredicate> predicates_of(const TSQuery* query, std::uint32_t pattern) {
  std::vector<QueryPredicate> all;
  std::uint32_t count = 0;
  const TSQueryPredicateStep* steps = ts_query_predicates_for_pattern(query, pattern, &count);
  for (std::uint32_t at = 0; at < count; ++at) {
    QueryPredicate& one = all.emplace_back();
    std::string_view name = query_word(query, steps[at].value_id);
    one.negated = name.starts_with("not-");
    if (one.negated) name.remove_prefix(4);
    while (steps[++at].type != TSQueryPredicateStepTypeDone) {
      if (steps[at].type == TSQueryPredicateStepTypeCapture) {
        one.captures.push_back(capture_name(query, steps[at].value_id));
      } else {
        one.words.push_back(query_word(query, steps[at].value_id));
      }
    }
    if (name == "match?" && !one.words.empty())
      one.pattern = std::make_unique<RE2>(std::string(one.words[0]));
    EZ_CHECK(!one.captures.empty() && (one.pattern ? one.pattern->ok() : is_listed("eq? any-of?", name)),
             "a query has an invalid predicate");
  }
  return all;
}

struct CompiledQuery {
  std::once_flag once;
  std::unique_ptr<TSQuery, void (*)(TSQuery*)> query{nullptr, ts_query_delete};
  std::vector<std::vector<QueryPredicate>> predicates;  // by pattern

  void compile(const Syntax& syntax, const std::string& file_name) {
    std::string text;
    for (const EmbeddedFile& file : query_files()) {
      if (file.path.ends_with(file_name) &&
          is_listed(syntax.queries, file.path.substr(0, file.path.size() - file_name.size())))
        text += file.bytes;
    }
    if (text.empty()) return;
    std::uint32_t offset = 0;
    TSQueryError error = TSQueryErrorNone;
    query.reset(ts_query_new(grammar_named(syntax.grammar), text.data(),
                             static_cast<std::uint32_t>(text.size()), &offset, &error));
    EZ_CHECK(query != nullptr,
             (file_name + " of " + std::string(syntax.name) + " is invalid at: " + text.substr(offset, 80))
                 .c_str());
    for (std::uint32_t pattern = 0; pattern < ts_query_pattern_count(query.get()); ++pattern)
      predicates.push_back(predicates_of(query.get(), pattern));
  }
};

const CompiledQuery& compiled_query(const Syntax& syntax, std::string_view name) {
  static std::mutex mutex;
  static std::map<std::pair<const Syntax*, std::string>, CompiledQuery> all;
  std::unique_lock lock(mutex);
  CompiledQuery& one = all[{&syntax, std::string(name)}];
  lock.unlock();
  std::call_once(one.once, [&] { one.compile(syntax, std::string(name) + ".scm"); });
  return one;
}

const Node* find_captured(const Tree& tree, TSNode source) {
  const std::span<const Node> nodes = tree.root().subtree();
  const auto first = std::ranges::lower_bound(nodes, ts_node_start_byte(source), {}, &Node::begin);
  const auto found = std::ranges::find(first, nodes.end(), source.id, &Node::id);
  return found == nodes.end() ? nullptr : &*found;
}

}  // namespace

const Node* Match::operator[](std::string_view name) const {
  const auto found = std::ranges::find(captures, name, &Capture::name);
  return found == captures.end() ? nullptr : found->node;
}

std::optional<std::vector<Match>> matches_of(const Tree& tree, std::string_view query) {
  if (tree.parsed() == nullptr) return std::nullopt;
  const CompiledQuery& compiled = compiled_query(*tree.syntax(), query);
  std::vector<Match> matches;
  if (!compiled.query) return matches;
  const std::unique_ptr<TSQueryCursor, void (*)(TSQueryCursor*)> cursor(ts_query_cursor_new(),
                                                                        ts_query_cursor_delete);
  ts_query_cursor_set_match_limit(cursor.get(), kMaxOpenMatches);
  ts_query_cursor_exec(cursor.get(), compiled.query.get(), ts_tree_root_node(tree.parsed()));
  TSQueryMatch found;
  Match match;
  for (std::size_t count = 0; ts_query_cursor_next_match(cursor.get(), &found); ++count) {
    if (count == kMaxMatches) return std::nullopt;
    match.captures.clear();
    for (const TSQueryCapture& capture : std::span(found.captures, found.capture_count)) {
      const Node* node = find_captured(tree, capture.node);
      if (node == nullptr) return std::nullopt;
      match.captures.push_back({capture_name(compiled.query.get(), capture.index), node});
    }
    const auto holds = [&](const QueryPredicate& predicate) { return predicate.holds(match); };
    if (std::ranges::all_of(compiled.predicates[found.pattern_index], holds)) matches.push_back(match);
  }
  if (ts_query_cursor_did_exceed_match_limit(cursor.get())) return std::nullopt;
  return matches;
}

}  // namespace ez::languages
