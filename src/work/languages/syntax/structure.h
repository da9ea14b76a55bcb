// What a source file defines and imports, by its language's query `structure`. The captures are listed in
// docs/contributing/languages.md. Pure.
#pragma once

#include <map>
#include <string>

#include "languages/syntax/tree.h"

namespace ez::languages {

// Counted from 0; `end` is not included.
struct LineRange {
  std::size_t begin = 0;
  std::size_t end = 0;
  [[nodiscard]] bool empty() const { return begin == end; }
};
[[nodiscard]] LineRange lines_between(const Node& first, const Node& last);

struct Definition {
  // A node that is captured as several of them is the first.
  enum class Kind { kImport, kFunction, kGroup, kConstant, kVariable, kLabel };
  Kind kind = Kind::kLabel;
  std::string name;             // may be empty
  std::string signature;        // tells it from others of its name
  const Node* node = nullptr;   // with its wrappers, so that its parent is the scope
  const Node* first = nullptr;  // `node`, or a decorator before it
  const Node* last = nullptr;   // its last token
  bool registers = false;       // a decorator may put it into a list whose order matters, as of routes
  std::map<std::string_view, const Node*> captures;

  [[nodiscard]] LineRange lines() const { return lines_between(*first, *last); }
  [[nodiscard]] bool is_block() const { return kind == Kind::kFunction || kind == Kind::kGroup; }
};

class Structure {
 public:
  // `text` outlives it.
  Structure(std::string_view path, std::string_view text);

  [[nodiscard]] const Tree& tree() const { return tree_; }
  // As Tree::problem(). After a syntax error, the rest has what was still recognised.
  [[nodiscard]] std::string_view problem() const { return problem_; }
  // In the order in which they begin.
  [[nodiscard]] const std::vector<Definition>& definitions() const { return definitions_; }
  [[nodiscard]] bool is(const Node& node, std::string_view capture) const;
  // How often each name is defined again in one scope, so that one definition hides the other. Assigning the
  // same value again does not count, nor does assigning to a variable that was used in between.
  [[nodiscard]] std::map<std::string, int> redefinitions() const;

 private:
  void complete(const Node& captured, Definition& definition) const;

  Tree tree_;
  std::string_view problem_;
  std::multimap<const Node*, std::string_view> captures_;
  std::vector<Definition> definitions_;
};

}  // namespace ez::languages
