#include "checks/reading/definitions.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/code_text.h"
#include "checks/reading/source_lines.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxDefinitionHead = 400;
constexpr std::size_t kMaxUseDistance = 8'000;  // bytes after an assignment in which its use is looked for

Definition definition_in_program(Language format, re2::StringPiece text) {
  static const RE2 kImport(
      R"(^(?:from \S+ import\b|import\b|#\s*include\b|(?:pub(?:\(\w+\))? )?(?:use |mod \w+;))"
      R"(|using [\w.]+;|require(?:_relative)? |package [\w.]+;?$|export .* from ))");
  static const RE2 kKeyword(
      R"(^(?:(?:pub(?:\([\w ]+\))?|export|default|async|public|private|protected|internal|static|final)"
      R"(|abstract|unsafe|const|override|open|data) )*(?:(class|mod|module|namespace)|def|fn|func|fun)"
      R"(|function\*?|sub|interface|trait|type) +((?:\(\w* ?\*?[\w\[\], ]+\) )?[\w.$]+))");
  static const RE2 kType(R"(^(?:pub |export )?(?:struct|enum(?: class)?) (\w+)[^=;(]*$)");
  static const RE2 kTest(R"(^(?:(describe|context|suite)|it|test|@test|t\.Run|TEST_CASE)[ (]\s*)"
                         R"re((?:"([^"]+)"|'([^']+)'|`([^`]+)`))re");
  static const RE2 kMacro(
      R"(^(?:TEST\w*\((\w+, ?\w+)\)|#\s*define\s+(\w+)|(case [^:]+:|@\w+\.(?:route|get|post)\(.*\)$)))");
  static const RE2 kMethod(R"(^(?:[\w<>\[\],:*&?]+ +)*[*&]*([\w:~$]+) ?(\([^"'()]*\))[^;=()]*\{$)");
  static const RE2 kControl(R"(^(?:if|else|for|foreach|while|switch|catch|match|return|try|do|go|defer|with)"
                            R"(|elif|except|finally|lambda|synchronized|using|new|function|func|assert)"
                            R"(|public:|private:|protected:)(?:\W|$))");
  static const RE2 kVariable(
      R"(^(?:[\w<>\[\]:*&?]+ +)*?[*&]*([\w.$@]+(?:->\w+)*(?:\[[^\]]+\])*) *(?:: [^=]+?)?:?=(?:[^=]|$))");
  static const RE2 kKey(R"(^(?:["']([^"']+)["']|(\w+))\??:(?:[^:=]|$))");
  std::string first, second, third, fourth;
  if (RE2::PartialMatch(text, kImport)) return {DefinitionKind::kImport, ""};
  if (RE2::PartialMatch(text, kKeyword, &first, &second)) {
    // The name of a receiver in Go does not matter.
    if (second[0] == '(' && contains(second.substr(0, second.find(')')), " "))
      second.erase(1, second.find(' '));
    return {first.empty() ? DefinitionKind::kFunction : DefinitionKind::kGroup, second};
  }
  if (RE2::PartialMatch(text, kType, &first)) return {DefinitionKind::kFunction, first};
  const bool is_command = format == Language::kShell && text[0] != '@';
  if (!is_command && RE2::PartialMatch(text, kTest, &first, &second, &third, &fourth))
    return {first.empty() ? DefinitionKind::kFunction : DefinitionKind::kGroup, second + third + fourth};
  if (RE2::PartialMatch(text, kMacro, &first, &second, &third))
    return {DefinitionKind::kFunction, first + second + third};
  if (RE2::PartialMatch(text, kControl)) return {};
  if (format != Language::kPython && RE2::PartialMatch(text, kMethod, &first, &second)) {
    const bool overloads = format == Language::kC || format == Language::kJava;
    return {DefinitionKind::kFunction, overloads && second != "()" ? first + second : first};
  }
  if (RE2::PartialMatch(text, kKey, &first, &second)) return {DefinitionKind::kValue, first + second};
  if (RE2::PartialMatch(text, kVariable, &first) && first != "_") return {DefinitionKind::kValue, first};
  return {};
}

Definition definition_in_data(std::string_view path, re2::StringPiece text) {
  static const RE2 kKey(
      R"re(^(?:export |ENV |ARG |set\()?(?:"([^"]+)"|'([^']+)'|([\w.@/$-]+))(?:\[[\w,]+\])?)re"
      R"(\s*(?:[:?<>~!]?=|[<>]|:(?:\s|$|["\[{\d])))");
  static const RE2 kSection(R"(^(\[[^\[\]]+\])$)");
  static const RE2 kModule(R"(^(?:require )?(\S+) v\d)");
  static const RE2 kUnpinned(R"((\w[\w.-]*)(?:\[[\w,]+\])?)");
  std::string first, second, third;
  if (path.ends_with(".txt") && RE2::FullMatch(text, kUnpinned, &first))
    return {DefinitionKind::kValue, first};
  if (file_name(path) == "go.mod" && RE2::PartialMatch(text, kModule, &first))
    return {DefinitionKind::kValue, first};
  if (RE2::PartialMatch(text, kKey, &first, &second, &third) && third != ".PHONY")
    return {DefinitionKind::kValue, first + second + third};
  if (!path.ends_with(".json") && RE2::PartialMatch(text, kSection, &first))
    return {DefinitionKind::kGroup, first};
  return {};
}

