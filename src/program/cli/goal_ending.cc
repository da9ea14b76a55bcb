#include "cli/goal_ending.h"

#include <algorithm>

#include "base/split.h"
#include "base/value_members.h"
#include "cli/goal_dialogue.h"
#include "cli/goal_figures.h"
#include "cli/goal_pictures.h"
#include "cli/goal_requirements.h"
#include "cli/goal_text.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/verdict_text.h"
#include "config/repository_source.h"

namespace ez::cli {
namespace {

constexpr std::size_t kEndingRequirementRows = 30;

using NextSteps = std::vector<std::vector<std::string>>;  // a command, and what it does

void add_ways_to_the_work(const Value& view, const Value& handover, NextSteps& steps) {
  const Value& run = member_at(view, "run");
  const std::string id = printable(run.string_or("id", ""));
  const bool is_behind = handover.bool_or("branch_is_behind", false);
  const std::string branch =
      printable(is_behind ? run.string_or("head", "").substr(0, 12) : run.string_or("branch", ""));
  const std::string repository(run.string_or("repository", ""));
  const std::string_view merge = member_at(handover, "merge").string_or("state", "");
  const bool has_product = handover.bool_or("has_product", false);
  if (has_product) steps.push_back({"ez preview " + id, "starts the product and prints its address"});
  if (config::is_mirrored(repository))
    steps.push_back({"ez fetch " + id + (config::is_repository_address(repository) ? "" : " NAME"),
                     "brings the branch into your clone"});
  if (is_behind && merge == "checked_out")
    steps.push_back({"git merge " + branch, "brings the latest work into this checkout"});
  if (!has_product && merge != "applied" && merge != "checked_out")
    steps.push_back({(is_behind ? "git switch -d " : "git switch ") + branch, "lets you try what is built"});
  steps.push_back({"ez review " + id, "shows the findings and the changes"});
  steps.push_back({"ez proof " + id, "shows how each requirement was checked"});
  if (merge == "applied" || (merge == "checked_out" && run.string_or("state", "") != "succeeded")) return;
  if (merge == "conflicts")
    return steps.push_back({"git merge " + branch, "leaves the conflicts for you to resolve"});
  if (run.string_or("state", "") != "succeeded")
    return steps.push_back({"git merge " + branch, "takes the part that is merged so far"});
  const auto verdict = verdict::verdict_in(view);
  const bool is_unchecked = verdict && verdict->outcome == verdict::Outcome::kNotChecked;
  steps.push_back({"ez apply " + id + (is_unchecked ? " --unchecked" : ""),
                   merge == "clean"         ? "checks both together, then merges"
                   : merge == "checked_out" ? "merges the work, once you are on your own branch"
                                            : "merges " + branch + " into your branch"});
}

void add_ways_to_go_on(const Value& run, NextSteps& steps) {
  const std::string id = printable(run.string_or("id", ""));
  const std::string_view state = run.string_or("state", ""),
                         stop = member_at(run, "goal").string_or("stop", "");
  if (state == "paused") {
    const bool is_spent = member_at(run, "error").string_or("code", "") == "BUDGET_EXCEEDED";
    steps.push_back({is_spent ? "ez budget " + id + " --add USD" : "ez resume " + id, "lets it go on"});
  }
  if (!is_over(state) || state == "succeeded" || stop == "rejected") return;
  steps.push_back({"ez retry " + id +
                       (stop == "budget"     ? " --budget USD"
                        : stop == "deadline" ? " --deadline TIME"
                                             : ""),
                   "goes on with the plan and the work so far"});
  steps.push_back({"ez goal change " + id + " TEXT", "goes on with a change"});
  if (stop == "set_aside")
    steps.push_back({"ez goal waive " + id + " ID REASON", "lets the goal succeed without a requirement"});
}

std::string readme_advice(const std::string& purpose, const std::vector<std::string>& commands) {
  if (commands.empty()) return "";
  std::string text = "\n  " + purpose + ", as its README explains:\n";
  for (const std::string& line : commands) text += "    " + printable(line) + "\n";
  return text;
}

}  // namespace

std::string goal_next_steps(Api& api, const Value& view, const FrameLimits& limits) {
  const Value& run = member_at(view, "run");
  std::string merge, online;
  NextSteps steps;
  add_ways_to_go_on(run, steps);
  if (is_over(run.string_or("state", "")) && member_at(run, "goal").int_or("holding", 0) > 0 &&
      !run.string_or("head", "").empty()) {
    const auto handover = api.get(run_target(run.string_or("id", ""), "/handover"));
    add_ways_to_the_work(view, handover.ok() ? *handover : Value(), steps);
    if (handover.ok() && run.string_or("state", "") == "succeeded") {
      online = readme_advice("To put it online", texts_at(*handover, "deploy")) +
               readme_advice("To update it where it is online", texts_at(*handover, "update"));
    }
    merge = handover.ok() ? join_texts(texts_at(*handover, "notes"), "\n")
                          : "It is not known whether the work merges cleanly: " + handover.error().message();
  }
  const std::string earlier = printable(run.string_or("resumed_from", ""));
  if (is_over(run.string_or("state", "")) && run.string_or("head", "").empty() && !earlier.empty())
    steps.push_back({"ez goal show " + earlier, "has the work; this run has merged nothing"});
  if (steps.empty()) return "";
  return "\n" +
         indented_lines(table_text(steps) + word_wrapped(merge, std::max<std::size_t>(limits.width, 30) - 2),
                        "  ") +
         online;
}

std::string goal_ending_text(Api& api, const Value& view) {
  FrameLimits limits = goal_limits();
  limits.height = kEndingRequirementRows;
  const Value& run = member_at(view, "run");
  const std::string id = printable(run.string_or("id", "")), state(run.string_or("state", ""));
  const std::string facts = "cost " + spent_text(run) + earlier_cost_text(view) + ".\n",
                    next = goal_next_steps(api, view, limits);
  if (!is_over(state))
    return "Run " + id + " waits for you; " + facts + next + "  ez goal show " + id + "\n" +
           waiting_disputes_text(view);
  std::string outcome = state_mark(state, limits) + " ";
  if (state == "succeeded") {
    outcome += "The goal is met: " + holding_text(run) + " on the final tree; " + facts;
  } else {
    const std::string_view why =
        member_at(run, "goal").string_or("shortfall", member_at(run, "error").string_or("message", ""));
    outcome += "The goal is not met: " + printable(why) + "; " + facts;
  }
  if (const std::string cause = interruption_text(run); !cause.empty()) outcome += "  Cause: " + cause + "\n";
  for (const std::string& note : texts_at(member_at(view, "exploration"), "notes"))
    outcome += "  " + printable(note) + "\n";
  for (const std::string& line : past_wait_lines(run)) outcome += "  It waited " + line + "\n";
  if (const Value& rest = member_at(view, "retry_estimate"); rest.int_or("tasks", 0) > 0)
    outcome += "  To go: " + estimate_text(rest, {}) + ".\n";
  if (auto verdict = verdict::verdict_in(view); verdict && state == "succeeded") {
    for (auto& finding : verdict->findings) {
      const Value::List& tasks = list_at(view, "tasks");
      const auto task =
          std::ranges::find(tasks, finding.task, [](const Value& one) { return one.string_or("id", ""); });
      if (task != tasks.end()) finding.task = label_in(*task);
    }
    outcome += verdict_text(*verdict, limits);
  }
  for (const Value& change : list_at(view, "unapproved")) {
    outcome += "  Not approved by you: " + printable(change.string_or("task", "")) + " " +
               printable(change.string_or("text", "")) + "\n";
  }
  return "\n" + requirements_text(view, limits) + "\n" +
         (is_live_terminal() ? word_wrapped(outcome, limits.width) : outcome) +
         page_pictures_text(api, view) + next;
}

}  // namespace ez::cli
