#include "languages/syntax/tree.h"

#include <gtest/gtest.h>

#include "languages/syntax/query.h"

namespace ez::languages {
namespace {

TEST(SyntaxTree, EveryGrammarFitsTheRuntime) {
  for (const Syntax* syntax : all_syntaxes())
    EXPECT_EQ(Tree(syntax, "\n").problem().empty(), !syntax->grammar.empty()) << syntax->name;
}

TEST(SyntaxTree, HasFieldsAndTokens) {
  const Tree tree(syntax_of("a.py"), "\ndef f(a):  # why\n  return f'{a} b'\n");
  ASSERT_EQ(tree.problem(), "");
  const Node* name = tree.root().named_children().at(0)->child("name");
  EXPECT_EQ(name->text, "f");
  EXPECT_EQ(name->line, 1U);
  EXPECT_EQ(name->parent->kind, "function_definition");
  std::string tokens;
  for (const Token& token : tokens_of(tree.root())) tokens += std::string(token.text) + "|";
  EXPECT_EQ(tokens, "def|f|(|a|)|:|# why|return|f'{a} b'|");
}

TEST(SyntaxTree, ReadsCharactersOfSeveralBytesAnywhere) {
  std::string text;
  for (int i = 0; i < 600; ++i) text += "変数 = 1\n";
  EXPECT_EQ(Tree(syntax_of("a.py"), text).problem(), "");
}

TEST(SyntaxTree, QueriesApplyTheirPredicates) {
  const Tree tree(syntax_of("a.go"), "package a\nfunc helper() {}\nfunc TestA(t *testing.T) {}\n");
  const auto matches = matches_of(tree, "tests");
  std::string names;
  for (const Match& match : matches.value()) names += match["name"] ? match["name"]->text : "";
  EXPECT_EQ(names, "TestA");
}

TEST(SyntaxTree, SaysWhyATextIsNotParsed) {
  const Syntax* syntax = syntax_of("a.js");
  EXPECT_EQ(Tree(syntax, "f(1").problem(), "has a syntax error");
  EXPECT_EQ(Tree(syntax, std::string(kMaxSourceBytes + 1, ' ')).problem(), "is larger than 1 MiB");
  EXPECT_EQ(Tree(syntax, std::string(50'000, '[') + std::string(50'000, ']')).problem(),
            "is nested more than 400 levels deep");
  const Tree unknown(syntax_of("a.unknown"), "a b");
  EXPECT_TRUE(unknown.root().is_error);
  EXPECT_FALSE(matches_of(unknown, "tests"));
}

}  // namespace
}  // namespace ez::languages