bool is_used_soon(std::string_view text, std::string_view name) {
  text = text.substr(0, kMaxUseDistance);
  for (std::size_t at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const std::size_t end = at + name.size();
    if ((at == 0 || !is_word_byte(text[at - 1])) && (end == text.size() || !is_word_byte(text[end])))
      return true;
  }
  return false;
}

// Counts how often each name is defined again in its scope. A scope is known by the address where it opens:
// a bracket, a line that is indented less, or a section.
class RedefinitionCounter {
 public:
  RedefinitionCounter(std::string_view path, std::string_view text) : path_(path), format_(format_of(path)) {
    const SourceLines source(path, text);
    for (const SourceLine& line : source.lines()) read_line(line);
  }
  [[nodiscard]] const std::map<std::string, int>& counts() const { return counts_; }

 private:
  void read_line(const SourceLine& line) {
    const std::string_view statement = line.statement();
    if (statement.empty()) return;
    const bool starts = !line.in_string && !line.continued;
    if (starts) {
      while (!parents_.empty() && parents_.back().first >= line.indent) parents_.pop_back();
      if (line.section > 0) section_ = nullptr;
      const char* scope = std::max({section_, parents_.empty() ? nullptr : parents_.back().second,
                                    brackets_.empty() ? nullptr : brackets_.back()},
                                   std::less<>());
      // The first key of an item in YAML belongs to the item.
      const bool is_item = !is_program(format_) && statement.starts_with("- ");
      define(is_item ? statement.data() : scope, statement.substr(is_item ? 2 : 0), true);
      if (line.section > 0) section_ = statement.data();
      parents_.emplace_back(line.indent, statement.data());
    }
    if (format_ != Language::kProse) read_elements(line, statement);
  }

  // Keys and named arguments inside a line.
  void read_elements(const SourceLine& line, std::string_view statement) {
    const char* const end = statement.data() + statement.size();
    for (std::size_t i = 0; i < line.code.size(); ++i) {
      const char c = line.code[i];
      const char* const at = line.text.data() + i;
      const bool opens = c == '(' || c == '[' || c == '{';
      if (opens) brackets_.push_back(at);
      if ((c == ')' || c == ']' || c == '}') && !brackets_.empty()) brackets_.pop_back();
      if ((!opens && c != ',') || brackets_.empty() || at + 1 >= end) continue;
      const std::size_t size = std::min(line.code.substr(i + 1, kMaxDefinitionHead).find_first_of(",()[]{}"),
                                        static_cast<std::size_t>(end - at - 1));
      define(brackets_.back(), without_blanks({at + 1, size}), false);
    }
  }

