// The syntax tree of a source file, from tree-sitter. A tree never changes; any thread may parse and read.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "languages/syntax/syntax.h"

struct TSTree;

namespace ez::languages {

inline constexpr std::size_t kMaxSourceBytes = 1 << 20;
inline constexpr std::size_t kMaxTreeDepth = 400;  // so a function may recurse over a tree
// Work is counted and not timed, so that a busy machine gives the same answer.
inline constexpr std::size_t kMaxParserSteps = 2'000'000;
inline constexpr std::size_t kMaxBytesScanned = 256 << 20;

// Lives in its tree, before its descendants: use it by reference.
struct Node {
  std::string_view kind;   // the grammar's name; for a keyword or sign, its text
  std::string_view field;  // what it is to its parent, such as "body"; may be empty
  std::string_view text;
  const Node* parent = nullptr;
  std::uint32_t begin = 0;  // in bytes
  std::uint32_t end = 0;
  std::uint32_t line = 0;    // of `begin`, from 0
  std::uint32_t size = 1;    // of subtree()
  std::uint16_t symbol = 0;  // the grammar's number for `kind`
  bool is_named = false;     // no keyword or sign
  bool is_comment = false;
  bool is_string = false;
  bool is_error = false;  // text that fits no rule, or a token that is missing

  // Itself and all below it, in the order of the text.
  [[nodiscard]] std::span<const Node> subtree() const { return {this, size}; }
  [[nodiscard]] bool contains(const Node& other) const { return this <= &other && &other < this + size; }
  [[nodiscard]] std::vector<const Node*> children() const;
  // Without comments.
  [[nodiscard]] std::vector<const Node*> named_children() const;
  // The first with that field, or null.
  [[nodiscard]] const Node* child(std::string_view field_name) const;
};

struct Token {
  std::string_view text;
  // A leaf, a string or a comment; or the node around text for which the grammar has no leaf.
  const Node* node = nullptr;
};
// All of the node's text but the blanks between tokens.
[[nodiscard]] std::vector<Token> tokens_of(const Node& node);

// Passed from one version of a file to the next, of which only the changes are then parsed. For one thread.
struct LastParse {
  std::string text;
  std::shared_ptr<const TSTree> tree;  // without errors
};

class Tree {
 public:
  // `text` outlives the tree. `syntax` may be null. `last` is used and then updated.
  Tree(const Syntax* syntax, std::string_view text, LastParse* last = nullptr);

  // Empty if all was parsed. Else why not, to follow the file's name: "has a syntax error".
  [[nodiscard]] std::string_view problem() const { return problem_; }
  // After a syntax error, what the parser made of the text. After any other problem, one error node.
  [[nodiscard]] const Node& root() const { return nodes_.front(); }
  [[nodiscard]] const Syntax* syntax() const { return syntax_; }
  [[nodiscard]] std::string_view text() const { return text_; }
  // Null if nothing was parsed.
  [[nodiscard]] const TSTree* parsed() const { return parsed_.get(); }

 private:
  [[nodiscard]] std::string_view parse(const LastParse* last);
  // False if the tree is too deep.
  [[nodiscard]] bool list_nodes();

  const Syntax* syntax_;
  std::string_view text_;
  std::string_view problem_;
  std::shared_ptr<const TSTree> parsed_;
  std::vector<Node> nodes_;
};

}  // namespace ez::languages
