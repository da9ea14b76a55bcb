#include "cli/goal_text.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/cost_text.h"
#include "base/headline.h"
#include "base/split.h"
#include "cli/run_picture.h"
#include "cli/text.h"
#include "cli/verdict_text.h"
#include "cli/view_items.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxOpenTasks = 20;
constexpr std::size_t kMaxShownChanges = 10;  // the newest
constexpr std::size_t kMaxChangeLines = 8;

const Value& part_of(const Value& view, std::string_view key) {
  static const Value kNothing;
  const Value* found = view.find(key);
  return found == nullptr ? kNothing : *found;
}

std::string counted(std::int64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string on_line(std::string_view text, std::size_t width) {
  std::string line(strip(text));
  std::ranges::replace(line, '\n', ' ');
  return clipped(printable(line), width);
}

std::string holding_text(const Value& run) {
  const Value& goal = part_of(run, "goal");
  const std::int64_t all = goal.int_or("requirements", 0), holding = goal.int_or("holding", 0);
  if (all == 0) return "no requirements";
  const std::int64_t waived = all - holding - goal.int_or("unmet", 0);
  return std::to_string(holding) + " of " + counted(all, "requirement") +
         (holding == 1 ? " holds" : " hold") + (waived == 0 ? "" : ", " + std::to_string(waived) + " waived");
}

std::string requirement_text(const Value& requirement, std::size_t id_width, const FrameLimits& limits) {
  std::string state(requirement.string_or("state", ""));
  const bool is_red =
      state == "broken" || state == "cannot_be_checked" || requirement.bool_or("set_aside", false);
  const std::string mark = state_mark(state == "holds"  ? "succeeded"
                                      : is_red          ? "failed"
                                      : state == "open" ? "waiting"
                                                        : "skipped",
                                      limits);
  std::ranges::replace(state, '_', ' ');
  const std::size_t room = std::max<std::size_t>(limits.width, id_width + 46) - id_width - 6;
  std::string out = "  " + mark + " " + padded(printable(requirement.string_or("id", "")), id_width) + "  " +
                    on_line(requirement.string_or("text", ""), room) + "\n";
  std::string why = state == "holds" ? "" : state;
  if (const std::string_view note = requirement.string_or("note", ""); !note.empty())
    why += ": " + std::string(note);
  if (state == "holds" && part_of(requirement, "seen_to_fail").bool_or("held_before", false) &&
      !requirement.bool_or("optional", false))
    why = "it held already when its check was first run";
  if (requirement.int_or("check_rewrites", 0) > 0)
    why += (why.empty() ? "" : "; ") + std::string("its check was rewritten");
  if (why.empty() || why == "open") return out;
  return out + std::string(id_width + 6, ' ') + on_line(why, 2 * room) + "\n";
}

std::string requirements_text(const Value& view, const FrameLimits& limits) {
  std::size_t id_width = 0;
  for (const Value& requirement : view_items(view, "requirements"))
    id_width = std::max(id_width, requirement.string_or("id", "").size());
  const auto those_of = [&](std::string_view milestone) {
    std::string lines;
    for (const Value& requirement : view_items(view, "requirements")) {
      if (requirement.string_or("milestone", "") == milestone)
        lines += requirement_text(requirement, id_width, limits);
    }
    return lines;
  };
  std::string out = those_of("");
  for (const Value& milestone : view_items(view, "milestones")) {
    out +=
        on_line(
            std::string(milestone.string_or("id", "")) + ": " + std::string(milestone.string_or("title", "")),
            100) +
        " (" + printable(milestone.string_or("state", "")) + ")\n" + those_of(milestone.string_or("id", ""));
  }
  return out;
}

std::string red_suite_text(const Value& view) {
  const auto is_red = [](const Value& one) {
    return one.bool_or("optional", false) && !part_of(one, "verdict").bool_or("passed", true) &&
           one.string_or("state", "") == "open";
  };
  if (std::ranges::none_of(view_items(view, "requirements"), is_red)) return "";
  return "  Warning: the project's tests failed before the work, so only those that are reported as "
         "passed protect it; --verify names others.\n";
}

std::string spent_text(const Value& run) {
  const std::int64_t budget = run.int_or("budget_microusd", 0);
  return cost_in_words(run) + (budget == 0 ? "" : " of " + money_text(budget));
}

std::string estimate_text(const Value& estimate) {
  const std::int64_t cost = estimate.int_or("cost_microusd", 0), unplanned = estimate.int_or("unplanned", 0);
  std::string text = counted(estimate.int_or("tasks", 0), "agent task") + ", ";
  if (cost > 0) {
    text += "about " + money_text(cost) + " (" + money_text(estimate.int_or("cost_low_microusd", 0)) +
            " to " + money_text(estimate.int_or("cost_high_microusd", 0)) + ") and ";
  }
  text += duration_text(estimate.int_or("duration_ms", 0)) + " with enough agents, " +
          (estimate.string_or("basis", "") == "history" ? "from this server's history"
                                                        : "a guess from usual sizes");
  return unplanned == 0 ? text
                        : text + "; not in it: " + counted(unplanned, "requirement") + " without a task yet";
}

std::string open_tasks_text(const Value& view) {
  std::vector<std::vector<std::string>> rows{{"TASK", "STATE", "AGENT", "TITLE"}};
  std::size_t more = 0;
  for (const Value& task : view_items(view, "tasks")) {
    if (task.string_or("outcome", "") != "open") continue;
    if (rows.size() > kMaxOpenTasks) {
      ++more;
      continue;
    }
    rows.push_back(
        {printable(task.string_or("id", "")),
         task.bool_or("blocked", false) ? "waits for the planner" : printable(task.string_or("state", "")),
         printable(task.string_or("agent", "-")),
         on_line(task.string_or("title", task.string_or("prompt", "")), 60)});
  }
  if (rows.size() == 1) return "";
  return "\n" + table_text(rows) + (more == 0 ? "" : "and " + std::to_string(more) + " more\n");
}

std::string history_text(const Value& view, const FrameLimits& limits) {
  const std::span<const Value> all = view_items(view, "history");
  std::string out;
  for (const Value& change : all.last(std::min(all.size(), kMaxShownChanges))) {
    const std::string_view by = change.string_or("by", "");
    out += clock_text(parse_time(change.string_or("at", ""))) + "  " +
           on_line((by.empty() ? "" : std::string(by) + ": ") +
                       std::string(change.string_or("why", "edited by hand")),
                   limits.width) +
           "\n";
    const std::span<const Value> lines = view_items(change, "lines");
    for (const Value& line : lines.first(std::min(lines.size(), kMaxChangeLines)))
      out += "          " + on_line(line.as_string(), std::max<std::size_t>(limits.width, 50) - 10) + "\n";
    if (lines.size() > kMaxChangeLines) out += "          …\n";
  }
  return out.empty() ? "" : "\nHow the plan changed\n" + out;
}

// How the requirement that a line of a plan adds is going to be checked.
std::string planned_check_text(const Value& change, const std::string& line) {
  for (const Value& requirement : view_items(change, "edits")) {
    if (!line.starts_with("+ requirement " + std::string(requirement.string_or("id", "")) + ": ")) continue;
    const std::string_view how = requirement.string_or("how", requirement.string_or("check", ""));
    if (!how.empty()) return "      checked by: " + on_line(how, 300) + "\n";
  }
  return "";
}

std::string waiting_changes_text(const Value& view) {
  const std::string run = printable(part_of(view, "run").string_or("id", ""));
  std::string out;
  for (const Value& change : view_items(view, "changes")) {
    if (change.string_or("state", "") != "proposed") continue;
    const std::string both = run + " " + printable(change.string_or("task", ""));
    out += "\nThis waits for your yes:\n" + proposal_text(view, change) + "  ez approve " + both +
           "   ez reject " + both + " [--comment 'what to change']\n";
  }
  return out;
}

}  // namespace

