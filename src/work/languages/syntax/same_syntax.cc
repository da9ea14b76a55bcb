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

// Each token with the kinds of the nodes that begin at it, and its depth.
std::string outline_of(const Tree& tree) {
  const std::vector<Token> tokens = tokens_of(tree.root());
  std::string out;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    if (i + 1 < tokens.size() && is_trailing_comma(token, tokens[i + 1])) continue;
    for (const Node* node = token.node; node != nullptr && !token.node->is_comment; node = node->parent)
      out += node->begin == token.node->begin && node->parent != nullptr ? node->kind : ".";
    const std::string_view text = token.node->is_comment ? strip(token.text) : without_plain_quotes(token);
    out.append(std::to_string(text.size())).append(":").append(text);
  }
  return out;
}

}  // namespace

bool has_same_syntax(std::string_view path, std::string_view before, std::string_view after) {
  const Syntax* syntax = syntax_of(path, before);
  if (syntax == nullptr) return false;
  const Tree one(syntax, before), other(syntax, after);
  return one.problem().empty() && other.problem().empty() && outline_of(one) == outline_of(other);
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
