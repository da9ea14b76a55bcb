#include "checks/reading/test_code.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "base/check.h"
#include "checks/reading/check_text.h"
#include "checks/reading/word_set.h"
#include "languages/syntax/query.h"

namespace ez::agents::checks {
namespace {

TestCode::Roles role_of_capture(std::string_view name) {
  using enum TestCode::Role;
  static const std::unordered_map<std::string_view, TestCode::Role> kRoles{
      {"test", kTest},
      {"test.if_asserts", kTestIfAsserts},
      {"test.in_test_file", kTestInTestFile},
      {"function", kFunction},
      {"scope", kScope},
      {"link", kLink},
      {"open", kOpen},
      {"end", kEnd},
      {"replaces", kReplaces},
      {"attribute", kAttribute},
      {"makes_test", kMakesTest},
      {"for_tests", kForTests},
      {"framework", kFramework},
      {"product", kProduct},
      {"skip", kSkip},
      {"skip.file", kSkipFile},
      {"condition", kCondition},
      {"block", kBlock},
      {"block.tokens", kTokens},
      {"call", kCall},
      {"effect", kEffect},
      {"plain", kPlain},
      {"inert", kInert},
      {"assert", kAssert},
      {"guard", kGuard},
      {"output", kOutput},
      {"ignore", kIgnore}};
  if (name == "name" || name.starts_with('_')) return 0;
  const auto found = kRoles.find(name);
  EZ_CHECK(found != kRoles.end(), "tests.scm has an unknown capture");
  return found->second;
}

bool is_quote_byte(char c) { return c == '"' || c == '\'' || c == '`'; }

// With " around it and ' inside, and without the indentation of its lines.
void append_string_literal(std::string_view text, std::string& out) {
  const std::size_t first = text.find_first_of("\"'`"), last = text.find_last_of("\"'`");
  bool indented = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    indented = c == '\n' || c == '\r' || (indented && (c == ' ' || c == '\t'));
    if (is_quote_byte(c)) {
      out += first != last && (at == first || at == last) ? '"' : '\'';
    } else if (c == '\\' ? at + 2 >= text.size() || !is_quote_byte(text[at + 1]) : !indented || c == '\n') {
      out += c;
    }
  }
}

bool is_more_than_signs(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return is_word_byte(c) || c == '"'; });
}

}  // namespace

// What a statement is made of.
struct TestCode::Parts {
  struct Nested {
    const Node* node;
    bool is_argument;
  };
  TextSpan span;
  Roles roles = 0;  // of its own nodes
  std::vector<Nested> nested;
  std::vector<std::size_t> calls;  // where its own begin
};

TextSpan span_of_nodes(NodeRange nodes) {
  const languages::Node* last = nodes.data();
  while (!last->contains(nodes.back())) last += last->size;
  return {nodes.front().begin, last->end};
}

TestCode::TestCode(const languages::Syntax* syntax, std::string_view text, languages::LastParse* last)
    : tree_(syntax, text, last), roles_(root().size) {
  for (const languages::Token& token : languages::tokens_of(root())) {
    const auto begin = static_cast<std::size_t>(token.text.data() - text.data());
    if (!token.node->is_comment && !token.text.empty() && token.text != ";" && token.text != "\\")
      tokens_.push_back({{begin, begin + token.text.size()}, token.node->is_string});
  }
  const auto matches = languages::matches_of(tree_, "tests");
  if (!matches) return;
  for (const languages::Match& match : *matches) {
    const Node* item = nullptr;
    std::vector<const Node*> names;
    for (const auto& [name, node] : match.captures) {
      const Roles role = role_of_capture(name);
      roles_[node - &root()] |= role;
      if (role == kIgnore) ignore(node->subtree());
      if ((role & kItem) != 0) item = node;
      if (name == "name") names.push_back(node);
    }
    if (!names.empty()) names_.try_emplace(item, std::move(names));
  }
  is_read_ = has(root(), kBlock) || root().is_error;
}

std::string_view TestCode::problem() const {
  // It may well be valid, and newer than the grammar.
  if (std::ranges::any_of(root().subtree(), is_unparsed))
    return tree_.parsed() != nullptr ? "has syntax that ez cannot read" : tree_.problem();
  return is_read_ ? "" : "could not be searched for tests";
}

bool TestCode::has(NodeRange nodes, Roles roles) const {
  return std::ranges::any_of(nodes, [&](const Node& node) { return has(node, roles); });
}

std::vector<const TestCode::Node*> TestCode::names_of(const Node& item) const {
  const auto found = names_.find(&item);
  return found == names_.end() ? std::vector<const Node*>() : found->second;
}

std::size_t TestCode::first_token(std::size_t at) const {
  const auto is_before = [&](const CodeToken& token) { return token.span.begin < at; };
  return std::partition_point(tokens_.begin(), tokens_.end(), is_before) - tokens_.begin();
}

void TestCode::ignore(NodeRange nodes) {
  if (nodes.empty()) return;
  const TextSpan span = span_of_nodes(nodes);
  for (std::size_t i = first_token(span.begin); i < tokens_.size() && tokens_[i].span.end <= span.end; ++i)
    tokens_[i].is_ignored = true;
  for (const Node& node : nodes) roles_[&node - &root()] |= kIgnore;
}

