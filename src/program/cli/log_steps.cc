#include "cli/log_steps.h"

#include <algorithm>
#include <utility>

#include "base/ascii.h"
#include "base/plain_output.h"
#include "base/split.h"
#include "cli/text.h"
#include "protocol/tool_use.h"

namespace ez::cli {
namespace {

constexpr std::string_view kStepNote = "[ez] ";
constexpr std::size_t kMaxStepLineBytes = 2'000;
constexpr std::size_t kMaxStepWordLines = 12;

// Empty unless the note says that a check starts.
std::string check_of_note(std::string_view note) {
  constexpr std::pair<std::string_view, std::string_view> kStarts[] = {
      {"verify: # ", "Check: "},
      {"verify: ", "Check: "},
      {"verify on the merged tree: # ", "Check the merged tree: "},
      {"verify on the merged tree", "Check the merged tree"},
      {"waiting for the check of the untouched tree", "Check the untouched tree"},
      {"checking ", "Check "},
      {"acceptance, by an agent: ", "Try: "},
      {"first result: ", "First result: "},
      {"the checks are done: ", "The checks are done: "},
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
    const auto [verb, subject] = protocol::read_tool_use(note);
    const std::string_view tool = take_until(note, ' ');
    for (const std::string& line : words) steps.push_back({LogStep::Kind::kWords, line});
    const std::string text = printable(strip(verb + " " + subject));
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
