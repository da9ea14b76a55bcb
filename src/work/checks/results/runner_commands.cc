#include "checks/results/runner_commands.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxSelectionBytes = 16 * 1024;

struct ScriptCommand {
  std::vector<std::string_view> words;  // parts of the script
  bool direct = true;                   // it is neither piped nor redirected
};

// Empty: the script has something that may lead a command's output elsewhere, or is beyond this reader.
std::vector<ScriptCommand> commands_in_script(std::string_view script) {
  static const RE2 kBeyond(R"(<<|`|[<>=]\(|\(\s*\)|\b(?:exec|function|alias|coproc|case)\s)");
  static const RE2 kToken(R"((?s)([ \t]+|\\\n|#[^\n]*|2>&1)|(&&|\|\||[;\n()])|([|&<>]))"
                          R"(|((?:\$\([^()]*\)|\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^\s;&|()<>'"\\])+))");
  if (RE2::PartialMatch(re2_text(script), kBeyond)) return {};
  std::vector<ScriptCommand> commands(1);
  re2::StringPiece rest = re2_text(script), blank, separator, redirection, word;
  while (RE2::Consume(&rest, kToken, &blank, &separator, &redirection, &word)) {
    ScriptCommand& command = commands.back();
    if (!word.empty()) {
      if (command.words.emplace_back(word.data(), word.size()).ends_with('$') && !rest.empty() &&
          rest[0] == '(')
        return {};
    } else if (!redirection.empty()) {
      const std::string_view first = command.words.empty() ? "}" : command.words.front();
      if (first == "}" || first == "done" || first == "fi" || first == "1" || first == "2") return {};
      command.direct = false;
    } else if (!separator.empty()) {
      commands.emplace_back();
    }
  }
  return rest.empty() ? commands : std::vector<ScriptCommand>();
}

std::string go_run_option(const TestList& only) {
  static const RE2 kFunction(R"((?:Test|Example|Fuzz)\w*)");
  std::string names;
  for (const TestResult& test : only) {
    const std::string function = test.name.substr(0, test.name.find('/'));
    if (!RE2::FullMatch(function, kFunction) || names.size() > kMaxSelectionBytes) return "";
    names += (names.empty() ? "" : "|") + function;
  }
  return names.empty() ? "" : " -run '^(" + names + ")$'";
}

std::string cargo_filters(const TestList& only) {
  static const RE2 kPath(R"(\w[\w:]*)");
  std::string names;
  for (const TestResult& test : only) {
    if (!RE2::FullMatch(test.name, kPath) || names.size() > kMaxSelectionBytes) return "";
    names += " " + test.name;
  }
  return names.empty() ? "" : " --" + names;
}

// Whole classes: the names of methods in a report need not be those in the source.
std::string maven_test_options(const TestList& only) {
  static const RE2 kClass(R"((?:\w+\.)*([A-Z]\w*)(?:\$[\w$]+)?)");
  std::string names;
  for (const TestResult& test : only) {
    std::string name;
    if (!RE2::FullMatch(test.suite, kClass, &name) || names.size() > kMaxSelectionBytes) return "";
    names += (names.empty() ? "" : ",") + name;
  }
  return names.empty()
             ? ""
             : " -Dtest=" + names + " -DfailIfNoTests=false -Dsurefire.failIfNoSpecifiedTests=false";
}

}  // namespace

AskingScript ask_runners(std::string_view script, const TestList& only, bool goes_on) {
  static const RE2 kAssignment(R"(^(?:\w+=|env$|export$))");
  static const RE2 kOtherGoUse(R"(\s--?(?:json|c|C|n|bench|list|fuzz|exec)\b)");
  static const RE2 kOtherMavenUse(R"(test=|verify|install|integration-test|\$)");
  AskingScript out;
  std::size_t copied = 0;
  const auto put_at = [&](const char* place, const std::string& text) {
    const auto at = static_cast<std::size_t>(place - script.data());
    out.text.append(script.substr(copied, at - copied)).append(text);
    copied = at;
  };
  const auto put_after = [&](std::string_view word, const std::string& text) {
    put_at(word.data() + word.size(), text);
  };
  const std::string go_on = "/bin/sh " + std::string(kTestHooks) + "/go-on.sh ";
  for (const ScriptCommand& command : commands_in_script(script)) {
    auto word = command.words.begin();
    for (; word != command.words.end() && RE2::PartialMatch(re2_text(*word), kAssignment); ++word) {
      if (word->starts_with("PYTHONPATH=") && !strip(word->substr(11), "'\"").empty())
        put_after(*word, ":" + std::string(kTestHooks));
    }
    if (!command.direct || command.words.end() - word < 2) continue;
    const std::string_view line(word->data(), command.words.back().data() + command.words.back().size());
    if (word[0] == "go" && word[1] == "test" && !RE2::PartialMatch(re2_text(line), kOtherGoUse)) {
      if (goes_on && !contains(script, "failfast")) put_at(word->data(), go_on + "1 ");
      put_after(word[1], " -json" + go_run_option(only));  // the script's own -run comes later, and wins
      out.events = std::ranges::count(command.words, "-v") > 0 ? GoEvents::kAsVerboseText : GoEvents::kAsText;
    } else if (word[0] == "cargo" && word[1] == "test") {
      if (goes_on) put_at(word->data(), go_on + "101 ");
      if (goes_on && !contains(line, "--no-fail-fast")) put_after(word[1], " --no-fail-fast");
      if (std::ranges::count(command.words, "--") == 0 && !contains(line, "$"))
        put_after(line, cargo_filters(only));
    } else if (word[0] == "mvn" || word[0] == "./mvnw") {
      if (goes_on) put_after(word[0], " -Dmaven.test.failure.ignore=true");
      // In later phases, -Dtest would hand Failsafe's tests to Surefire.
      if (std::ranges::count(command.words, "test") > 0 && !RE2::PartialMatch(re2_text(line), kOtherMavenUse))
        put_after(word[0], maven_test_options(only));
    }
  }
  out.text.append(script.substr(copied));
  return out;
}

bool may_run_no_tests(std::string_view commands) {
  static const RE2 kMeant(
      R"(passWithNoTests|skipTests|test\.skip|\s--?(?:list|bench|fuzz)\b|-run[ =]['"]?(?:\^\$|NONE|[Xx]{3}))"
      R"(|-eq 5\b|= 5\b|(?:test|jest|mvn)[^;&\n]*\|\| *(?:true|:))"
      R"(|-count[ =]0\b|--(?:onlyChanged|changed|lastCommit|findRelatedTests|testmon))");
  return RE2::PartialMatch(re2_text(commands), kMeant);
}

}  // namespace ez::agents::checks
