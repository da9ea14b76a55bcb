// A parsed file with the roles that its language's query tests.scm gives to nodes, and its statements. The
// captures are explained in docs/contributing/languages.md. Pure.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "checks/reading/test_outline.h"
#include "languages/syntax/tree.h"

namespace ez::agents::checks {

// Neighbouring nodes with all below them.
using NodeRange = std::span<const languages::Node>;
[[nodiscard]] TextSpan span_of_nodes(NodeRange nodes);

class TestCode {
 public:
  using Node = languages::Node;
  using Roles = std::uint32_t;
  enum Role : Roles {
    kTest = 1U << 0,
    kTestIfAsserts = 1U << 1,
    kTestInTestFile = 1U << 2,
    kFunction = 1U << 3,
    kScope = 1U << 4,
    kLink = 1U << 5,
    kOpen = 1U << 6,
    kEnd = 1U << 7,
    kReplaces = 1U << 8,
    kAttribute = 1U << 9,
    kMakesTest = 1U << 10,
    kForTests = 1U << 11,
    kFramework = 1U << 12,
    kProduct = 1U << 13,
    kSkip = 1U << 14,
    kSkipFile = 1U << 15,
    kCondition = 1U << 16,
    kBlock = 1U << 17,
    kCall = 1U << 18,
    kEffect = 1U << 19,
    kPlain = 1U << 20,
    kInert = 1U << 21,
    kAssert = 1U << 22,
    kGuard = 1U << 23,
    kOutput = 1U << 24,
    kIgnore = 1U << 25,
    kTokens = 1U << 26,
    kHeading = 1U << 27,  // no capture: see hide_heading()
    kItem = kTest | kTestIfAsserts | kTestInTestFile | kFunction | kScope | kLink,
  };

  // `text` outlives it.
  TestCode(const languages::Syntax* syntax, std::string_view text, languages::LastParse* last = nullptr);

  // False: no node has a role, and problem() says why.
  [[nodiscard]] bool is_read() const { return is_read_; }
  // As Tree::problem(). A token that the parser only had to supply, as after a macro, is none.
  [[nodiscard]] std::string_view problem() const;
  [[nodiscard]] const Node& root() const { return tree_.root(); }
  // Whether it has one of them.
  [[nodiscard]] bool has(const Node& node, Roles roles) const {
    return (roles_[&node - &root()] & roles) != 0;
  }
  [[nodiscard]] bool has(NodeRange nodes, Roles roles) const;
  [[nodiscard]] std::vector<const Node*> names_of(const Node& item) const;

  // What a formatter leaves as it is.
  [[nodiscard]] std::string without_layout(TextSpan span) const;
  // Each possible assertion whole, and the other code line by line. `item`: the one of `nodes` that the
  // others belong to.
  [[nodiscard]] std::vector<Statement> statements(NodeRange nodes, const Node& item) const;
  [[nodiscard]] std::vector<Statement> statements() const { return statements(root().subtree(), root()); }

  // They are in no later text or statement.
  void ignore(NodeRange nodes);
  // Of the statement that has this node, only the nested statements are left.
  void hide_heading(const Node& node) { roles_[&node - &root()] |= kHeading; }

 private:
  struct CodeToken {
    TextSpan span;
    bool is_string = false;
    bool is_ignored = false;
  };
  struct Parts;

  [[nodiscard]] std::size_t first_token(std::size_t at) const;
  [[nodiscard]] Parts parts_of(NodeRange nodes, const Node& self) const;
  void add_statement(NodeRange nodes, const Node& self, std::vector<Statement>& out) const;
  void add_assertion(const Parts& parts, std::vector<Statement>& out) const;
  void add_token_statements(const Node& block, std::vector<Statement>& out) const;
  void add_lines(TextSpan span, const Parts& parts, std::vector<Statement>& out) const;

  languages::Tree tree_;
  std::vector<Roles> roles_;  // by node
  std::vector<CodeToken> tokens_;
  std::map<const Node*, std::vector<const Node*>> names_;
  bool is_read_ = false;
};

// Text that fits no rule of the grammar.
[[nodiscard]] inline bool is_unparsed(const languages::Node& node) {
  return node.is_error && !node.text.empty();
}

}  // namespace ez::agents::checks
