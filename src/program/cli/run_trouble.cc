#include "cli/run_trouble.h"

#include <algorithm>
#include <array>
#include <vector>

#include "base/plain_output.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/attempt_log.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kEndBytes = 16 * 1024;
constexpr std::size_t kEndLines = 15;
constexpr std::size_t kLineWidth = 300;
constexpr int kDeepestChild = 8;

bool only_sign_ins_are_awaited(Api& api, const Value& run) {
  const auto tasks = api.get(run_target(run.string_or("id", ""), "/tasks?state=backoff&limit=500"));
  if (!tasks.ok() || list_at(*tasks, "items").empty()) return false;
  return std::ranges::all_of(list_at(*tasks, "items"), [](const Value& task) {
    const Value* error = task.find("error");
    return error != nullptr && error->string_or("code", "") == "SIGN_IN_MISSING";
  });
}

bool any_stands(Api& api, const Value& run, int depth, bool postponed) {
  const std::string state(run.string_or("state", ""));
  const Value* counts = run.find("counts");
  if (counts == nullptr || depth > kDeepestChild) return false;
  const auto count = [&](std::string_view name) { return counts->int_or(name, 0); };
  constexpr std::array<std::string_view, 4> kAtWork{"running", "merge_queued", "merge_ready", "merging"};
  constexpr std::array<std::string_view, 4> kMoves{"ready", "throttled", "timer", "signal"};
  const std::int64_t asking = count("question") + count("approval");
  const auto none = [&](const auto& states) {
    return std::none_of(states.begin(), states.end(), [&](std::string_view name) { return count(name) > 0; });
  };
  if (!none(kAtWork)) return false;
  const Value* error = run.find("error");
  const std::string_view code = error == nullptr ? "" : error->string_or("code", "");
  if (state == "paused" && (code == "BUDGET_EXCEEDED" || code == "SPENDING_LIMIT_REACHED")) return true;
  if (state != "running" || !none(kMoves) || (asking > 0 && !postponed)) return false;
  if (count("backoff") > 0 && (somebody_is_there() || !only_sign_ins_are_awaited(api, run))) return false;
  if (count("child") == 0) return count("paused") + count("conflict") + count("backoff") + asking > 0;
  const auto tasks = api.get(run_target(run.string_or("id", ""), "/tasks?state=child&limit=500"));
  const Value* items = tasks.ok() ? tasks->find("items") : nullptr;
  if (items == nullptr || !items->is_list()) return false;
  return std::all_of(items->as_list().begin(), items->as_list().end(), [&](const Value& task) {
    const auto child = api.get(run_target(task.string_or("child", ""), "?tasks=false"));
    return child.ok() && any_stands(api, *child, depth + 1, false);
  });
}

}  // namespace

std::string end_of_log_text(Api& api, const std::string& run, const std::string& task, std::int64_t attempt,
                            const std::string& told_code) {
  if (attempt <= 0) return {};
  const auto end = read_log_end(api, run, task, attempt, kEndBytes);
  if (!end.ok() || end->text.empty()) return {};
  const std::string text = plain_output(end->text);
  std::vector<std::string> lines;
  for (const std::string& line : split_ended(text, '\n')) {
    if (!line.starts_with("[ez] " + told_code + ": ")) lines.push_back(clipped(printable(line), kLineWidth));
  }
  while (!lines.empty() && lines.back().find_first_not_of(' ') == std::string::npos) lines.pop_back();
  if (lines.empty()) return {};
  const std::size_t first = lines.size() > kEndLines ? lines.size() - kEndLines : 0;
  std::string out;
  if (first > 0 || end->left_out > 0) out += "    … `ez logs " + run + " " + task + "` has all of it\n";
  for (std::size_t i = first; i < lines.size(); ++i) out += "    " + lines[i] + "\n";
  if (const std::string advice = advice_on_log(text); !advice.empty()) out += "  hint: " + advice + "\n";
  out.pop_back();
  return out;
}

bool stands_still(Api& api, const Value& run, bool postponed) { return any_stands(api, run, 0, postponed); }

}  // namespace ez::cli
