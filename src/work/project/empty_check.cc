#include "project/empty_check.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/split.h"
#include "project/shell_tokens.h"

namespace ez::planning {
namespace {

using ShellWords = std::span<const ShellToken>;

constexpr int kMaxShellDepth = 32;

// `list`: words with a blank before and after each.
bool is_listed_word(std::string_view word, std::string_view list) {
  return word.find(' ') == word.npos && list.find(" " + std::string(word) + " ") != list.npos;
}

bool has_listed_word(ShellWords words, std::string_view list) {
  return std::ranges::any_of(words, [&](const ShellToken& word) { return is_listed_word(word.text, list); });
}

bool is_always_there(const ShellToken& path) {
  return is_listed_word(path.text, " . ./ .. / /tmp /workspace .git /dev/null $PWD $HOME ");
}

// A `test` of constants, or of a path that every workspace has.
bool tests_nothing(ShellWords words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (is_always_there(words[i])) continue;
    if (words[i].expands || is_listed_word(words[i].text, " -nt -ot -ef ")) return false;
    const std::string& text = words[i].text;
    const bool of_file = text.size() == 2 && text[0] == '-' && !is_listed_word(text, " -n -z -a -o ");
    if (of_file && i + 1 < words.size() && !is_always_there(words[i + 1])) return false;
  }
  return true;
}

// The text of `python -c` or `node -e`.
bool only_prints(std::string_view code) {
  std::string bare;
  char quote = 0;
  for (const char c : code) {
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c != ' ') {
      bare += c == '\n' ? ';' : c;
    }
  }
  return std::ranges::all_of(split_between(bare, ';'), [](const std::string& statement) {
    return statement.empty() ||
           is_listed_word(statement,
                          " pass True true 0 1 print() print(1) console.log() exit() exit(0) importsys "
                          "sys.exit() sys.exit(0) process.exit() process.exit(0) assertTrue ");
  });
}

