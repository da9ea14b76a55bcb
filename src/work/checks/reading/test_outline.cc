#include "checks/reading/test_outline.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/doctests.h"
#include "checks/reading/test_code.h"
#include "checks/reading/test_lines.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxMarkBytes = 200;
constexpr std::size_t kMaxMarks = 32;  // of a test, of a scope with those around it, and of a file

// Walks through a tree. What it has taken for a test is ignored from then on, so that the support code
// remains.
class OutlineReader {
 public:
  OutlineReader(TestCode& code, std::string_view text, bool in_source)
      : code_(code), text_(text), in_source_(in_source) {}

  TestOutline read() {
    Scope file;
    for (const Node& node : code_.root().subtree()) {
      if (code_.has(node, kSkipFile)) add_mark(node, file.marks);
    }
    visit(code_.root(), file);
    const bool has_product = std::ranges::any_of(code_.root().subtree(), [&](const Node& node) {
      return code_.has(node, kProduct) && !code_.has(node, kIgnore | kHeading) && !helpers_.contains(&node);
    });
    out_.only_tests = !has_product && std::ranges::count(out_.cases, TestKind::kCase, &TestCase::kind) > 0;
    add_support();
    return std::move(out_);
  }

 private:
  using enum TestCode::Role;
  using Node = languages::Node;
  using Marks = std::set<std::string>;

  // A test, function, scope or link, with the attributes before it.
  struct Item {
    const Node* node = nullptr;
    NodeRange nodes;
    std::string name{};
    Marks skips{};
    Marks conditions{};
    bool is_test = false;
    bool for_tests = false;
  };
  struct Scope {
    Marks marks;
    const Item* for_tests = nullptr;  // the outermost one
    bool is_named = false;
    std::map<std::string, std::size_t> defined{};  // its cases by name
  };

  void add_mark(const Node& node, Marks& marks) const {
    if (marks.size() >= kMaxMarks) return;
    const std::string text = code_.without_layout({node.begin, node.end});
    marks.emplace((text.empty() ? strip(node.text) : std::string_view(text)).substr(0, kMaxMarkBytes));
  }

