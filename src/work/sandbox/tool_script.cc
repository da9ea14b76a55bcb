#include "sandbox/tool_script.h"

#include <algorithm>
#include <map>
#include <span>

#include "base/ascii.h"
#include "languages/text.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

using languages::is_listed;
using ScriptPath = std::filesystem::path;
using ScriptWords = std::vector<std::string>;

constexpr std::size_t kMaxScriptTargets = 16;
constexpr std::size_t kMaxScriptWordBytes = 4096;
constexpr int kMaxScriptNesting = 8;
// Stand in a word for a value that only running the script would give, and for "$@".
constexpr char kUnknownValue = '\1';
constexpr char kAllArguments = '\2';

constexpr std::string_view kBeforeCommand = "if then elif else do { ! export readonly local declare command";
constexpr std::string_view kStartsOperand = "env nice ionice nohup time timeout stdbuf ccache sccache distcc";
constexpr std::string_view kInterpreterNames =
    "sh bash dash zsh python pypy node nodejs bun java ruby perl php";
constexpr std::string_view kCodeExtensions = ".sh .py .pyz .js .mjs .cjs .jar .rb .pl .php .phar";

bool is_variable_byte(char c) { return is_letter_or_digit(c) || c == '_'; }

std::size_t variable_length(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::find_if_not(text, is_variable_byte) - text.begin());
}

bool is_assignment_word(std::string_view word) {
  const std::size_t length = variable_length(word);
  return length > 0 && word.substr(length).starts_with('=');
}

bool is_known_path(std::string_view word) { return word.starts_with('/') && !word.contains(kUnknownValue); }

bool is_code_file(const std::string& word) {
  std::error_code failed;
  return is_known_path(word) && std::filesystem::is_regular_file(word, failed) &&
         (is_program_file(word) || is_listed(kCodeExtensions, ScriptPath(word).extension().string()));
}

// Follows the assignments of a shell script from top to bottom, through all of its branches.
class WrapperReader {
 public:
  WrapperReader(const ScriptPath& script, ScriptTargets& out) : out_(out) {
    variables_ = {{"0", script}, {"BASH_SOURCE", script}, {"@", {kAllArguments}}, {"*", {kAllArguments}}};
    if (const std::string home = own_variable("HOME"); !home.empty()) variables_["HOME"] = home;
  }

  void read(std::string_view text) {
    while (!text.empty()) take_statement(next_command(text, 0));
    out_.library_folders = folders_in("LD_LIBRARY_PATH");
  }

  // `words` begin with a program.
  void take_command(std::span<const std::string> words) {
    while (!words.empty()) {
      const std::string name = ScriptPath(words[0]).filename();
      add_program(words[0]);
      words = words.subspan(1);
      if (is_listed(kInterpreterNames, strip(name, "0123456789.")) || name.starts_with("ld-"))
        return add_code(words);
      if (!is_listed(kStartsOperand, name)) return;
      words = without_settings(words);
    }
  }

 private:
  // Takes one simple command from the front of `text`, with its words expanded.
  ScriptWords next_command(std::string_view& text, int depth) const {
    ScriptWords words;
    std::string last_line;  // of a here-document
    while (!text.empty()) {
      if (text[0] == ' ' || text[0] == '\t' || text.starts_with("\\\n")) {
        text.remove_prefix(text[0] == '\\' ? 2 : 1);
      } else if (text[0] == '#') {
        text.remove_prefix(std::min(text.find('\n'), text.size()));
      } else if (text[0] == '<' || text[0] == '>') {
        const bool is_document = text.starts_with("<<") && !text.starts_with("<<<");
        text.remove_prefix(std::min(text.find_first_not_of("<>&- "), text.size()));
        if (std::string target = next_word(text, depth); is_document) last_line = std::move(target);
      } else if (std::string_view("\n;&|()`").contains(text[0]) && (text[0] != '`' || depth > 0)) {
        break;
      } else {
        words.push_back(next_word(text, depth));
      }
    }
    if (!last_line.empty()) skip_document(text, last_line);
    if (depth == 0 && !text.empty()) text.remove_prefix(1);
    return words;
  }