std::string goal_line(const Value& run) {
  if (run.find("goal") == nullptr) return "";
  return "goal   " + holding_text(run) + "; `ez goal show " + printable(run.string_or("id", "")) +
         "` lists them\n";
}

std::string proposal_text(const Value& view, const Value& change) {
  std::string out = "\n";
  for (const std::string& line : split_ended(strip(change.string_or("summary", "")), '\n'))
    out += "  " + printable(line) + "\n";
  if (out.size() > 1) out += "\n";
  for (const Value& line : view_items(change, "lines"))
    out += "  " + printable(line.as_string()) + "\n" + planned_check_text(change, line.as_string());
  const Value* own = change.find("estimate");
  out += "\n  " + std::string(own != nullptr ? "New work: " : "Open work: ") +
         estimate_text(own != nullptr ? *own : part_of(view, "estimate")) + ".\n";
  return out + "  Spent so far: " + spent_text(part_of(view, "run")) + ".\n" + red_suite_text(view) + "\n";
}

std::string goal_text(const Value& view, const FrameLimits& limits, std::int64_t now_ms) {
  const Value& run = part_of(view, "run");
  const std::string state(run.string_or("state", ""));
  std::string out = state_mark(state, limits) + " " + printable(run.string_or("id", "")) + " " + state +
                    ": " + on_line(headline_of(view.string_or("description", "")), 100) + "\n  " +
                    holding_text(run) + "\n";
  if (const std::string_view why = part_of(run, "goal").string_or("shortfall", ""); !why.empty())
    out += "  " + printable(why.substr(0, why.rfind("; "))) + "\n";
  out += "\n" + requirements_text(view, limits) + "\nmoney   " + spent_text(run) + "\ntime    " +
         duration_text(run.int_or("duration_ms", now_ms - parse_time(run.string_or("created_at", ""))));
  if (!is_over(state) && !run.string_or("deadline_at", "").empty())
    out += "; " +
           duration_text(std::max<std::int64_t>(parse_time(run.string_or("deadline_at", "")) - now_ms, 0)) +
           " left";
  if (part_of(view, "estimate").int_or("tasks", 0) > 0)
    out += "\nahead   " + estimate_text(part_of(view, "estimate"));
  out += "\nbranch  " + printable(run.string_or("branch", "")) + "\n";
  return out + open_tasks_text(view) + history_text(view, limits) + waiting_changes_text(view);
}

