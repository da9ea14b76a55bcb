// A shell script as lists of pipelines of commands. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "languages/syntax/syntax.h"

namespace ez::languages::shell {

struct Word {
  std::string_view source;   // its place in the script
  std::string text = "";     // without its quotes
  bool expands = false;      // it has a variable, a substitution or a pattern
  bool substitutes = false;  // it may run a command
};

struct List;
using Block = std::vector<List>;

struct Command {
  enum class Kind { kSimple, kGroup, kSubshell, kIf, kLoop, kCase, kFunction };
  Kind kind = Kind::kSimple;
  std::string_view source;
  std::vector<Word> assignments;
  std::vector<Word> words;    // of a function: its name
  std::vector<Block> blocks;  // of `if` and loops: each condition, and after it its branch
  bool reads_file = false;
  bool direct = true;  // it has the script's own input and output, and is no condition

  [[nodiscard]] std::string_view program() const;
  [[nodiscard]] bool is_condition(std::size_t block) const {
    return kind != Kind::kCase && block % 2 == 0 && block + 1 < blocks.size();
  }
  // What it hands to `sh -c` or `eval`; null: nothing.
  [[nodiscard]] const Word* inner_script() const;
};

struct Pipeline {
  bool after_failure = false;  // it follows `||`
  bool negated = false;
  std::vector<Command> commands = {};
};

struct List {
  std::vector<Pipeline> pipelines;
  bool in_background = false;
};

// `script` outlives the result. A workflow's `${{ insert }}` counts as a variable. Nullopt: it has a syntax
// error, or a form that the grammar misreads.
[[nodiscard]] std::optional<Block> parse_script(std::string_view script);

// The simple ones in their order, without those in substitutions. Empty: the script does not parse.
[[nodiscard]] std::vector<Command> commands_in(std::string_view script);

// The script without the pipelines of simple commands that `drops` selects by their place in it. Where the
// syntax needs a command, `:` stays. Nullopt: it does not parse.
[[nodiscard]] std::optional<std::string> without_pipelines(
    std::string_view script, const std::function<bool(std::string_view)>& drops);

}  // namespace ez::languages::shell