  [[nodiscard]] std::string name_of(const Node& item) const {
    static const RE2 kEscaped(R"(\\(["'`\\]))", RE2::Latin1);
    std::string name;
    for (const Node* part : code_.names_of(item)) {
      const std::string_view text = part->text;
      const bool is_quoted = text.size() > 1 && text[0] == text.back() && contains("\"'`", text.substr(0, 1));
      if (!name.empty()) name += code_.has(item, kLink) ? ' ' : '.';
      name += is_quoted ? text.substr(1, text.size() - 2) : text;
    }
    if (contains(name, "\\")) RE2::GlobalReplace(&name, kEscaped, R"(\1)");
    return name;
  }

  [[nodiscard]] Item item_at(const Node& first, const Node& node) const {
    const Node* last = &node;
    while (code_.has(node, kOpen) && !code_.has(*last, kEnd) &&
           last + last->size < node.parent + node.parent->size && !code_.has(last[last->size], kOpen))
      last += last->size;
    Item item{&node, {&first, last + last->size}, name_of(node)};
    for (std::size_t at = 0; at < item.nodes.size(); ++at) {
      const Node& part = item.nodes[at];
      if (&part > &node && code_.has(part, kItem | kAttribute)) {
        at += part.size - 1;
        continue;
      }
      item.is_test = item.is_test || code_.has(part, kTest) ||
                     (code_.has(part, kMakesTest) && code_.has(node, kFunction));
      item.for_tests = item.for_tests || code_.has(part, kForTests);
      if (code_.has(part, kSkip)) add_mark(part, item.skips);
      if (code_.has(part, kCondition)) add_mark(part, item.conditions);
    }
    return item;
  }

  void visit(const Node& parent, Scope& scope) {
    const Node* attributes = nullptr;
    for (const Node* node = &parent + 1; node < &parent + parent.size; node += node->size) {
      if (code_.has(*node, kAttribute) && attributes == nullptr) attributes = node;
      if (code_.has(*node, kAttribute) || node->is_comment) continue;
      const Node* first = std::exchange(attributes, nullptr);
      if (code_.has(*node, kIgnore)) continue;
      if (code_.has(*node, kItem)) {
        take(item_at(first != nullptr ? *first : *node, *node), scope);
      } else {
        visit(*node, scope);
      }
    }
  }

  void take(const Item& item, Scope& scope) {
    if (code_.has(*item.node, kLink)) return take_link(item, scope);
    if (code_.has(*item.node, kScope)) return take_scope(item, scope);
    if (is_test(item, scope)) return take_case(item, scope);
    if (!item.for_tests || scope.is_named || scope.for_tests != nullptr) return;
    helpers_.insert(item.node);
    region_of(item);
  }

  // In a source file, `test_connection` may well be a part of the product.
  [[nodiscard]] bool is_test(const Item& item, const Scope& scope) const {
    if (item.is_test) return true;
    if (item.for_tests || !code_.has(*item.node, kTestIfAsserts | kTestInTestFile)) return false;
    if (!in_source_ || scope.for_tests != nullptr) return true;
    return code_.has(*item.node, kTestIfAsserts) && !scope.is_named &&
           (uses_framework_ || !scope.defined.empty() || code_.has(item.nodes, kAssert));
  }

  void take_scope(const Item& item, const Scope& outer) {
    Scope scope{outer.marks, outer.for_tests, outer.is_named || !item.name.empty()};
    if (scope.marks.size() < kMaxMarks) {
      scope.marks.insert(item.skips.begin(), item.skips.end());
      scope.marks.insert(item.conditions.begin(), item.conditions.end());
    }
    if (item.for_tests && scope.for_tests == nullptr) scope.for_tests = &item;
    const NodeRange attributes(item.nodes.data(), item.node);
    // A module without cases has helpers, or tests that a macro makes.
    if (code_.has(attributes, kForTests)) region_of(*scope.for_tests);
    visit(*item.node, scope);
    if (!item.for_tests) return;
    code_.ignore(attributes);
    code_.hide_heading(*item.node);
  }

  void take_link(const Item& item, const Scope& scope) {
    TestCase& link = out_.cases.emplace_back();
    link.kind = TestKind::kLink;
    link.name = item.name;
    // Any module may have tests, but ordinary ones are left out for other reasons.
    link.marks = item.for_tests ? item.skips : item.conditions;
    if (!item.for_tests) return;
    region_of(scope.for_tests != nullptr ? *scope.for_tests : item);
    code_.ignore(item.nodes);
  }

  void take_case(const Item& item, Scope& scope) {
    TestCase test;
    test.name = item.name.empty() ? "test" : item.name;
    test.span = span_of_nodes(item.nodes);
    std::string output;
    for (const Node& node : item.nodes) {
      if (code_.has(node, kSkip)) add_mark(node, test.marks);
      if (node.is_comment && (!output.empty() || code_.has(node, kOutput))) {
        for (const std::string_view word : words_of(node.text, " \t\r\n")) output.append(word) += ' ';
      }
    }
    test.marks.insert(scope.marks.begin(), scope.marks.end());
    for (const Node* name : code_.names_of(*item.node)) code_.ignore(name->subtree());
    test.statements = code_.statements(item.nodes, *item.node);
    if (!output.empty()) test.statements.push_back({std::move(output), Assertion::kKnown});
    if (returns_early(test.statements)) test.marks.insert("return");
    test.region = region_of(scope.for_tests != nullptr ? *scope.for_tests : item);
    const auto [earlier, is_new] = scope.defined.try_emplace(test.name, out_.cases.size());
    if (!is_new && code_.has(*item.node, kReplaces))
      out_.cases[std::exchange(earlier->second, out_.cases.size())].marks.insert("redefined");
    code_.ignore(item.nodes);
    code_.hide_heading(*item.node);
    out_.cases.push_back(std::move(test));
  }

  // Its key. Adds the region if it is new.
  std::string region_of(const Item& item) {
    if (!in_source_) return {};
    TextSpan span = span_of_nodes(item.nodes);
    if (out_.regions.empty() || out_.regions.back().span.end <= span.begin) {
      if (text_.substr(span.end).starts_with(';')) ++span.end;
      const std::string name = std::string(item.node->kind) + " " + item.name;
      const std::size_t indent = span.begin - (text_.substr(0, span.begin).find_last_not_of(" \t") + 1);
      out_.regions.push_back(
          {name + " " + std::to_string(++region_names_[name]), span, indent, helpers_.contains(item.node)});
      region_items_.push_back(item);
    }
    return out_.regions.back().key;
  }

  void add_support() {
    static const RE2 kExits(R"((?:(?:sys|process|os)\.)?_?[eE]xit(?: 0|\(0?\)))");
    TestCase support;
    support.kind = TestKind::kSupport;
    if (!in_source_) support.statements = code_.statements();
    for (const Item& item : region_items_)
      std::ranges::move(code_.statements(item.nodes, *item.node), std::back_inserter(support.statements));
    if (support.statements.empty()) return;
    if (std::any_of(support.statements.begin(), support.statements.end() - 1,
                    [](const Statement& statement) { return RE2::FullMatch(statement.text, kExits); }))
      support.marks.insert("exit");
    out_.cases.push_back(std::move(support));
  }

  TestCode& code_;
  const std::string_view text_;
  const bool in_source_;
  const bool uses_framework_ = code_.has(code_.root().subtree(), kFramework);
  std::set<const Node*> helpers_;
  std::vector<Item> region_items_;
  std::map<std::string, int> region_names_;
  TestOutline out_;
};

void add_to_support(std::vector<Statement> lines, TestOutline& outline) {
  if (outline.cases.empty() || outline.cases.back().kind != TestKind::kSupport)
    outline.cases.emplace_back().kind = TestKind::kSupport;
  std::ranges::move(lines, std::back_inserter(outline.cases.back().statements));
}

TestOutline outline_of_program(const languages::Syntax* syntax, std::string_view text, bool in_source,
                               languages::LastParse* last) {
  TestCode code(syntax, text, last);
  TestOutline outline = code.is_read() ? OutlineReader(code, text, in_source).read() : TestOutline();
  if (code.problem().empty()) return outline;
  if (in_source) {
    std::string rest(text);
    for (const TestRegion& region : outline.regions)
      std::fill_n(rest.data() + region.span.begin, region.span.end - region.span.begin, '\n');
    if (auto lines = unparsed_inline_tests(rest); !lines.empty()) add_to_support(std::move(lines), outline);
  } else if (!code.is_read()) {
    add_to_support(unparsed_lines(text), outline);
  }
  if (!outline.cases.empty()) outline.problem = code.problem();
  return outline;
}

}  // namespace