  static void skip_document(std::string_view& text, std::string_view last_line) {
    for (std::string_view line; !text.empty() && strip(line) != last_line; text.remove_prefix(line.size())) {
      text.remove_prefix(1);
      line = text.substr(0, text.find('\n'));
    }
  }

  std::string next_word(std::string_view& text, int depth) const {
    std::string word;
    bool quoted = false;
    while (!text.empty()) {
      const char c = text[0];
      if (!quoted && std::string_view(" \t\n;&|()<>").contains(c)) break;
      if (c == '`' && depth > 0) break;
      text.remove_prefix(1);
      if (c == '"') {
        quoted = !quoted;
      } else if (c == '\'' && !quoted) {
        word += take_until(text, '\'');
      } else if (c == '\\' && !text.empty()) {
        if (text[0] != '\n') word += text[0];
        text.remove_prefix(1);
      } else if (c == '`') {
        std::string_view inner = take_until(text, '`');
        word += output_of(inner, depth + 1);
      } else if (c == '$') {
        word += expansion(text, depth);
      } else if (c == '~' && !quoted && text.starts_with('/') && (word.empty() || word.ends_with('='))) {
        word += value_of("HOME");
      } else {
        word += c;
      }
      if (word.size() > kMaxScriptWordBytes) word = kUnknownValue;
    }
    return word;
  }

  static std::string_view take_until(std::string_view& text, char end) {
    const std::string_view taken = text.substr(0, text.find(end));
    text.remove_prefix(std::min(taken.size() + 1, text.size()));
    return taken;
  }

  [[nodiscard]] std::string value_of(std::string_view name) const {
    const auto found = variables_.find(name);
    return found == variables_.end() ? std::string{kUnknownValue} : found->second;
  }

  // Of what follows a dollar sign.
  std::string expansion(std::string_view& text, int depth) const {
    if (text.empty() || depth >= kMaxScriptNesting) return {kUnknownValue};
    const char first = text[0];
    if (first == '(' || first == '{') text.remove_prefix(1);
    if (first == '(') return output_of(text, depth + 1);
    if (first == '{') return braced_value(text, depth + 1);
    const std::size_t length = first == '@' || first == '*' ? 1 : variable_length(text);
    const std::string_view name = text.substr(0, length);
    text.remove_prefix(length);
    return value_of(name);
  }

  std::string braced_value(std::string_view& text, int depth) const {
    std::size_t end = 0;
    for (int open = 1; end < text.size(); ++end) {
      open += int{text[end] == '{'} - int{text[end] == '}'};
      if (open == 0) break;
    }
    std::string_view rest = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    const std::string_view name = rest.substr(0, std::max<std::size_t>(1, variable_length(rest)));
    rest.remove_prefix(name.size());
    if (rest.starts_with("[0]")) rest.remove_prefix(3);
    std::string value = value_of(name);
    if (rest.empty()) return value;
    if (rest == "%/*") return ScriptPath(value).parent_path();
    if (rest == "##*/") return ScriptPath(value).filename();
    if (rest.starts_with(':')) rest.remove_prefix(1);
    if (!rest.starts_with('-') && !rest.starts_with('=')) return {kUnknownValue};
    rest.remove_prefix(1);
    return variables_.contains(name) ? value : next_word(rest, depth);
  }

  // Of a command substitution, which it takes from `text`. It knows how scripts find their own folder.
  std::string output_of(std::string_view& text, int depth) const {
    std::string output{kUnknownValue};
    for (char end = ' '; !text.empty() && end != ')';) {
      ScriptWords words = next_command(text, depth);
      std::erase_if(words,
                    [](const std::string& one) { return one.starts_with('-') || is_assignment_word(one); });
      end = text.empty() ? ')' : text[0];
      if (!text.empty()) text.remove_prefix(1);
      if (words.size() != 2 || !is_known_path(words[1])) continue;
      const ScriptPath operand = words[1];
      if (words[0] == "dirname") output = operand.parent_path();
      if (words[0] == "basename") output = operand.filename();
      if (words[0] == "cd" || words[0] == "echo") output = operand;
      if (const ScriptPath real = is_listed("readlink realpath", words[0]) ? real_path_of(operand) : "";
          !real.empty())
        output = real;
    }
    return output;
  }

