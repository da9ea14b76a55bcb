#include "languages/shell/empty_check.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/re2_text.h"
#include "languages/shell/script.h"

namespace ez::languages::shell {
namespace {

using ShellWords = std::span<const Word>;

constexpr int kMaxShellDepth = 8;  // of scripts inside scripts

bool has_listed_word(ShellWords words, std::string_view list) {
  return std::ranges::any_of(words, [&](const Word& word) { return is_listed(list, word.text); });
}

bool is_always_there(const Word& path) {
  return is_listed(". ./ .. / /tmp /workspace .git /dev/null $PWD $HOME", path.text);
}

// A `test` of constants, or of a path that every workspace has.
bool tests_nothing(ShellWords words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (is_always_there(words[i])) continue;
    if (words[i].expands || is_listed("-nt -ot -ef < >", words[i].text)) return false;
    const std::string& text = words[i].text;
    const bool of_file = text.size() == 2 && text[0] == '-' && !is_listed("-n -z -a -o", text);
    if (of_file && i + 1 < words.size() && !is_always_there(words[i + 1])) return false;
  }
  return true;
}

// The text of `python -c` or `node -e`.
bool only_prints(std::string_view code) {
  static const RE2 kIdle(
      R"((?:\s*(?:pass|[Tt]rue|[01]|import sys|assert True|(?:sys\.|process\.)?exit\(0?\))"
      R"(|print\(1\)|(?:print|console\.log)\( *(?:"[^"]*"|'[^']*')? *\))? *(?:[;\n]|$))*)");
  return RE2::FullMatch(re2_text(code), kIdle);
}

// Whether the status of that program says nothing about the work.
bool tells_nothing(const std::string& program, ShellWords words) {
  if (is_listed("true : echo printf pwd date sleep whoami id uname hostname env printenv cd export "
                "unset umask shopt mkdir touch tee break continue",
                program))
    return true;
  if (is_listed("test [ [[", program)) return tests_nothing(words);
  if (is_listed("ls cat head tail wc sort", program)) {
    return std::ranges::all_of(words, [](const Word& word) {
      return word.text.starts_with('-') || is_always_there(word) ||
             word.text.find_first_not_of("0123456789") == word.text.npos;
    });
  }
  if (words.empty()) return false;
  if (program == "rm") return has_listed_word(words, "-f -rf -fr");
  if (program == "find") return is_always_there(words[0]) && !has_listed_word(words, "-exec -execdir");
  if (program == "git" && is_listed("status log diff", words[0].text))
    return !has_listed_word(words, "--exit-code --quiet --check");
  const bool interprets = is_listed("python python3 node ruby perl", program);
  if (interprets && words.size() == 2 && is_listed("-c -e", words[0].text)) return only_prints(words[1].text);
  return (interprets || is_listed("git npm go cargo make java gcc pytest bash", program)) &&
         words.size() == 1 && is_listed("--version version -V --help", words[0].text);
}

// The ways in which a part of a script may end.
struct ShellEnds {
  bool passes = false;  // the script goes on, with status 0
  bool fails = false;   // it goes on with another status
  bool aborts = false;  // -e ends it
  bool exits_passing = false;
  bool exits_failing = false;

  [[nodiscard]] bool goes_on() const { return passes || fails; }
  void add_exits(const ShellEnds& other) {
    aborts = aborts || other.aborts;
    exits_passing = exits_passing || other.exits_passing;
    exits_failing = exits_failing || other.exits_failing;
  }
  void add(const ShellEnds& other) {
    passes = passes || other.passes;
    fails = fails || other.fails;
    add_exits(other);
  }
  // As a condition, where -e does not apply.
  [[nodiscard]] ShellEnds tested() const {
    return {passes || aborts, fails || aborts, false, exits_passing, exits_failing};
  }
  [[nodiscard]] ShellEnds in_subshell() const {
    return {passes || exits_passing, fails || aborts || exits_failing};
  }
};

constexpr ShellEnds kShellPasses{true, false};
constexpr ShellEnds kShellMayFail{true, true};

struct ShellOptions {
  bool errexit = true;
  bool pipefail = true;

  void take(ShellWords words) {
    for (std::size_t i = 0; i < words.size(); ++i) {
      const std::string& word = words[i].text;
      if (word.size() < 2 || (word[0] != '-' && word[0] != '+') || word[1] == '-') continue;
      const std::string name = word.ends_with('o') && i + 1 < words.size() ? words[i + 1].text : "";
      if (word.find('e') != word.npos || name == "errexit") errexit = word[0] == '-';
      if (name == "pipefail") pipefail = word[0] == '-';
    }
  }
};

class ShellFlow {
 public:
  ShellFlow(ShellOptions options, int depth) : options_(options), depth_(depth) {}

  ShellEnds of_script(std::string_view script) {
    const std::optional<Block> block = parse_script(script);
    if (!block || depth_ > kMaxShellDepth) return kShellMayFail;
    const ShellEnds ends = of_block(*block).in_subshell();
    return lost_ ? kShellMayFail : trapped_ ? kShellPasses : ends;
  }

 private:
  ShellEnds of_block(const Block& block) {
    ShellEnds all = kShellPasses;
    for (const List& list : block) {
      ShellEnds one = of_list(list);
      if (list.in_background) one = kShellPasses;
      if (!all.goes_on()) continue;
      one.add_exits(all);
      all = one;
    }
    return all;
  }

  ShellEnds of_list(const List& list) {
    ShellEnds all = kShellPasses;
    for (const Pipeline& pipeline : list.pipelines) {
      ShellEnds one = of_pipeline(pipeline.commands);
      if (pipeline.negated || &pipeline != &list.pipelines.back()) {
        one = one.tested();
        if (pipeline.negated) std::swap(one.passes, one.fails);
      } else if (options_.errexit && one.fails) {
        one.aborts = true;
        one.fails = false;
      }
      if (std::exchange(pipeline.after_failure ? all.fails : all.passes, false)) all.add(one);
    }
    return all;
  }

  ShellEnds of_pipeline(std::span<const Command> commands) {
    ShellEnds all = of_command(commands[0]);
    for (const Command& command : commands.subspan(1)) {
      const bool failed = options_.pipefail && all.in_subshell().fails;
      all = of_command(command).in_subshell();
      all.fails = all.fails || failed;
    }
    return all;
  }

  ShellEnds of_command(const Command& command) {
    using enum Command::Kind;
    if (command.kind == kGroup) return of_block(command.blocks[0]);
    if (command.kind == kIf) return of_if(command.blocks);
    ShellEnds ends = kShellPasses;
    if (command.kind == kSimple) {
      ends = of_simple_command(command);
      has_failed_ = has_failed_ || ends.fails;
    } else if (command.kind == kSubshell) {
      const ShellOptions outside = options_;
      ends = of_block(command.blocks[0]).in_subshell();
      options_ = outside;
    } else if (command.kind == kLoop && command.blocks.size() == 2 && !command.source.starts_with("select")) {
      ends.add_exits(of_block(command.blocks[0]).tested());
      ends.add(of_block(command.blocks[1]));
    } else {
      lost_ = true;
    }
    return ends;
  }

  ShellEnds of_if(std::span<const Block> blocks) {
    ShellEnds all;
    bool reached = true;
    for (; blocks.size() > 1; blocks = blocks.subspan(2)) {
      const ShellEnds condition = of_block(blocks[0]).tested(), branch = of_block(blocks[1]);
      if (reached) all.add_exits(condition);
      if (reached && condition.passes) all.add(branch);
      reached = reached && condition.fails;
    }
    const ShellEnds otherwise = blocks.empty() ? kShellPasses : of_block(blocks[0]);
    if (reached) all.add(otherwise);
    return all;
  }

  ShellEnds of_simple_command(const Command& command) {
    ShellWords words = command.words;
    lost_ = lost_ || command.source.find("=(") != std::string_view::npos;
    if (command.reads_file || command.source.find("<(") != std::string_view::npos ||
        (words.empty() && std::ranges::any_of(command.assignments, &Word::substitutes)))
      return kShellMayFail;
    while (words.size() > 1 && (is_listed("exec command builtin env time nice timeout", words[0].text) ||
                                words[0].text.find('=') != std::string::npos))
      words = words.subspan(words[0].text == "timeout" ? 2 : 1);
    if (words.empty()) return kShellPasses;
    std::string program = words[0].text;
    if (program.starts_with("/bin/") || program.starts_with("/usr/bin/"))
      program.erase(0, program.rfind('/') + 1);
    const ShellWords rest = words.subspan(1);
    if (program == "false") return {false, true};
    if (program == "exit") {
      const bool unknown = rest.empty() || rest[0].expands;
      const bool zero = unknown || rest[0].text == "0";
      const bool fails = unknown ? has_failed_ || (!rest.empty() && rest[0].text != "$?") : !zero;
      return {false, false, false, zero, fails};
    }
    if (program == "set") options_.take(rest);
    if (program == "trap" && has_listed_word(rest, "EXIT ERR 0")) trapped_ = rest[0].text == "exit 0";
    if (program == "set" || program == "trap") return kShellPasses;
    if (const Word* script = command.inner_script();
        script != nullptr && !script->expands && !rest.empty() && is_listed("eval sh bash", program)) {
      ShellOptions inner = program == "eval" ? options_ : ShellOptions{false, false};
      inner.take(rest.first(rest.size() - 1));
      return ShellFlow(inner, depth_ + 1).of_script(script->text);
    }
    return tells_nothing(program, rest) ? kShellPasses : kShellMayFail;
  }

  ShellOptions options_;
  int depth_;
  bool lost_ = false;        // in syntax that is not followed
  bool trapped_ = false;     // a trap ends it with status 0
  bool has_failed_ = false;  // an earlier command may have
};

}  // namespace

bool cannot_fail(std::string_view script) { return !ShellFlow({}, 0).of_script(script).fails; }

}  // namespace ez::languages::shell
