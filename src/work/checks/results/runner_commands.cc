#include "checks/results/runner_commands.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "checks/reading/check_text.h"
#include "languages/ecosystem.h"
#include "languages/shell/script.h"

namespace ez::agents::checks {
namespace {

// For an assignment to the search path by which a hook is loaded: what keeps the hook in it.
std::string hook_in_search_path(std::string_view assignment) {
  const std::size_t sign = assignment.find('=');
  for (const languages::Ecosystem& one : languages::all_ecosystems()) {
    if (one.hook.separator == ':' && one.hook.variable == assignment.substr(0, sign) &&
        !strip(assignment.substr(sign + 1), "'\"").empty())
      return ":" + std::string(one.hook.value);
  }
  return "";
}

}  // namespace

AskingScript ask_runners(std::string_view script, const TestList& only, bool goes_on,
                         const WatchedLines& watched) {
  static const RE2 kAssignment(R"(^(?:\w+=|env$|export$))");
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
  for (const languages::shell::Command& command : languages::shell::commands_in(script)) {
    for (const auto& one : command.assignments) put_after(one.source, hook_in_search_path(one.source));
    std::vector<std::string_view> words(command.words.size());
    std::ranges::transform(command.words, words.begin(), &languages::shell::Word::source);
    auto word = words.begin();
    for (; word != words.end() && RE2::PartialMatch(re2_text(*word), kAssignment); ++word)
      put_after(*word, hook_in_search_path(*word));
    if (!command.direct || word == words.end()) continue;
    const std::string_view line(word->data(), words.back().data() + words.back().size());
    languages::RunnerCommand runner{script, line, {word, words.end()}, only, goes_on};
    for (const languages::Ecosystem& one : languages::all_ecosystems()) {
      const bool is_measured = std::ranges::any_of(watched, [&](const auto& file) {
        return languages::fits_any(words_of(one.measured_files, " "), file_name(file.first));
      });
      runner.coverage_file = is_measured ? "/ez/tests/" + std::to_string(copied) + ".coverage" : "";
      const auto added = one.runner_options == nullptr ? std::nullopt : one.runner_options(runner);
      if (!added) continue;
      if (!added->statuses_of_failures.empty())
        put_at(line.data(), go_on + std::string(added->statuses_of_failures) + " ");
      put_after(runner.words.at(added->after_word), added->options);
      put_after(line, added->at_end);
      if (added->events != RunnerEvents::kAsTheyAre) out.events = added->events;
      break;
    }
  }
  out.text.append(script.substr(copied));
  return out;
}

AskingScript wrap_runners(AskingScript script, std::string_view called, const TestList& only, bool goes_on) {
  const std::string hooks(kTestHooks);
  std::string wrappers;
  for (const std::string program : {"go", "cargo"}) {
    if (!languages::has_match(called, R"((?i)\b)" + program + R"(\w*[)}]? test\b)")) continue;
    const std::string line = program + " test ARGUMENTS", file = "/tmp/.ez-runners/" + program;
    AskingScript call = ask_runners(line, only, goes_on);
    if (call.text == line) continue;
    RE2::Replace(&call.text, " ARGUMENTS", R"( "$@")");
    if (call.events != RunnerEvents::kAsTheyAre) script.events = call.events;
    wrappers += "{ cat " + hooks + "/runner.sh; echo " + pasteable_word(call.text) + "; } > " + file +
                "; chmod +x " + file + "; ";
  }
  if (!wrappers.empty())
    script.text.insert(0, "rm -rf /tmp/.ez-runners; mkdir /tmp/.ez-runners; " + wrappers +
                              "export EZ_CHECK_PID=$$ PATH=\"/tmp/.ez-runners:$PATH\"; ");
  return script;
}

bool may_run_no_tests(std::string_view commands) {
  static const RE2 kMeant(languages::pattern_of_all(&languages::Ecosystem::runs_no_tests));
  return RE2::PartialMatch(re2_text(commands), kMeant);
}

}  // namespace ez::agents::checks