  // The language lets it stand several times, and none hides another.
  [[nodiscard]] bool may_repeat(const Definition& found, std::string_view statement) const {
    return found.name == "_" || statement.starts_with("namespace ") || statement.starts_with("describe") ||
           (format_ == Language::kGo && found.name == "init");
  }

  void define(const char* scope, std::string_view statement, bool whole_line) {
    const Definition found = definition_in(path_, format_, statement);
    if (found.kind == DefinitionKind::kImport && whole_line) return define_imported(scope, statement);
    if (found.name.empty() || (!whole_line && found.kind != DefinitionKind::kValue)) return;
    if (found.kind != DefinitionKind::kValue && may_repeat(found, statement)) return;
    const auto [place, is_new] = defined_.try_emplace({scope, found.name}, statement);
    const std::string_view earlier = std::exchange(place->second, statement);
    if (!is_new &&
        (found.kind != DefinitionKind::kValue || hides(found.name, earlier, statement, scope == nullptr)))
      ++counts_[found.name];
  }

  // One name from two modules of Python.
  void define_imported(const char* scope, std::string_view statement) {
    const std::size_t split = statement.find(" import ");
    if (format_ != Language::kPython || split == std::string_view::npos) return;
    const std::string_view module = statement.substr(0, split);
    for (const std::string_view part : words_of(statement.substr(split + 8), ",()*\\")) {
      const std::string_view imported = without_blanks(part);
      const std::string name = "import " + std::string(imported.substr(imported.rfind(' ') + 1));
      if (!imported.empty() && defined_.try_emplace({scope, name}, module).first->second != module)
        ++counts_[name];
    }
  }

  [[nodiscard]] bool hides(const std::string& name, std::string_view earlier, std::string_view later,
                           bool at_top) const {
    const bool is_whole = std::string_view(":{[(").find(later.back()) == std::string_view::npos;
    if (earlier == later && is_whole) return !is_program(format_) && !path_.ends_with(".txt");
    const bool is_constant = std::ranges::none_of(name, [](char c) { return c >= 'a' && c <= 'z'; });
    const std::size_t after_name = later.find(name) + name.size();
    const bool is_assignment =
        without_blanks(later.substr(std::min(after_name, later.size()))).starts_with('=');
    if (!is_program(format_) || is_constant || !is_assignment || later.ends_with(',')) return true;
    const std::string_view between(std::min(earlier.data() + earlier.size(), later.data()), later.data());
    // A function that uses a global variable gets its last value.
    const bool is_used =
        std::ranges::any_of(lines_of(between.substr(0, kMaxUseDistance)), [&](std::string_view line) {
          return is_used_soon(line, name) && (!at_top || (line[0] != ' ' && line[0] != '\t'));
        });
    return !is_used && !is_used_soon(later.substr(after_name), name);
  }

  std::string_view path_;
  Language format_;
  const char* section_ = nullptr;
  std::vector<std::pair<int, const char*>> parents_;  // by their indentation
  std::vector<const char*> brackets_;
  std::map<std::pair<const char*, std::string>, std::string_view> defined_;
  std::map<std::string, int> counts_;
};

}  // namespace

Definition definition_in(std::string_view path, Language format, std::string_view statement) {
  if (statement.empty()) return {};
  const re2::StringPiece head = re2_text(statement.substr(0, kMaxDefinitionHead));
  if (is_program(format)) return definition_in_program(format, head);
  return format == Language::kData || path.ends_with(".txt") ? definition_in_data(path, head) : Definition();
}

std::map<std::string, int> redefinitions_in(std::string_view path, std::string_view text) {
  return RedefinitionCounter(path, text).counts();
}

}  // namespace ez::agents::checks
