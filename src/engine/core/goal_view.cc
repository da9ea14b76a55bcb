#include "core/goal_view.h"

#include <algorithm>

#include "base/clock.h"
#include "base/split.h"
#include "core/effort.h"
#include "core/exploration_view.h"
#include "core/goal_evidence.h"
#include "core/goal_run.h"
#include "core/goal_sync.h"
#include "core/outage_view.h"
#include "core/proposal_view.h"
#include "core/task_label.h"
#include "core/variables.h"
#include "core/verdict_view.h"
#include "core/view.h"
#include "core/view_number.h"
#include "orchestration/goal/dispute_words.h"
#include "orchestration/goal/unapproved.h"

namespace ez::core {
namespace {

Value text_or_none(std::string_view text) { return text.empty() ? Value() : Value(text); }

template <typename T>
Value id_at(const std::vector<T>& list, goals::Index index) {
  return index == goals::kNone ? Value() : Value(list[index].id);
}

template <typename T>
Value::List ids_at(const std::vector<T>& list, const std::vector<goals::Index>& indexes) {
  Value::List ids;
  for (const goals::Index index : indexes) ids.emplace_back(list[index].id);
  return ids;
}

Value::List milestones_view(const goals::Goal& goal) {
  Value::List out;
  for (goals::Index i = 0; i < goal.milestones.size(); ++i) {
    std::size_t all = 0, unmet = 0;
    for (const goals::Requirement& requirement : goal.requirements) {
      if (requirement.milestone != i || requirement.state == goals::Standing::kDropped) continue;
      ++all;
      if (goals::is_unmet(requirement)) ++unmet;
    }
    const bool planned = std::ranges::count(goal.steps, i, &goals::Step::milestone) != 0;
    out.push_back(Value::Map{{"id", goal.milestones[i].id},
                             {"title", goal.milestones[i].title},
                             {"state", all != 0 && unmet == 0 ? "reached"
                                       : planned              ? "planned"
                                                              : "sketched"},
                             {"requirements", number(all)},
                             {"unmet", number(unmet)}});
  }
  return out;
}

Value::List steps_view(const Run& run) {
  const goals::Goal& goal = *run.goal;
  const std::vector<bool> live = goals::live_steps(goal);
  Value::List out;
  for (goals::Index i = 0; i < std::min<std::size_t>(goal.steps.size(), run.tasks.size()); ++i) {
    const goals::Step& step = goal.steps[i];
    const Task& task = run.tasks[i];
    const bool works = step.role == goals::Role::kWork;
    const bool capped = step.budget_microusd > 0;
    const bool timed = task.started_ms != 0 && task.finished_ms != 0;
    out.push_back(Value::Map{{"id", step.id},
                             {"role", to_text(step.role)},
                             {"title", text_or_none(step.title)},
                             {"label", task_label(run, i)},
                             {"state", to_text(task.state)},
                             {"outcome", to_text(step.outcome)},
                             {"blocked", step.outcome == goals::Outcome::kOpen && !live[i]},
                             {"note", text_or_none(step.note)},
                             {"prompt", works ? text_or_none(step.prompt) : Value()},
                             {"run", text_or_none(step.run)},
                             {"verify", text_or_none(step.verify)},
                             {"agent", text_or_none(step.agent)},
                             {"size", text_or_none(step.size)},
                             {"review", step.review},
                             {"candidates", std::max<std::int64_t>(step.candidates, 1)},
                             {"budget_microusd", capped ? Value(step.budget_microusd) : Value()},
                             {"milestone", id_at(goal.milestones, step.milestone)},
                             {"requirements", ids_at(goal.requirements, step.requirements)},
                             {"dependencies", ids_at(goal.steps, goals::needs_of(goal, step))},
                             {"replaced_by", ids_at(goal.steps, step.replaced_by)},
                             {"cost_microusd", effort_of(run, i).microusd},
                             {"duration_ms", timed ? Value(task.finished_ms - task.started_ms) : Value()}});
    if (Value outage = task_outage_view(run, i); !outage.is_null())
      out.back().set("waiting_for", std::move(outage));
  }
  return out;
}

Value::List unapproved_view(const Run& run) {
  Value::List out;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    for (const Remark& remark : task.get().remarks) {
      if (task.state == TaskState::kSucceeded && goals::is_unapproved_change(remark.kind))
        out.push_back(Value::Map{{"task", run.key_of(task)}, {"kind", remark.kind}, {"text", remark.text}});
    }
  }
  return out;
}

Value::List requirements_with_work(const Run& run) {
  Value::List all = requirements_view(run);
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const goals::Step* step = step_of(run, i);
    if (step == nullptr || step->role != goals::Role::kWork || run.tasks[i].attempt == 0 ||
        is_terminal(run.tasks[i].state))
      continue;
    for (const goals::Index index : step->requirements) all[index].set("being_built", true);
  }
  return all;
}

// A goal that has stopped keeps that reason when a cancel or the deadline cuts its last checks off.
bool lacks_last_checks(const Run& run) {
  const goals::Goal& goal = *run.goal;
  if (!goal.samples || goal.stop == goals::Stop::kNot || goal.published || run.state == RunState::kSucceeded)
    return false;
  return std::ranges::any_of(goal.requirements, [head = goal_commit(run)](const goals::Requirement& one) {
    return one.state == goals::Standing::kHolds &&
           (one.verdict.string_or("commit", "") != head || one.verdict.bool_or("shared", false) ||
            !one.verdict.bool_or("clean", true));
  });
}