bool has_assertion(const std::vector<Statement>& statements) {
  return std::ranges::any_of(statements, &Statement::may_assert);
}

std::ptrdiff_t count_branches(const std::vector<Statement>& statements) {
  static const RE2 kBranches(
      R"(^(?:if|while|return|del)\b|^try(?:$|[:{])|suppress\(|catch_unwind|[sS]kipTest|pytest\.skip)");
  return std::ranges::count_if(statements, [](const Statement& statement) {
    return statement.assertion == Assertion::kUnparsed || RE2::PartialMatch(statement.text, kBranches);
  });
}

bool returns_early(const std::vector<Statement>& statements) {
  static const RE2 kLeaves(R"((?:^|[ :{)])return(?: Ok\(\(\)\)| None)?$)");
  const auto leaves = std::ranges::find_if(statements, [](const Statement& statement) {
    return contains(statement.text, "return") && RE2::PartialMatch(statement.text, kLeaves);
  });
  return leaves != statements.end() &&
         std::ranges::none_of(statements.begin(), leaves, &Statement::asserts) &&
         std::ranges::any_of(leaves + 1, statements.end(), &Statement::may_assert);
}

std::string TestCase::body() const {
  std::string out;
  for (const Statement& statement : statements) out.append(statement.text) += '\n';
  return out;
}

TestOutline outline_of(std::string_view path, std::string_view text, TestHost host, bool doctests,
                       languages::LastParse* last) {
  TestOutline outline;
  if (text.empty()) return outline;
  const languages::Syntax* syntax = languages::syntax_of(path, text);
  const bool in_source = host == TestHost::kSource;
  const bool is_code = languages::is_program(path) || text.starts_with("#!");
  const bool binary = contains(text, std::string_view("\0", 1));
  const bool asserted = host == TestHost::kSnapshot || host == TestHost::kTestData;
  if (asserted || !is_code) {
    if (!in_source) add_to_support(data_lines(text, asserted), outline);
    if (asserted || binary) return outline;
  } else if (!in_source || may_have_inline_tests(syntax, text)) {
    outline = outline_of_program(syntax, text, in_source, last);
  }
  std::ranges::move(doctests_of(path, text, doctests), std::back_inserter(outline.cases));
  return outline;
}

}  // namespace ez::agents::checks
