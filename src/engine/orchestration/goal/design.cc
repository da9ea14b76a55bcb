#include "orchestration/goal/design.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "orchestration/file/environment.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/access_rules.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/markdown_lines.h"
#include "orchestration/goal/starter.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxUnmergedDesign =
    32'000;  // as `text` in the schema, which design_edit() has to pass

bool hands_design_over(const Step& holder, const Step& taker) {
  if (holder.outcome == Outcome::kDone || holder.design.empty()) return false;
  if (holder.outcome == Outcome::kOpen) return taker.skeleton && holder.role == Role::kWork;
  return taker.skeleton || !holder.skeleton || holder.outcome == Outcome::kDropped;
}

Error refused_in_older_goal(const std::string& what) {
  return refused_edit(what + ": this goal was started by a version of ez without designs");
}

}  // namespace

Result<std::string> set_design(const PlanEdit& edit) {
  Goal& goal = edit.goal;
  if (!goal.products) return refused_in_older_goal("set_design");
  if (has_starter(goal) && (edit.given.find("access") != nullptr || !edit.text("environment").empty()))
    return refused_edit("the starter has its own access test and environment; give only `text`");
  Design design = goal.design;
  if (const Value* starter = edit.given.find("starter")) {
    if (edit.editor.authority != Authority::kPerson) return refused_edit("a plan uses use_starter");
    if (starter->bool_or("jobs", false) && !goal.knows_jobs) return refused_without_jobs();
    design.starter = *starter;
  }
  const bool is_first = design.stack.empty();
  if (const std::string stack(strip(edit.text("stack"))); !stack.empty()) design.stack = stack;
  std::ranges::replace_if(design.stack, [](unsigned char c) { return c < ' '; }, ' ');
  const std::string text(strip(edit.text("text")));
  if (strip(design.stack).empty() ||
      (is_first && text.empty() && edit.editor.authority != Authority::kPerson))
    return refused_edit("the first design needs `stack` and `text`");
  const std::string addition = extended_design(text, access_rules_text(member_at(edit.given, "access")));
  if (extended_design(unmerged_design(goal), addition).size() > kMaxUnmergedDesign)
    return refused_edit("a design has at most 32,000 bytes that are not merged yet");
  design.accounts = !has_starter(goal) && edit.given.bool_or("accounts", design.accounts);
  if (goal.design.accounts && !design.accounts && edit.editor.authority == Authority::kPlanner)
    return refused_edit("only a person says that the product no longer has accounts");
  if (const std::string file = edit.text("environment"); !file.empty()) {
    const auto environment = parse_environment_file(file);
    if (!environment.ok()) return refused_edit("`environment`: " + environment.error().message());
    design.environment = file.ends_with('\n') ? file : file + "\n";
    design.is_server = environment->product.has_value();
  }
  if (!text.empty()) design.text = text;
  design.unassigned = extended_design(design.unassigned, addition);
  EZ_TRY(set_access(edit, design));
  goal.design = std::move(design);
  if (is_first && awaits_skeleton(goal)) assign_design(goal, goal.design.skeleton);
  if (Step* starter = unbegun_starter(goal))
    starter->design = extended_design(starter->design, std::exchange(goal.design.unassigned, ""));
  return (is_first ? "+ design: " : "~ design: ") + excerpt(goal.design.stack) +
         (goal.design.accounts ? "; with accounts" : "");
}

Status read_skeleton(const PlanEdit& edit, Step& task) {
  const Goal& goal = edit.goal;
  if (!goal.products && edit.given.find("skeleton") != nullptr) return refused_in_older_goal("`skeleton`");
  const Index present = goal.design.skeleton;
  const bool replaces = awaits_skeleton(goal) && goal.steps[present].id == edit.text("replaces");
  task.skeleton = replaces || edit.given.bool_or("skeleton", false);
  if (!task.skeleton) return {};
  if (present != kNone && goal.steps[present].outcome != Outcome::kDropped && !replaces)
    return refused_edit("task " + goal.steps[present].id + " is the skeleton already");
  if (task.requirements.empty() && task.dependencies.empty()) return {};
  return refused_edit("a skeleton has no `requirements` or `dependencies`: all tests and tasks wait for it");
}

void assign_design(Goal& goal, Index step) {
  Step& taker = goal.steps[step];
  taker.design.clear();  // of a copy
  if (taker.skeleton) goal.design.skeleton = step;
  // The tasks of a goal that has stopped go on in its next run, with the files that they had.
  if (goal.design.stack.empty() || (taker.role == Role::kRecord && goal.stop != Stop::kNot)) return;
  std::string text;
  for (Step& holder : goal.steps) {
    if (hands_design_over(holder, taker)) text = extended_design(text, std::exchange(holder.design, ""));
  }
  taker.design = extended_design(text, std::exchange(goal.design.unassigned, ""));
}

bool awaits_skeleton(const Goal& goal) {
  if (goal.design.skeleton == kNone) return false;
  const Outcome outcome = goal.steps[goal.design.skeleton].outcome;
  return outcome == Outcome::kOpen || outcome == Outcome::kFailed;
}

std::string unmerged_design(const Goal& goal) {
  std::string text;
  for (const Step& step : goal.steps) {
    if (step.outcome != Outcome::kDone) text = extended_design(std::move(text), step.design);
  }
  return extended_design(std::move(text), goal.design.unassigned);
}

std::string extended_design(std::string design, std::string_view addition) {
  addition = strip(addition);
  if (design.find(addition) != std::string::npos) return design;
  if (!design.empty()) design += design.ends_with('\n') ? "\n" : "\n\n";
  return design.append(addition) + "\n";
}

std::string design_gap(const Goal& goal, const Value::List& edits) {
  if (awaits_skeleton(goal))
    return goal.design.stack.empty() ? "the skeleton has no design; use set_design" : "";
  const auto last = std::find_if(edits.rbegin(), edits.rend(), [](const Value& edit) {
    return edit.string_or("edit", "") == "set_design";
  });
  if (last == edits.rend() || last->string_or("environment", "").empty()) return "";
  return "only a skeleton gets the design's `environment`; add a task with `skeleton`, or for a product that "
         "exists call set_design with `stack` alone and have a task change " +
         std::string(kEnvironmentFile);
}

Value design_edit(const Goal& goal) {
  Value edit = Value::Map{{"edit", "set_design"},
                          {"stack", goal.design.stack},
                          {"accounts", goal.design.accounts},
                          {"text", unmerged_design(goal)}};
  if (has_starter(goal) && !awaits_skeleton(goal)) edit.set("starter", goal.design.starter);
  return edit;
}

std::string extended_design_file(std::string file, std::string_view addition) {
  const bool has_returns = file.find("\r\n") != std::string::npos;
  std::erase(file, '\r');
  const std::string extended = extended_design(std::move(file), addition);
  std::string out;
  for (const char c : extended) out += c == '\n' && has_returns ? "\r\n" : std::string(1, c);
  return out;
}

std::vector<std::string> paths_to_read_first(std::string_view design) {
  std::vector<std::string> words;
  bool is_inside = false;
  for (const MarkdownLine& line : markdown_lines(design)) {
    if (line.kind == MarkdownLine::Kind::kHeading) {
      is_inside = lower(line.body) == "read first";
    } else if (is_inside) {
      std::ranges::move(split_between(line.body, '`'), std::back_inserter(words));
    }
  }
  return words;
}

}  // namespace ez::orchestration::goals
