#include "cli/goal_text.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/headline.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/goal_figures.h"
#include "cli/goal_proposal.h"
#include "cli/goal_requirements.h"
#include "cli/person_request.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxPresentTasks = 5;
constexpr std::size_t kLeastRequirementRows = 5;
constexpr std::size_t kStatusNameWidth = 8;
constexpr std::size_t kMaxShownChanges = 10;  // the newest
constexpr std::size_t kMaxChangeLines = 8;

std::string red_suite_text(const Value& view) {
  const auto is_red = [](const Value& one) {
    return one.bool_or("optional", false) && !member_at(one, "verdict").bool_or("passed", true) &&
           one.string_or("state", "") == "open";
  };
  if (std::ranges::none_of(list_at(view, "requirements"), is_red)) return "";
  return "  Warning: the project's tests failed before the work, so only those that are reported as "
         "passed protect it; --verify names others.\n";
}

// Nothing for an empty text.
std::string status_row(std::string_view name, std::string_view text, const FrameLimits& limits) {
  if (strip(text).empty()) return "";
  const std::size_t room = std::max<std::size_t>(limits.width, 30) - kStatusNameWidth;
  return indented_lines(word_wrapped(printable(text), room), std::string(kStatusNameWidth, ' '))
      .replace(0, name.size(), name);
}

std::string present_tasks_text(const Value& view, const FrameLimits& limits) {
  const std::vector<const Value*> tasks = tasks_under_way(view);
  std::string out;
  for (std::size_t i = 0; i < std::min(tasks.size(), kMaxPresentTasks); ++i) {
    const std::string_view state = tasks[i]->string_or("state", "");
    const bool waits = state == "backoff" || tasks[i]->find("waiting_for") != nullptr;
    const std::string word = waits                      ? " (waits)"
                             : state == "running"       ? ""
                             : is_in_merge_queue(state) ? " (merging)"
                             : waits_for_person(state)  ? " (waits for you)"
                             : is_to_come(state)        ? " (next)"
                                                        : " (waits)";
    out += padded(i == 0 ? "now" : "", kStatusNameWidth) + state_mark(waits ? "timer" : state, limits) + " " +
           fitted(label_in(*tasks[i]),
                  std::max<std::size_t>(limits.width, 40) - kStatusNameWidth - 2 - word.size()) +
           word + "\n";
  }
  if (tasks.size() <= kMaxPresentTasks) return out;
  return out + status_row("", "and " + std::to_string(tasks.size() - kMaxPresentTasks) + " more", limits);
}

std::string history_text(const Value& view, const FrameLimits& limits) {
  const std::span all = list_at(view, "history");
  std::string out;
  for (const Value& change : all.last(std::min(all.size(), kMaxShownChanges))) {
    std::string_view by = change.string_or("by", "");
    const auto is_author = [&](const Value& task) {
      return task.string_or("id", "") == by && task.string_or("role", "") == "plan";
    };
    if (std::ranges::any_of(list_at(view, "tasks"), is_author)) by = "the planner";
    out += clock_text(parse_time(change.string_or("at", ""))) + "  " +
           on_line((by.empty() ? "" : std::string(by) + ": ") +
                       std::string(change.string_or("label", change.string_or("why", "edited by hand"))),
                   std::max<std::size_t>(limits.width, 50) - 10) +
           "\n";
    const std::span lines = list_at(change, "lines");
    for (const Value& line : lines.first(std::min(lines.size(), kMaxChangeLines)))
      out += "          " + on_line(line.as_string(), std::max<std::size_t>(limits.width, 50) - 10) + "\n";
    if (lines.size() > kMaxChangeLines) out += "          …\n";
  }
  return out.empty() ? "" : "\nHow the plan changed\n" + out;
}

std::string waiting_changes_text(const Value& view) {
  const std::string run = printable(member_at(view, "run").string_or("id", ""));
  std::string out;
  for (const Value& change : list_at(view, "changes")) {
    if (change.string_or("state", "") != "proposed") continue;
    const std::string both = run + " " + printable(change.string_or("task", ""));
    out += "\nThis waits for your yes:\n" + proposal_text(view, change) + "  ez approve " + both +
           "   ez reject " + both + " [--comment 'what to change']\n";
  }
  return out;
}

}  // namespace

std::string waiting_disputes_text(const Value& view) {
  const std::string run = printable(member_at(view, "run").string_or("id", ""));
  std::string out;
  for (const PersonRequest& request : dispute_requests(run, view)) {
    const std::string both = run + " " + printable(request.task);
    out += "\n" + request.text + "  ez approve " + both + "   ez reject " + both + "\n";
  }
  return out;
}

