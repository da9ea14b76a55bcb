#include "languages/syntax/query_patterns.h"

#include <tree_sitter/api.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/re2_text.h"
#include "languages/syntax/grammars.h"

namespace ez::languages {
namespace {

class QueryReader {
 public:
  QueryReader(const TSLanguage* grammar, std::string_view text) : grammar_(grammar), rest_(re2_text(text)) {
    next();
  }

  std::vector<QueryPattern> read() {
    std::vector<QueryPattern> all;
    while (!token_.empty()) {
      NodePattern root = read_pattern();
      all.push_back({std::move(root), std::exchange(predicates_, {})});
    }
    return all;
  }

 private:
  void expect(bool holds) const {
    EZ_CHECK(holds, ("a query is invalid at: " + token_ + std::string(rest_.substr(0, 80))).c_str());
  }

  // Returns the token that it leaves.
  std::string next() {
    static const RE2 kToken(R"re((?:\s|;.*)*("(?:[^"\\]|\\.)*"|\(#[\w?-]+|@[\w.]+|\w+:?|.?))re");
    std::string left = token_;
    RE2::Consume(&rest_, kToken, &token_);
    return left;
  }

  bool take(std::string_view sign) { return token_ == sign && !next().empty(); }

  std::string read_string() {
    expect(token_.starts_with('"'));
    const std::string quoted = next();
    std::string text;
    for (std::size_t at = 1; at + 1 < quoted.size(); ++at) {
      if (quoted[at] == '\\') expect(contains("\\\"", quoted.substr(++at, 1)));
      text += quoted[at];
    }
    return text;
  }

  void read_predicates() {
    while (token_.starts_with("(#")) {
      QueryPredicate& one = predicates_.emplace_back();
      one.negated = token_.starts_with("(#not-");
      const std::string name = next().substr(one.negated ? 6 : 2);
      while (token_.starts_with('@')) one.captures.push_back(next().substr(1));
      while (!take(")")) one.words.push_back(read_string());
      if (name == "match?" && !one.words.empty()) one.pattern = std::make_shared<RE2>(one.words[0]);
      expect(!one.captures.empty() && (one.pattern ? one.pattern->ok() : is_listed("eq? any-of?", name)));
    }
  }

  // A supertype stands for its subtypes.
  void allow_kind(const std::string& kind, bool is_named, NodePattern& out) const {
    const TSSymbol symbol =
        ts_language_symbol_for_name(grammar_, kind.data(), static_cast<std::uint32_t>(kind.size()), is_named);
    expect(symbol != 0 && symbol < out.symbols.size());
    out.symbols[symbol] = true;
    std::uint32_t count = 0;
    const TSSymbol* subtypes = ts_language_subtypes(grammar_, symbol, &count);
    expect(count > 0 || ts_language_symbol_type(grammar_, symbol) != TSSymbolTypeSupertype);
    for (const TSSymbol subtype : std::span(subtypes, count))
      allow_kind(ts_language_symbol_name(grammar_, subtype),
                 ts_language_symbol_type(grammar_, subtype) != TSSymbolTypeAnonymous, out);
  }

  // After its opening parenthesis.
  void read_node(NodePattern& out) {
    if (take("_")) {
      for (std::size_t i = 0; i < out.symbols.size(); ++i)
        out.symbols[i] = ts_language_symbol_type(grammar_, static_cast<TSSymbol>(i)) == TSSymbolTypeRegular;
    } else {
      allow_kind(next(), true, out);
    }
    bool anchored = false;
    for (read_predicates(); !take(")"); read_predicates()) {
      if (take(".")) {
        anchored = true;
      } else if (take("!")) {
        out.absent_fields.push_back(next());
      } else {
        const std::string field = token_.ends_with(':') ? next() : "";
        NodePattern& child = out.children.emplace_back(read_pattern());
        child.field = field.substr(0, field.find(':'));
        child.is_next = std::exchange(anchored, false);
      }
    }
    if (!out.children.empty()) out.children.back().is_last = anchored;
  }

  NodePattern read_pattern() {
    NodePattern out;
    out.symbols.resize(ts_language_symbol_count(grammar_));
    if (take("[")) {
      while (!take("]")) {
        const NodePattern& one = out.alternatives.emplace_back(read_pattern());
        for (std::size_t i = 0; i < out.symbols.size(); ++i)
          out.symbols[i] = out.symbols[i] || one.symbols[i];
      }
    } else if (take("_")) {
      out.symbols.flip();
    } else if (!take("(")) {
      allow_kind(read_string(), false, out);
    } else if (token_.find_first_of("([\"") == 0) {
      out = read_pattern();
      read_predicates();
      expect(take(")"));
    } else {
      read_node(out);
    }
    while (token_.starts_with('@')) out.captures.push_back(next().substr(1));
    return out;
  }

  const TSLanguage* grammar_;
  re2::StringPiece rest_;
  std::string token_;                       // empty at the end
  std::vector<QueryPredicate> predicates_;  // of the pattern that is being read
};

}  // namespace

bool QueryPredicate::holds(const Match& match) const {
  const Node* node = match[captures.front()];
  if (node == nullptr) return true;
  if (pattern) return RE2::PartialMatch(re2_text(node->text), *pattern) != negated;
  if (captures.size() == 1) return (std::ranges::find(words, node->text) != words.end()) != negated;
  const Node* other = match[captures.back()];
  return (other != nullptr && other->text == node->text) != negated;
}

std::string query_text(const Syntax& syntax, std::string_view query) {
  const std::string ending = std::string(query) + ".scm";
  std::string text;
  for (const EmbeddedFile& file : query_files()) {
    if (file.path.ends_with(ending) &&
        is_listed(syntax.queries, file.path.substr(0, file.path.size() - ending.size())))
      text += file.bytes;
  }
  return text;
}

std::vector<QueryPattern> patterns_of(const Syntax& syntax, std::string_view text) {
  return QueryReader(grammar_named(syntax.grammar), text).read();
}

}  // namespace ez::languages
