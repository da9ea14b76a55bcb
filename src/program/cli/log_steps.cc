#include "cli/log_steps.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/ascii.h"
#include "base/plain_output.h"
#include "base/split.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::string_view kStepNote = "[ez] ";
constexpr std::string_view kWorkspacePrefix = "/workspace/";
constexpr std::size_t kMaxStepLineBytes = 2'000;
constexpr std::size_t kMaxStepWordLines = 12;

// Tools of the built-in agent, Claude Code, Codex and Gemini CLI. The names of others become words:
// "mcp__ez__add_requirement" is "Add requirement".
std::string verb_of_tool(std::string_view tool) {
  static const std::map<std::string_view, std::string_view> verbs{
      {"run_command", "Run"},       {"Bash", "Run"},         {"run", "Run"},
      {"run_shell_command", "Run"}, {"read_file", "Read"},   {"write_file", "Write"},
      {"edit_file", "Edit"},        {"apply_patch", "Edit"}, {"change", "Edit"},
      {"replace", "Edit"},          {"search", "Search"},    {"Grep", "Search"},
      {"list_files", "List"},       {"Glob", "List"},        {"list_directory", "List"}};
  const auto found = verbs.find(tool);
  if (found != verbs.end()) return std::string(found->second);
  const std::size_t server = tool.rfind("__");
  std::string words(tool.substr(server == std::string_view::npos ? 0 : server + 2));
  std::ranges::replace(words, '_', ' ');
  if (!words.empty() && words[0] >= 'a' && words[0] <= 'z')
    words[0] = static_cast<char>(words[0] - 'a' + 'A');
  return words;
}

// The log cuts long arguments off, so they cannot be parsed.
std::string string_in_cut_json(std::string_view json, const std::string& key) {
  const std::string start = "\"" + key + "\":\"";
  std::size_t at = json.find(start);
  if (at == std::string_view::npos) return "";
  std::string text;
  for (at += start.size(); at < json.size() && json[at] != '"'; ++at) {
    const bool escaped = json[at] == '\\' && at + 1 < json.size();
    const char c = json[escaped ? ++at : at];
    text += escaped && c == 'n' ? '\n' : escaped && (c == 't' || c == 'r') ? ' ' : c;
  }
  return text;
}

// Codex says: /bin/bash -lc 'make test'
std::string_view without_shell_call(std::string_view command) {
  std::string_view rest = command;
  if (!take_until(rest, ' ').ends_with("sh")) return command;
  const std::string_view option = take_until(rest, ' ');
  if (option != "-lc" && option != "-c") return command;
  if (rest.size() < 2 || (rest[0] != '\'' && rest[0] != '"')) return rest;
  return rest.substr(1, rest.size() - (rest.back() == rest[0] ? 2 : 1));
}

std::string subject_of_call(std::string_view input) {
  if (!input.starts_with('{') && !input.starts_with("[{")) return std::string(without_shell_call(input));
  for (const char* key : {"command", "pattern", "file_path", "path", "folder", "query", "url", "description",
                          "title", "text"}) {
    std::string text(strip(string_in_cut_json(input, key)));
    if (text.starts_with(kWorkspacePrefix)) text.erase(0, kWorkspacePrefix.size());
    const std::size_t end = text.find('\n');
    if (!text.empty()) return end == std::string::npos ? text : text.substr(0, end) + " …";
  }
  for (const std::string& line : split_ended(string_in_cut_json(input, "patch"), '\n')) {
    if (line.starts_with("+++ ")) return line.substr(line.starts_with("+++ b/") ? 6 : 4);
  }
  return "";
}

// Empty unless the note says that a check starts.
std::string check_of_note(std::string_view note) {
  constexpr std::pair<std::string_view, std::string_view> kStarts[] = {
      {"verify: # ", "Check: "},
      {"verify: ", "Check: "},
      {"verify on the merged tree: # ", "Check the merged tree: "},
      {"verify on the merged tree", "Check the merged tree"},
      {"checking ", "Check "},
      {"acceptance, by an agent: ", "Try: "},
      {"the checks are done: ", "Result: "},
      {"probe ", "Probe "},
      {"review, round ", "Review, round "}};
  for (const auto& [start, shown] : kStarts) {
    if (note.starts_with(start)) return std::string(shown) + printable(note.substr(start.size()));
  }
  return "";
}

}  // namespace

std::vector<LogStep> StepReader::take(std::string_view bytes, std::int64_t now_ms) {
  std::vector<LogStep> steps;
  for (const char c : filter_.take(bytes)) {
    if (c != '\n') {
      if (line_.size() < kMaxStepLineBytes) line_ += c;
      continue;
    }
    const std::string line = plain_output(std::exchange(line_, ""));
    if (line.starts_with(kStepNote)) {
      take_note(std::string_view(line).substr(kStepNote.size()), now_ms, steps);
    } else {
      take_output(line);
    }
  }
  const std::string begun = plain_output(line_);
  if (!strip(begun).empty() && !begun.starts_with(kStepNote) && !kStepNote.starts_with(begun))
    activity_.latest = printable(strip(begun));
  return steps;
}

void StepReader::take_output(const std::string& line) {
  if (strip(line).empty()) return;
  activity_.latest = printable(strip(line));
  if (!in_output_ && words_.size() <= kMaxStepWordLines)
    words_.push_back(words_.size() == kMaxStepWordLines ? "…" : printable(line));
}

void StepReader::take_note(std::string_view note, std::int64_t now_ms, std::vector<LogStep>& steps) {
  const std::vector<std::string> words = std::exchange(words_, {});
  if (note.starts_with("> ")) {
    note.remove_prefix(2);
    const std::string_view tool = take_until(note, ' ');
    for (const std::string& line : words) steps.push_back({LogStep::Kind::kWords, line});
    const std::string verb = verb_of_tool(tool);
    const std::string text = printable(strip(verb + " " + subject_of_call(note)));
    if (!tool.ends_with("ask_person")) steps.push_back({LogStep::Kind::kCall, text});
    activity_ = {verb == "Run" ? text : "Working", now_ms};
    in_output_ = tool == "run_command" || tool == "run";
  } else if (const std::string check = check_of_note(note); !check.empty()) {
    if (check != activity_.step) steps.push_back({LogStep::Kind::kCheck, check});
    activity_ = {check, now_ms, true};
    in_output_ = true;
  } else if (note.starts_with("preparing an environment")) {
    activity_ = {"Install packages", now_ms};
    in_output_ = true;
  } else if (note.starts_with("the environment is ready")) {
    activity_ = {};
    in_output_ = false;
  } else if (const bool goes_back = note.starts_with("the check's result goes ");
             goes_back || note.starts_with("  ") || note.starts_with("agent ")) {
    constexpr std::string_view kFailed = " failed: ";
    if (goes_back) {
      const std::string_view why = note.substr(std::min(note.find(':'), note.size()));
      steps.push_back({LogStep::Kind::kProblem, "back to the agent" + printable(why)});
    } else if (const std::size_t at = note.find(kFailed); at != std::string_view::npos) {
      steps.push_back({LogStep::Kind::kProblem, printable(note.substr(at + kFailed.size()))});
    } else if (note.starts_with("  that ended with ")) {
      steps.push_back({LogStep::Kind::kProblem, printable(strip(note))});
    }
    activity_ = {"Working", now_ms};
    in_output_ = false;
  }
}

}  // namespace ez::cli
