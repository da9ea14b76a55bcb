#include "cli/goal_figures.h"

#include <algorithm>
#include <map>

#include "base/ascii.h"
#include "base/cost_text.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/text.h"
#include "verdict/brief.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxWaitReasonWidth = 600;

std::string amounts_to_go_text(const Value& estimate, const Value::List& waiting_for) {
  const std::int64_t cost = estimate.int_or("cost_microusd", 0), wait_ms = estimate.int_or("wait_ms", 0);
  const std::int64_t ms = estimate.int_or("remaining_ms", estimate.int_or("duration_ms", 0));
  const std::string about = "about " + (cost > 0 ? money_text(cost) + " and " : "");
  const auto has_end = [](const Value& outage) { return outage.bool_or("reset_known", false); };
  if (!std::ranges::all_of(waiting_for, has_end))
    return about + duration_text(ms - wait_ms) + " after the wait";
  return about + duration_text(ms) + (waiting_for.empty() ? "" : ", the wait included");
}

std::string not_estimated_text(const Value& estimate) {
  const std::int64_t unplanned = estimate.int_or("unplanned", 0), sketched = estimate.int_or("sketched", 0);
  std::vector<std::string> parts;
  if (unplanned > 0) parts.push_back(verdict::count_of(unplanned, "requirement") + " without a task yet");
  if (sketched > 0) parts.push_back(verdict::count_of(sketched, "milestone") + " without a plan yet");
  if (estimate.bool_or("planning", false)) parts.emplace_back("what is being planned");
  return join_texts(parts, ", ");
}

}  // namespace

std::string on_line(std::string_view text, std::size_t width) {
  return fitted(printable(strip(text)), width);
}

std::string holding_text(const Value& run) {
  const Value& goal = member_at(run, "goal");
  const std::int64_t all = goal.int_or("requirements", 0), holding = goal.int_or("holding", 0);
  if (all == 0) return "no requirements";
  const std::int64_t waived = all - holding - goal.int_or("unmet", 0);
  return std::to_string(holding) + " of " + verdict::count_of(all, "requirement") +
         (holding == 1 ? " holds" : " hold") + (waived == 0 ? "" : ", " + std::to_string(waived) + " waived");
}

std::string spent_text(const Value& run) {
  const std::int64_t budget = run.int_or("budget_microusd", 0);
  return cost_in_words(run) + (budget == 0 ? "" : " of " + money_text(budget));
}

std::string interruption_text(const Value& run) {
  if (member_at(run, "goal").string_or("stop", "") != "interrupted") return "";
  return printable(member_at(run, "error").string_or("message", ""));
}

std::string earlier_cost_text(const Value& view) {
  const std::int64_t cost = view.int_or("earlier_cost_microusd", 0);
  return cost == 0 ? "" : ", after up to " + money_text(cost) + " in earlier runs";
}

std::string to_go_text(const Value& estimate, const Value::List& waiting_for) {
  const std::int64_t tasks = estimate.int_or("tasks", 0);
  if (tasks == 0) return "";
  const bool is_backed =
      estimate.bool_or("from_this_goal", false) || estimate.string_or("basis", "") == "history";
  if (!not_estimated_text(estimate).empty())
    return verdict::count_of(tasks, "agent task") + "; more is to be planned";
  return is_backed ? amounts_to_go_text(estimate, waiting_for) : verdict::count_of(tasks, "agent task");
}

std::string estimate_text(const Value& estimate, const Value::List& waiting_for) {
  const std::int64_t tasks = estimate.int_or("tasks", 0);
  std::string text = verdict::count_of(tasks, "agent task");
  if (tasks > 0) {
    text += ", " + amounts_to_go_text(estimate, waiting_for) + " (";
    if (estimate.int_or("cost_microusd", 0) > 0) {
      text += money_text(estimate.int_or("cost_low_microusd", 0)) + " to " +
              money_text(estimate.int_or("cost_high_microusd", 0)) + ", ";
    }
    text += estimate.bool_or("from_this_goal", false)      ? "from this goal's finished tasks)"
            : estimate.string_or("basis", "") == "history" ? "from this server's history)"
                                                           : "a guess from usual sizes)";
  }
  const std::string missing = not_estimated_text(estimate);
  return missing.empty() ? text : text + "; not in it: " + missing;
}

std::string present_wait_text(const Value& outage, std::int64_t now_ms) {
  const std::int64_t until_ms = parse_time(outage.string_or("until", ""));
  const std::string what = "for " + printable(outage.string_or("what", ""));
  if (outage.bool_or("reset_known", false) && until_ms > now_ms)
    return what + " until " + clock_text(until_ms) + " UTC (in " + duration_text(until_ms - now_ms) + ")";
  return what + " since " + clock_text(parse_time(outage.string_or("since", ""))) + " UTC" +
         (until_ms > now_ms ? "; next try in " + duration_text(until_ms - now_ms) : "");
}

std::string wait_reason_text(const Value& outage) {
  const bool has_advice = outage.bool_or("needs_person", false) || outage.bool_or("after_deadline", false);
  return on_line(outage.string_or(has_advice ? "text" : "message", ""), kMaxWaitReasonWidth);
}

std::vector<std::string> past_wait_lines(const Value& run) {
  struct Waited {
    std::int64_t ms = 0, times = 0;
    const Value* last = nullptr;
  };
  std::map<std::string_view, Waited> causes;
  for (const Value& outage : list_at(run, "outages")) {
    if (outage.string_or("ended_at", "").empty()) continue;
    Waited& waited = causes[outage.string_or("cause", "")];
    waited = {waited.ms + outage.int_or("waited_ms", 0), waited.times + 1, &outage};
  }
  std::vector<std::string> lines;
  for (const auto& [cause, waited] : causes) {
    const std::string why = on_line(waited.last->string_or("message", ""), kMaxWaitReasonWidth / 4);
    lines.push_back(
        duration_text(waited.ms) + " for " + printable(waited.last->string_or("what", cause)) +
        (waited.times == 1 ? "" : ", in " + verdict::count_of(waited.times, "wait") + ", the last") +
        " until " + clock_text(parse_time(waited.last->string_or("ended_at", ""))) + " UTC" +
        (why.empty() ? "" : ": " + why));
  }
  return lines;
}

}  // namespace ez::cli