Value::List wishes_view(const goals::Goal& goal) {
  Value::List out;
  for (const goals::Wish& wish : goal.wishes) {
    out.push_back(Value::Map{{"number", number(out.size() + 1)},
                             {"text", text_or_none(wish.text)},
                             {"by", text_or_none(wish.by)},
                             {"state", to_text(wish.state)},
                             {"task", id_at(goal.steps, wish.step)},
                             {"note", text_or_none(wish.note)},
                             {"summary", text_or_none(wish.summary)},
                             {"lines", Value::List(wish.lines.begin(), wish.lines.end())},
                             {"edits", wish.edits}});
  }
  return out;
}

// The reasons of a round are stored as "TASK: text; TASK: text".
std::string with_task_labels(const Run& run, std::string_view reasons) {
  std::vector<std::string> parts = split_between(reasons, ';');
  for (std::string& part : parts) {
    const std::size_t start = part.starts_with(' ') ? 1 : 0, colon = part.find(": ");
    const std::uint32_t index = colon == part.npos ? UINT32_MAX : run.find(part.substr(start, colon - start));
    if (index != UINT32_MAX) part.replace(start, colon - start, quoted_task_label(run, index));
  }
  return join_texts(parts, ";");
}

Value::List plan_history_view(const Run& run) {
  Value::List out;
  for (const goals::Change& change : run.goal->changes) {
    out.push_back(Value::Map{{"at", format_time(change.at_ms)},
                             {"by", text_or_none(change.by)},
                             {"why", text_or_none(change.why)},
                             {"label", text_or_none(with_task_labels(run, change.why))},
                             {"summary", text_or_none(change.summary)},
                             {"lines", Value::List(change.lines.begin(), change.lines.end())}});
  }
  return out;
}

}  // namespace

std::string goal_description(const Run& run) {
  const Template& text = *run.workflow->registered->definition->tasks[0].prompt;
  auto rendered = render(run, nullptr, text, Template::Quoting::kPlain);
  return rendered.ok() ? std::move(rendered).value() : text.source();
}

Value goal_counts(const Run& run) {
  const goals::Goal& goal = *run.goal;
  std::size_t all = 0, holding = 0, unmet = 0;
  for (const goals::Requirement& requirement : goal.requirements) {
    const bool is_unmet = goals::is_unmet(requirement);
    if ((requirement.is_optional && !is_unmet) || requirement.state == goals::Standing::kDropped) continue;
    ++all;
    if (is_unmet) ++unmet;
    if (requirement.state == goals::Standing::kHolds) ++holding;
  }
  const bool met = goal.finished && goals::is_met(goal) && !lacks_last_checks(run) &&
                   goal.stop != goals::Stop::kDeadline && goal.stop != goals::Stop::kInterrupted;
  return Value::Map{{"requirements", number(all)},
                    {"holding", number(holding)},
                    {"unmet", number(unmet)},
                    {"waived", number(all - holding - unmet)},
                    {"rounds", goal.rounds},
                    {"met", goal.finished ? Value(met) : Value()},
                    {"stop", met ? Value() : text_or_none(to_text(goal.stop))},
                    {"shortfall", Value()}};
}

Value goal_summary(const Run& run) {
  Value summary = goal_counts(run);
  summary.set("tests", run.goal->finished ? project_test_evidence(run) : Value::List());
  if (!summary.bool_or("met", true)) summary.set("shortfall", goals::shortfall_text(*run.goal));
  return summary;
}

Value::List requirements_view(const Run& run) {
  const goals::Goal& goal = *run.goal;
  std::vector<Value::List> owners(goal.requirements.size());
  for (const goals::Step& step : goal.steps) {
    if (step.role != goals::Role::kWork || step.outcome == goals::Outcome::kDropped) continue;
    for (const goals::Index index : step.requirements) owners[index].emplace_back(step.id);
  }
  Value::List out;
  for (const goals::Requirement& requirement : goal.requirements) {
    out.push_back(Value::Map{{"id", requirement.id},
                             {"text", requirement.text},
                             {"how", text_or_none(requirement.how)},
                             {"test", text_or_none(requirement.test)},
                             {"proposed_by", proposer_view(requirement)},
                             {"milestone", id_at(goal.milestones, requirement.milestone)},
                             {"state", to_text(requirement.state)},
                             {"note", text_or_none(requirement.note)},
                             {"optional", requirement.is_optional},
                             {"set_aside", requirement.set_aside},
                             {"check", requirement.accepted ? Value(requirement.check) : Value()},
                             {"check_rewrites", requirement.rewrites},
                             {"disputes", goals::disputes_view(goal, static_cast<goals::Index>(out.size()))},
                             {"seen_to_fail", requirement.probe},
                             {"verdict", requirement.verdict},
                             {"source", requirement.source},
                             {"tasks", std::move(owners[out.size()])}});
    if (requirement.of_job) out.back().set("example", to_text(requirement.example));
  }
  return out;
}

Value goal_view(const Run& run) {
  const goals::Goal& goal = *run.goal;
  return Value::Map{{"run", run_summary(run)},
                    {"verdict", goal.finished ? Verdicts(run).of_run() : Value()},
                    {"description", goal_description(run)},
                    {"base", goal_base_view(run)},
                    {"planner", goal.planner},
                    {"design", design_view(goal)},
                    {"earlier_cost_microusd", goal.earlier_microusd},
                    {"agents", Value::List(goal.agents.begin(), goal.agents.end())},
                    {"requirements", requirements_with_work(run)},
                    {"milestones", milestones_view(goal)},
                    {"tasks", steps_view(run)},
                    {"changes", wishes_view(goal)},
                    {"exploration", exploration_view(goal)},
                    {"unapproved", unapproved_view(run)},
                    {"history", plan_history_view(run)}};
}

}  // namespace ez::core