std::string proposal_text(const Value& view, const Value& change, bool as_overview) {
  std::string out = "\n";
  for (const std::string& line : split_ended(strip(change.string_or("summary", "")), '\n'))
    out += "  " + printable(line) + "\n";
  if (out.size() > 1) out += "\n";
  out += as_overview ? plan_overview_text(change) : planned_changes_text(change);
  const Value* own = change.find("estimate");
  out += "\n  " + std::string(own != nullptr ? "New work: " : "Open work: ") +
         estimate_text(own != nullptr ? *own : member_at(view, "estimate"),
                       list_at(member_at(view, "run"), "waiting_for")) +
         ".\n";
  return out + "  Spent so far: " + spent_text(member_at(view, "run")) + ".\n" + red_suite_text(view) + "\n";
}

std::vector<const Value*> tasks_under_way(const Value& view) {
  std::vector<const Value*> tasks;
  for (const Value& task : list_at(view, "tasks")) {
    if (!is_done(task.string_or("state", "")) && task.string_or("state", "") != "waiting")
      tasks.push_back(&task);
  }
  std::ranges::stable_sort(tasks, {}, [](const Value* task) {
    const std::string_view state = task->string_or("state", "");
    return std::pair(!waits_for_person(state), is_to_come(state));
  });
  return tasks;
}

std::string goal_status_text(const Value& view, const FrameLimits& limits, std::int64_t now_ms) {
  const Value& run = member_at(view, "run");
  const std::string state(run.string_or("state", ""));
  std::string out = state_mark(state, limits) + " " +
                    on_line(std::string(run.string_or("id", "")) + " " + state + ": " +
                                headline_of(view.string_or("description", "")),
                            std::max<std::size_t>(limits.width, 20) - 2) +
                    "\n  " + holding_text(run) + "\n";
  const std::string_view shortfall = member_at(run, "goal").string_or("shortfall", "");
  if (state != "succeeded")
    out += status_row("stopped",
                      shortfall.empty() ? member_at(run, "error").string_or("message", "")
                                        : shortfall.substr(0, shortfall.rfind("; ")),
                      limits);
  out += status_row("", interruption_text(run), limits);
  for (const Value& outage : list_at(run, "waiting_for"))
    out += status_row("waits", present_wait_text(outage, now_ms), limits) +
           status_row("", wait_reason_text(outage), limits);
  for (const std::string& line : past_wait_lines(run)) out += status_row("waited", line, limits);
  std::string time =
      duration_text(run.int_or("duration_ms", now_ms - parse_time(run.string_or("created_at", ""))));
  const std::int64_t deadline_ms = is_over(state) ? 0 : parse_time(run.string_or("deadline_at", ""));
  if (deadline_ms != 0)
    time += "; the deadline is in " + duration_text(std::max<std::int64_t>(deadline_ms - now_ms, 0));
  out += status_row("cost", spent_text(run) + earlier_cost_text(view), limits) +
         status_row("time", time, limits);
  const Value& estimate = member_at(view, is_over(state) ? "retry_estimate" : "estimate");
  if (estimate.int_or("tasks", 0) == 0) return out;
  out += status_row("to go", estimate_text(estimate, list_at(run, "waiting_for")), limits);
  const std::int64_t budget = is_over(state) ? 0 : run.int_or("budget_microusd", 0);
  if (budget != 0 && run.int_or("cost_microusd", 0) + run.int_or("subscription_microusd", 0) +
                             estimate.int_or("cost_microusd", 0) >
                         budget)
    out += status_row("", "That is more than is left of the budget.", limits);
  if (deadline_ms != 0 && now_ms + estimate.int_or("remaining_ms", 0) > deadline_ms)
    out += status_row("", "That ends after the deadline.", limits);
  return out;
}

std::string goal_text(const Value& view, const std::string& next_steps, const FrameLimits& limits,
                      std::int64_t now_ms) {
  const std::string head = goal_status_text(view, limits, now_ms) + present_tasks_text(view, limits) +
                           status_row("stack", stack_text(member_at(view, "design")), limits) +
                           status_row("branch", member_at(view, "run").string_or("branch", ""), limits) +
                           next_steps + "\n";
  const auto rows_left = [&](const std::string& text) {
    return limits.height - std::min<std::size_t>(limits.height, std::ranges::count(text, '\n'));
  };
  FrameLimits rest = limits;
  rest.height = std::max(rows_left(head), kLeastRequirementRows);
  std::string out = head + requirements_text(view, rest);
  if (const std::string history = history_text(view, limits); rows_left(out + history) > 0) {
    out += history;
  } else if (!history.empty() && rows_left(out) > 0) {
    out += "With --all, it also shows how the plan changed.\n";
  }
  return out + waiting_changes_text(view) + waiting_disputes_text(view);
}

}  // namespace ez::cli