std::string goal_ending_text(const Value& view, const FrameLimits& limits) {
  const Value& run = part_of(view, "run");
  const std::string id = printable(run.string_or("id", ""));
  const std::string state(run.string_or("state", ""));
  const std::string facts = "cost " + spent_text(run) + ".\n";
  if (!is_over(state)) return "Run " + id + " waits for you; " + facts + "  ez goal show " + id + "\n";
  std::string out = "\n" + requirements_text(view, limits) + "\n" + state_mark(state, limits) + " ";
  if (state == "succeeded") {
    out += "The goal is met: " + holding_text(run) + " on the final tree; " + facts;
  } else {
    const std::string_view why =
        part_of(run, "goal").string_or("shortfall", part_of(run, "error").string_or("message", ""));
    out += "The goal is not met: " + printable(why) + "; " + facts;
  }
  if (const auto verdict = verdict::verdict_in(view); verdict && state == "succeeded")
    out += verdict_text(*verdict, limits);
  RunPicture picture;
  picture.take_run(run);
  if (part_of(run, "goal").int_or("holding", 0) > 0 && !picture.head.empty())
    out += "\n" + taking_over_text(picture) + "  ez proof " + id + "\n";
  if (state == "failed")
    out += "  ez retry " + id + "   or   ez goal change " + id + " TEXT   goes on from here\n";
  if (part_of(run, "goal").string_or("stop", "") == "set_aside")
    out += "  ez goal waive " + id + " ID REASON   lets the goal succeed without a requirement\n";
  return out;
}

}  // namespace ez::cli