std::string TestCode::without_layout(TextSpan span) const {
  std::string out;
  for (std::size_t i = first_token(span.begin); i < tokens_.size() && tokens_[i].span.begin < span.end; ++i) {
    const CodeToken& token = tokens_[i];
    if (token.is_ignored) continue;
    const std::string_view text = tree_.text().substr(token.span.begin, token.span.end - token.span.begin);
    if (out.ends_with(',') && contains(")]}", text)) out.pop_back();
    if (!out.empty() && is_word_byte(out.back()) && is_word_byte(text[0])) out += ' ';
    if (token.is_string) {
      append_string_literal(text, out);
    } else {
      out += text;
    }
  }
  if (out.ends_with(',')) out.pop_back();
  return out;
}

TestCode::Parts TestCode::parts_of(NodeRange nodes, const Node& self) const {
  Parts parts;
  parts.span = span_of_nodes(nodes);
  std::size_t calls_end = 0;
  for (std::size_t at = 0; at < nodes.size();) {
    const Node& node = nodes[at];
    const bool is_nested =
        &node > &self && (has(node, kBlock | kTokens | kEffect | kGuard) || is_unparsed(node) ||
                          (node.is_named && has(*node.parent, kBlock)));
    if (is_nested) {
      parts.nested.push_back({&node, node.begin < calls_end});
    } else if (has(node, kIgnore)) {
      parts.roles |= roles_[&node - &root()] & kHeading;
    } else {
      parts.roles |= roles_[&node - &root()];
      if (has(node, kCall) && &node >= &self && !has(node, kItem)) {
        parts.calls.push_back(node.begin);
        calls_end = std::max<std::size_t>(calls_end, node.end);
      }
    }
    at += is_nested || node.is_string || has(node, kIgnore) ? node.size : 1;
  }
  if (has(self, kInert)) parts.calls.clear();
  return parts;
}

void TestCode::add_lines(TextSpan span, const Parts& parts, std::vector<Statement>& out) const {
  for (std::size_t end = 0; span.begin < span.end; span.begin = end + 1) {
    end = std::min(tree_.text().substr(0, span.end).find('\n', span.begin), span.end);
    std::string text = without_layout({span.begin, end});
    // Brackets at its ends belong to the lines around it.
    text.erase(0, text.find_first_not_of("{}()],"));
    text.erase(text.find_last_not_of("{}") + 1);
    const auto calls =
        std::ranges::lower_bound(parts.calls, end) - std::ranges::lower_bound(parts.calls, span.begin);
    if (is_more_than_signs(text)) out.push_back({std::move(text), Assertion::kNone, calls});
  }
}

// A block that is given to a known assertion is a part of it. Other blocks follow as statements.
void TestCode::add_assertion(const Parts& parts, std::vector<Statement>& out) const {
  const bool is_known = (parts.roles & kAssert) != 0;
  std::string text;
  std::vector<const Node*> following;
  std::size_t at = parts.span.begin;
  for (const auto& [node, is_argument] : parts.nested) {
    if (is_known && is_argument) continue;
    text += without_layout({at, node->begin});
    at = node->end;
    following.push_back(node);
  }
  text += without_layout({at, parts.span.end});
  if (is_more_than_signs(text))
    out.push_back(
        {std::move(text), is_known ? Assertion::kKnown : Assertion::kPossible, std::ssize(parts.calls)});
  for (const Node* node : following) add_statement(node->subtree(), *node, out);
}

void TestCode::add_token_statements(const Node& block, std::vector<Statement>& out) const {
  std::size_t begin = block.begin + 1;
  const auto add_up_to = [&](std::size_t end) {
    std::string text = without_layout({std::exchange(begin, end + 1), end});
    if (is_more_than_signs(text)) out.push_back({std::move(text), Assertion::kPossible});
  };
  for (const Node* node = &block + 1; node < &block + block.size; node += node->size) {
    if (node->text == ";") add_up_to(node->begin);
  }
  add_up_to(block.end - 1);
}

void TestCode::add_statement(NodeRange nodes, const Node& self, std::vector<Statement>& out) const {
  if (has(self, kIgnore)) return;
  if (has(self, kTokens)) return add_token_statements(self, out);
  const Parts parts = parts_of(nodes, self);
  if (is_unparsed(self)) return out.push_back({without_layout(parts.span), Assertion::kUnparsed});
  if (has(self, kGuard))
    return out.push_back(
        {"fails if " + without_layout(parts.span), Assertion::kKnown, std::ssize(parts.calls)});
  const bool has_own_text = !has(self, kBlock) && (parts.roles & kHeading) == 0;
  // A test without a block is all assertion: `it('adds', () => same(add(1, 2), 3))`.
  const bool is_function = has(self, kItem & ~(kScope | kLink));
  const bool has_effect = is_function ? parts.nested.empty() : has(self, kCall | kEffect);
  const bool may_assert =
      (has_effect && !has(self, kPlain | kInert)) || (!is_function && (parts.roles & kAssert) != 0);
  if (has_own_text && may_assert) return add_assertion(parts, out);
  std::size_t at = parts.span.begin;
  for (const Parts::Nested& nested : parts.nested) {
    if (has_own_text) add_lines({at, nested.node->begin}, parts, out);
    add_statement(nested.node->subtree(), *nested.node, out);
    at = nested.node->end;
  }
  if (has_own_text) add_lines({at, parts.span.end}, parts, out);
}

std::vector<Statement> TestCode::statements(NodeRange nodes, const Node& item) const {
  std::vector<Statement> out;
  add_statement(nodes, item, out);
  return out;
}

}  // namespace ez::agents::checks
