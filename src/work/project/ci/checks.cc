#include "project/ci/checks.h"
#include <algorithm>
#include <filesystem>
#include "base/ascii.h"
#include "base/display_text.h"
#include "base/field_rules.h"
#include "base/re2_text.h"
#include "base/script_summary.h"
#include "base/shell_word.h"
#include "languages/text.h"

namespace ez::project {
namespace {

using languages::ToolRole;

constexpr std::size_t kMaxChosenChecks = 200;
constexpr std::size_t kMaxSkippedChecks = 30;

std::string obstacle_of(const TracedCall& call) {
  if (!need_of(call.role).empty()) return std::string(need_of(call.role));
  if (call.role == ToolRole::kSubset) return "selects some of the tests";
  if (!is_check(call.role)) return "";
  if (call.rewrites && call.role >= ToolRole::kBuild) return "changes the sources";
  return call.has_secret ? "needs a secret" : call.bound ? "needs values that only the CI has" : "";
}

bool prepares(const TracedCall& earlier, const TracedCall& check) {
  if (earlier.bound || earlier.has_secret || check.role == ToolRole::kFormat) return false;
  if (earlier.ecosystem == any_ecosystem())
    return earlier.role == ToolRole::kGenerate && check.role == ToolRole::kTest;
  if (earlier.ecosystem != check.ecosystem)  // a server's tests may read the bundle of its pages
    return earlier.role == ToolRole::kBuild && check.role == ToolRole::kTest;
  return earlier.role == ToolRole::kGenerate ||
         (earlier.role == ToolRole::kCompile && check.role <= ToolRole::kTypes);
}

}  // namespace

std::string command_from(const std::string& folder, const TracedCall& call) {
  if (folder == call.folder) return call.command;
  const std::string way = std::filesystem::path("/" + call.folder).lexically_relative("/" + folder).string();
  if (call.command.find_first_of("\n#") != std::string::npos)
    return "cd " + pasteable_word(strip(way, "/")) + "\n" + call.command;
  return "(cd " + pasteable_word(strip(way, "/")) + " && " + call.command + ")";
}

void ChosenChecks::skip(const TracedCall& call, std::string reason, bool decides, const std::string& job) {
  static const RE2 kMark(R"(\$EZ_CI_(?:UNKNOWN|SECRET))"), kLong("^(.{160}).+");
  std::string command = command_from("", call);
  std::ranges::replace(command, '\n', ' ');
  RE2::GlobalReplace(&command, kMark, "…");
  RE2::Replace(&command, kLong, R"(\1…)");
  if (!job.empty() && not_run.size() < kMaxSkippedChecks) jobs_of_skipped[command].insert(job);
  if (const auto same = std::ranges::find(not_run, command, &orchestration::SkippedStep::command);
      same != not_run.end()) {
    same->decides = same->decides || decides;
    return;
  }
  if (not_run.size() == kMaxSkippedChecks) not_run.push_back({"more commands of the CI", "too many to list"});
  if (not_run.size() < kMaxSkippedChecks) not_run.push_back({command, std::move(reason)});
  not_run.back().decides = not_run.back().decides || decides;
}

void ChosenChecks::tell_skipped_from_taken() {
  constexpr std::size_t kMaxJobName = 30;
  std::string running;
  for (const TracedCall& call : taken) running += script_summary(command_from("", call)) + "\n";
  for (orchestration::SkippedStep& step : not_run) {
    const std::set<std::string>& jobs = jobs_of_skipped[step.command];
    if (!step.decides || jobs.empty() || !has_words(running, leading_words(step.command))) continue;
    const std::string source =
        jobs.size() == 1 ? "CI job " + std::string(utf8_prefix(printable(*jobs.begin()), kMaxJobName))
                         : std::to_string(jobs.size()) + " CI jobs";
    step.command = source + ": " + step.command;
  }
}

void ChosenChecks::take(TracedCall step) {
  if (taken.size() == kMaxChosenChecks) return skip(step, "the project has too many steps", true);
  taken.push_back(std::move(step));
}

void ChosenChecks::add(const TracedCalls& calls) {
  std::set<std::string> known;
  for (const TracedCall& one : taken) known.insert(one.identities.begin(), one.identities.end());
  for (auto call = calls.begin(); call != calls.end(); ++call) {
    used.insert(call->ecosystem);
    uses_containers = uses_containers || call->role == ToolRole::kNeedsDocker;
    if (!call->identities.empty() && std::ranges::includes(known, call->identities)) continue;
    if (const std::string obstacle = obstacle_of(*call); !obstacle.empty()) {
      skip(*call, obstacle,
           has_role(calls, ToolRole::kTest) &&
               (call->role == ToolRole::kTest || call->role == ToolRole::kNeedsBrowser));
    } else if (is_check(call->role)) {
      TracedCall step = *call;
      for (auto earlier = std::make_reverse_iterator(call); earlier != calls.rend(); ++earlier) {
        if (prepares(*earlier, *call)) step.command.insert(0, command_from(call->folder, *earlier) + " && ");
      }
      take(std::move(step));
    }
  }
}

}  // namespace ez::project