  // The script's environment is unknown, so a value that is known in one branch is kept.
  void assign(const std::string& word) {
    const std::string name = word.substr(0, word.find('=')), value = word.substr(name.size() + 1);
    if (!value.contains(kUnknownValue) || name.ends_with("PATH")) variables_[name] = value;
  }

  // Without the options and variables that stand before a program.
  std::span<const std::string> without_settings(std::span<const std::string> words) {
    while (!words.empty()) {
      const std::string& word = words[0];
      if (is_assignment_word(word)) {
        assign(word);
      } else if (!word.starts_with('-') && word.find_first_not_of("0123456789") != std::string::npos) {
        break;
      }
      words = words.subspan(is_listed("-a -u", word) && words.size() > 1 ? 2 : 1);
    }
    return words;
  }

  void take_statement(const ScriptWords& all) {
    std::span<const std::string> words = all;
    while (!words.empty() && is_listed(kBeforeCommand, words[0])) words = words.subspan(1);
    words = without_settings(words);
    if (!words.empty() && words[0] == "exec") return take_command(without_settings(words.subspan(1)));
    if (std::ranges::count(words, std::string{kAllArguments}) > 0) take_command(words);
  }

  [[nodiscard]] std::vector<ScriptPath> folders_in(std::string_view variable) const {
    std::vector<ScriptPath> folders;
    for (const std::string& word : words_between(value_of(variable), std::string{':', kUnknownValue})) {
      if (word.starts_with('/') && folders.size() < kMaxScriptTargets) folders.emplace_back(word);
    }
    return folders;
  }

  void add_file(const ScriptPath& file) {
    if (out_.files.size() < kMaxScriptTargets) out_.files.push_back(file.lexically_normal());
  }

  void add_program(const std::string& word) {
    if (is_known_path(word) && is_program_file(word)) return add_file(word);
    if (word.empty() || word.find_first_of(std::string{'/', kUnknownValue, kAllArguments}) != word.npos)
      return;
    for (const ScriptPath& folder : folders_in("PATH")) {
      if (is_program_file(folder / word)) return add_file(folder / word);
    }
    if (out_.names.size() < kMaxScriptTargets) out_.names.push_back(word);
  }

  // `words` follow an interpreter. Those after its script belong to the script.
  void add_code(std::span<const std::string> words) {
    bool follows_option = false;
    for (const std::string& word : words) {
      if (is_listed("-c -m -e", word)) return;
      if (is_code_file(word)) add_file(word);
      if (!word.starts_with('-') && !follows_option) return;
      follows_option = word.starts_with('-') && !word.contains('=') && word != "-jar";
    }
  }

  std::map<std::string, std::string, std::less<>> variables_;
  ScriptTargets& out_;
};

ScriptWords words_of_first_line(std::string_view text) {
  return text.starts_with("#!") ? words_between(text.substr(0, text.find('\n')), " \t\r#!") : ScriptWords();
}

std::string interpreter_among(const ScriptWords& first_line) {
  for (const ScriptPath word : first_line) {
    if (word.filename() != "env" && !word.string().starts_with('-')) return word.filename();
  }
  return "";
}

}  // namespace

ScriptTargets targets_of_script(const ScriptPath& script) {
  const std::string text = head_of_file(script);
  const ScriptWords first_line = words_of_first_line(text);
  ScriptTargets targets;
  WrapperReader reader(script, targets);
  reader.take_command(first_line);
  if (interpreter_among(first_line).ends_with("sh")) reader.read(text);
  return targets;
}

std::string interpreter_of_script(const ScriptPath& program) {
  return interpreter_among(words_of_first_line(head_of_file(program)));
}

}  // namespace ez::agents
