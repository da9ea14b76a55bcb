#include "languages/syntax/same_syntax.h"

#include <array>

#include "base/ascii.h"
#include "base/split.h"
#include "languages/syntax/tree.h"

namespace ez::languages {
namespace {

bool is_trailing_comma(const Token& token, const Token& next) {
  const Node* list = token.node->parent;
  // x[a,] has a tuple, and [a,,] a hole.
  return token.text == "," && (next.text == ")" || next.text == "]" || next.text == "}") && list != nullptr &&
         list->kind != "subscript" && list->text.find(",,") == std::string_view::npos;
}

std::string_view without_plain_quotes(const Token& token) {
  const std::string_view text = token.text;
  if (!token.node->is_string || text.size() < 2 || (text[0] != '"' && text[0] != '\'') ||
      text.back() != text[0])
    return text;
  const std::string_view inner = text.substr(1, text.size() - 2);
  return inner.find_first_of("\\\"'`$#{") == inner.npos ? inner : text;
}

bool is_mere_comment(const Tree& tree, const Token& token) {
  const Node* node = token.node;
  if (node->is_comment)
    return !has_match(token.text, R"(^(?://[a-z]+:|// \+build|/// *<|#!|/\* *(?:[@#]__|webpack)))");
  return tree.syntax()->doctests == Doctests::kPromptInside && node->is_string && node->parent != nullptr &&
         node->parent->kind == "expression_statement" && node->parent->size == node->size + 1 &&
         !contains(token.text, "{");
}

// Each token with the kinds of the nodes that begin at it, and its depth.
std::string outline_of(const Tree& tree, bool with_comments) {
  std::vector<Token> tokens = tokens_of(tree.root());
  // In Go, the comment before that import is a program in C.
  if (!with_comments && !contains(tree.text(), "import \"C\""))
    std::erase_if(tokens, [&](const Token& token) { return is_mere_comment(tree, token); });
  std::string out;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    if (i + 1 < tokens.size() && is_trailing_comma(token, tokens[i + 1])) continue;
    for (const Node* node = token.node; node != nullptr && !token.node->is_comment; node = node->parent)
      out +=
          node->parent != nullptr && (i == 0 || node->begin > tokens[i - 1].node->begin) ? node->kind : ".";
    const std::string_view text = token.node->is_comment ? strip(token.text) : without_plain_quotes(token);
    out.append(std::to_string(text.size())).append(":").append(text);
  }
  return out;
}

bool has_same_outline(std::string_view path, std::string_view before, std::string_view after,
                      bool with_comments) {
  const Syntax* syntax = syntax_of(path, before);
  if (syntax == nullptr) return false;
  const Tree one(syntax, before), other(syntax, after);
  return one.problem().empty() && other.problem().empty() &&
         outline_of(one, with_comments) == outline_of(other, with_comments);
}

}  // namespace

bool has_same_syntax(std::string_view path, std::string_view before, std::string_view after) {
  return has_same_outline(path, before, after, true);
}

bool has_same_code(std::string_view path, std::string_view before, std::string_view after) {
  return has_same_outline(path, before, after, false);
}

bool may_have_same_syntax(std::string_view patch) {
  std::array<int, 256> counts{};
  for (const std::string_view line : split_ended<std::string_view>(patch, '\n')) {
    if (!line.starts_with('+') && !line.starts_with('-')) continue;
    for (const char c : line.substr(1))
      counts[static_cast<unsigned char>(c)] += is_letter_or_digit(c) ? (line[0] == '+' ? 1 : -1) : 0;
  }
  return counts == std::array<int, 256>{};
}

}  // namespace ez::languages