// Whether the status of that program says nothing about the work.
bool tells_nothing(const std::string& program, ShellWords words) {
  if (is_listed_word(program,
                     " true : echo printf pwd date sleep whoami id uname hostname env printenv cd export "
                     "unset umask shopt mkdir touch tee break continue "))
    return true;
  if (is_listed_word(program, " test [ [[ ")) return tests_nothing(words);
  if (is_listed_word(program, " ls cat head tail wc sort ")) {
    return std::ranges::all_of(words, [](const ShellToken& word) {
      return word.text.starts_with('-') || is_always_there(word) ||
             word.text.find_first_not_of("0123456789") == word.text.npos;
    });
  }
  if (words.empty()) return false;
  if (program == "rm") return has_listed_word(words, " -f -rf -fr ");
  if (program == "find") return is_always_there(words[0]) && !has_listed_word(words, " -exec -execdir ");
  if (program == "git" && is_listed_word(words[0].text, " status log diff "))
    return !has_listed_word(words, " --exit-code --quiet --check ");
  const bool interprets = is_listed_word(program, " python python3 node ruby perl ");
  if (interprets && words.size() == 2 && is_listed_word(words[0].text, " -c -e "))
    return only_prints(words[1].text);
  return (interprets || is_listed_word(program, " git npm go cargo make java gcc pytest bash ")) &&
         words.size() == 1 && is_listed_word(words[0].text, " --version version -V --help ");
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
  ShellFlow(std::string_view script, ShellOptions options, int depth)
      : tokens_(shell_tokens(script)), options_(options), depth_(depth) {}

  ShellEnds of_script() {
    const ShellEnds ends = of_list().in_subshell();
    if (lost_ || at_ < tokens_.size()) return kShellMayFail;
    return trapped_ ? kShellPasses : ends;
  }

 private:
  [[nodiscard]] bool sees(std::string_view list) const {
    return at_ < tokens_.size() && !tokens_[at_].quoted &&
           tokens_[at_].kind != ShellToken::Kind::kRedirection && is_listed_word(tokens_[at_].text, list);
  }
  bool take(std::string_view list) {
    if (!sees(list)) return false;
    ++at_;
    return true;
  }
  void expect(std::string_view list) { lost_ = !take(list) || lost_; }
  void skip_line_ends() {
    while (take(" ; ")) continue;
  }

  ShellEnds of_list() {
    ShellEnds all = kShellPasses;
    for (skip_line_ends(); at_ < tokens_.size() && !lost_ && !sees(" ) } then elif else fi do done ");
         skip_line_ends()) {
      ShellEnds one = of_and_or();
      if (take(" & ")) one = kShellPasses;
      if (!all.goes_on()) continue;
      one.add_exits(all);
      all = one;
    }
    return all;
  }

  ShellEnds of_and_or() {
    ShellEnds all;
    bool reached = true;
    while (true) {
      const bool negated = take(" ! ");
      ShellEnds one = of_pipeline();
      if (negated || sees(" && || ")) {
        one = one.tested();
        if (negated) std::swap(one.passes, one.fails);
      } else if (options_.errexit && one.fails) {
        one.aborts = true;
        one.fails = false;
      }
      if (reached) all.add(one);
      if (lost_ || !sees(" && || ")) return all;
      reached = std::exchange(tokens_[at_++].text == "&&" ? all.passes : all.fails, false);
      skip_line_ends();
    }
  }

  ShellEnds of_pipeline() {
    ShellEnds all = of_command();
    while (!lost_ && take(" | ")) {
      skip_line_ends();
      const bool failed = options_.pipefail && all.in_subshell().fails;
      all = of_command().in_subshell();
      all.fails = all.fails || failed;
    }
    return all;
  }

  ShellEnds of_command() {
    lost_ = lost_ || depth_ > kMaxShellDepth || sees(" case function select ");
    if (lost_) return kShellMayFail;
    if (!sees(" ( { if for while until ")) return of_simple_command();
    ++depth_;
    const ShellEnds ends = of_compound(tokens_[at_++].text);
    --depth_;
    while (at_ < tokens_.size() && tokens_[at_].kind == ShellToken::Kind::kRedirection) ++at_;
    return ends;
  }

  ShellEnds of_compound(const std::string& first) {
    if (first == "if") return of_if();
    const ShellOptions outside = options_;
    if (first == "(" || first == "{") {
      const ShellEnds inside = of_list();
      expect(first == "(" ? " ) " : " } ");
      if (first == "{") return inside;
      options_ = outside;
      return inside.in_subshell();
    }
    ShellEnds ends = kShellPasses;
    if (first != "for") ends.add_exits(of_list().tested());
    while (first == "for" && at_ < tokens_.size() && !sees(" do ")) ++at_;
    expect(" do ");
    ends.add(of_list());
    expect(" done ");
    return ends;
  }

  ShellEnds of_if() {
    ShellEnds all;
    bool reached = true;
    do {
      const ShellEnds condition = of_list().tested();
      expect(" then ");
      const ShellEnds branch = of_list();
      if (reached) all.add_exits(condition);
      if (reached && condition.passes) all.add(branch);
      reached = reached && condition.fails;
    } while (!lost_ && take(" elif "));
    const ShellEnds otherwise = take(" else ") ? of_list() : kShellPasses;
    if (reached) all.add(otherwise);
    expect(" fi ");
    return all;
  }

  ShellEnds of_simple_command() {
    std::vector<ShellToken> words;
    bool reads = false, assigns_output = false, in_brackets = sees(" [[ ");
    const std::size_t first = at_;
    for (; at_ < tokens_.size() && (in_brackets || tokens_[at_].kind != ShellToken::Kind::kOperator); ++at_) {
      const ShellToken& token = tokens_[at_];
      if (token.text == "]]") in_brackets = false;
      if (token.kind == ShellToken::Kind::kRedirection) {
        reads = reads || token.substitutes || in_brackets;
      } else if (words.empty() && token.text.find('=') != token.text.npos && token.text[0] != '(') {
        assigns_output = assigns_output || token.substitutes;
      } else {
        words.push_back(token);
      }
    }
    lost_ = lost_ || at_ == first || sees(" ( ");
    const bool opaque = reads || (words.empty() && assigns_output);
    const ShellEnds ends = opaque ? kShellMayFail : of_words(words);
    has_failed_ = has_failed_ || ends.fails;
    return ends;
  }

  ShellEnds of_words(ShellWords words) {
    while (words.size() > 1 &&
           (is_listed_word(words[0].text, " exec command builtin env time nice timeout ") ||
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
    if (program == "trap" && has_listed_word(rest, " EXIT ERR 0 ")) trapped_ = rest[0].text == "exit 0";
    if (program == "set" || program == "trap") return kShellPasses;
    if (program == "eval" && rest.size() == 1 && !rest[0].expands)
      return ShellFlow(rest[0].text, options_, depth_ + 1).of_script();
    if (is_listed_word(program, " sh bash ") && rest.size() > 1 && !rest.back().expands &&
        is_listed_word(rest[rest.size() - 2].text, " -c -ec -lc -euc -xc ")) {
      ShellOptions inner{false, false};
      inner.take(rest.first(rest.size() - 1));
      return ShellFlow(rest.back().text, inner, depth_ + 1).of_script();
    }
    return tells_nothing(program, rest) ? kShellPasses : kShellMayFail;
  }

  const std::vector<ShellToken> tokens_;
  std::size_t at_ = 0;
  ShellOptions options_;
  int depth_;
  bool lost_ = false;        // in syntax that is not followed
  bool trapped_ = false;     // a trap ends it with status 0
  bool has_failed_ = false;  // an earlier command may have
};

}  // namespace

bool cannot_fail(std::string_view script) { return !ShellFlow(script, {}, 0).of_script().fails; }

}  // namespace ez::planning
