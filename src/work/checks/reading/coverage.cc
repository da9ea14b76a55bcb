#include "checks/reading/coverage.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

enum class LineState { kNoCode, kMissed, kRun };
using LineStates = std::map<std::int64_t, LineState>;
using StatesByPath = std::map<std::string_view, LineStates>;

LineStates lines_added_by(std::string_view patch) {
  static const RE2 kHunk(R"(^@@ \S+ \+(\d+))");
  LineStates added;
  std::int64_t number = 0;
  for (const std::string_view line : lines_of(patch)) {
    if (RE2::PartialMatch(re2_text(line), kHunk, &number)) continue;
    if (line.starts_with('+')) added[number] = LineState::kNoCode;
    if (!line.starts_with('-') && !line.starts_with('\\')) ++number;
  }
  return added;
}

// Go puts the name of its module before a path, others may put the workspace there.
LineStates* states_of(StatesByPath& files, std::string_view named, bool in_module) {
  for (const std::string_view prefix : {"/workspace/", "./"}) {
    if (named.starts_with(prefix)) named.remove_prefix(prefix.size());
  }
  while (in_module && !files.contains(named) && contains(named, "/"))
    named.remove_prefix(named.find('/') + 1);
  const auto found = files.find(named);
  return found == files.end() ? nullptr : &found->second;
}

void count_lines(LineStates* states, std::int64_t first, std::int64_t last, std::int64_t runs) {
  if (states == nullptr) return;
  for (auto at = states->lower_bound(first); at != states->end() && at->first <= last; ++at)
    at->second = std::max(at->second, runs > 0 ? LineState::kRun : LineState::kMissed);
}

}  // namespace

std::optional<Coverage> coverage_of(std::string_view report, const std::vector<FileChange>& files) {
  static const RE2 kLcovLine(R"(^DA:(\d+),(\d+))");
  static const RE2 kGoBlock(R"((.+):(\d+)\.\d+,(\d+)\.\d+ \d+ (\d+))");
  StatesByPath changed;
  for (const FileChange& file : files) {
    if (file.patch) changed[file.path] = lines_added_by(*file.patch);
  }
  const bool of_go = report.starts_with("mode: ");
  LineStates* current = nullptr;
  for (const std::string_view line : lines_of(report)) {
    std::int64_t first = 0, last = 0, runs = 0;
    if (std::string path; of_go && RE2::FullMatch(re2_text(line), kGoBlock, &path, &first, &last, &runs)) {
      count_lines(states_of(changed, path, true), first, last, runs);
    } else if (line.starts_with("SF:")) {
      current = states_of(changed, line.substr(3), false);
    } else if (current != nullptr && RE2::PartialMatch(re2_text(line), kLcovLine, &first, &runs)) {
      count_lines(current, first, first, runs);
    }
  }
  Coverage out;
  for (const auto& [path, states] : changed) {
    for (const auto& [number, state] : states) {
      if (state == LineState::kRun) ++out.covered;
      if (state == LineState::kMissed) out.missed.push_back(std::string(path) + ":" + std::to_string(number));
    }
  }
  if (out.covered == 0 && out.missed.empty()) return std::nullopt;
  return out;
}

}  // namespace ez::agents::checks
