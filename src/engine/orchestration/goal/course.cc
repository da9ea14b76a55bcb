#include "orchestration/goal/course.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/plan_gaps.h"
#include "orchestration/goal/reasons.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxNoteBytes = 600;
constexpr std::size_t kMaxSummaryBytes = 2'000;
constexpr std::size_t kMaxChanges = 200;      // the newest
constexpr std::size_t kMaxChangeLines = 100;  // kept of one
constexpr std::size_t kMaxMessageBytes = 12 * 1024;
constexpr std::int64_t kMaxQuietRounds = 6;  // then the planner waits until nothing runs
constexpr std::size_t kMaxVerifiers = 8;
constexpr std::size_t kChecksPerVerifier = 10;
constexpr std::string_view kUncheckable = "it cannot be checked: ";

std::vector<std::string> first_lines(std::vector<std::string> lines) {
  if (lines.size() <= kMaxChangeLines) return lines;
  const std::size_t more = lines.size() - kMaxChangeLines;
  lines.resize(kMaxChangeLines);
  lines.push_back("and " + std::to_string(more) + " more");
  return lines;
}

void add_change(Goal& goal, Change change) {
  change.lines = first_lines(std::move(change.lines));
  if (goal.changes.size() == kMaxChanges) goal.changes.erase(goal.changes.begin());
  goal.changes.push_back(std::move(change));
}

Index add_own_step(Goal& goal, Role role, std::string title) {
  Step step;
  step.role = role;
  const auto number = std::ranges::count(goal.steps, role, &Step::role) + 1;
  step.id = std::string(to_text(role)) + "-" + std::to_string(number);
  step.title = std::move(title);
  return goal.add_step(std::move(step));
}

bool has_open(const Goal& goal, Role role) {
  return std::ranges::any_of(
      goal.steps, [&](const Step& step) { return step.role == role && step.outcome == Outcome::kOpen; });
}

void record_requirements(Goal& goal) {
  if (!goal.requirements.empty() && !has_open(goal, Role::kRecord))
    add_own_step(goal, Role::kRecord, "Record the requirements");
}

bool is_in_force(const Requirement& requirement) {
  return requirement.state != Standing::kWaived && requirement.state != Standing::kDropped;
}

void set_holds(Goal& goal, Requirement& requirement) {
  if (!std::exchange(requirement.has_held, true)) goal.idle_rounds = goal.quiet_rounds = 0;
  requirement.state = Standing::kHolds;
  requirement.set_aside = requirement.awaits_verdict = false;
  requirement.note.clear();
}

// ---- plans ----

struct TriedPlan {
  Goal goal;
  std::vector<std::string> lines;
};

Result<TriedPlan> try_plan(const Goal& goal, Index planner, const Value& edits, const Moment& moment) {
  TriedPlan tried{goal, {}};
  EZ_ASSIGN(tried.lines, apply_edits(tried.goal, edits, {authority_of(goal, planner), "", moment.head}));
  return tried;
}

std::string round_text(const Goal& goal) {
  std::string text;
  for (const Reason& reason : goal.round) {
    text += (text.empty() ? "" : "; ") + (reason.task.empty() ? "" : reason.task + ": ") +
            reason.text.substr(0, reason.text.find('\n'));
  }
  return shortened(text, kMaxSummaryBytes);
}

Wish* wish_at(Goal& goal, Index step) {
  const auto found = std::ranges::find(goal.wishes, step, &Wish::step);
  return found == goal.wishes.end() ? nullptr : &*found;
}

void take_plan(Goal& goal, Index step, TriedPlan tried, const std::string& summary, const Moment& moment) {
  goal = std::move(tried.goal);
  Change change{moment.now_ms, goal.steps[step].id, round_text(goal), summary, std::move(tried.lines)};
  if (Wish* wish = wish_at(goal, step)) {
    wish->state = WishState::kAccepted;
    wish->edits = {};
    wish->summary = summary;
    wish->lines = first_lines(change.lines);
    goal.idle_rounds = 0;
    goal.quiet_rounds = 1;
    record_requirements(goal);
  }
  add_change(goal, std::move(change));
  goal.round.clear();
}

void propose(Goal& goal, Wish& wish, const Value& edits, std::vector<std::string> lines,
             std::string summary) {
  std::string message = summary + "\n";
  for (const std::string& line : lines) message += "\n" + line;
  wish.state = WishState::kProposed;
  wish.edits = edits;
  wish.summary = std::move(summary);
  wish.lines = std::move(lines);
  wish.step = add_own_step(goal, Role::kApprove, wish.first ? "Approve the plan" : "Approve the change");
  goal.steps[wish.step].prompt = shortened(message, kMaxMessageBytes);
}

// The reasons of its round are still to be answered.
void end_round_without_plan(Goal& goal) {
  for (const Reason& reason : std::exchange(goal.round, {})) {
    if (reason.kind != "wish" && reason.kind != "milestone")
      add_reason(goal, reason.kind, reason.task, reason.text);
  }
}

void reopen_wish(Goal& goal, Wish& wish, const std::string& note) {
  wish.state = WishState::kPending;
  wish.step = kNone;
  wish.edits = {};
  wish.lines.clear();
  wish.note = shortened(note, kMaxMessageBytes);
  end_round_without_plan(goal);
}

void give_up_wish(Goal& goal, Wish& wish, WishState state, const std::string& note) {
  wish.state = state;
  wish.edits = {};
  wish.lines = first_lines(std::move(wish.lines));
  wish.note = note;
  end_round_without_plan(goal);
  if (wish.first) stop_goal(goal, state == WishState::kRejected ? Stop::kRejected : Stop::kUnplanned, note);
}

void fail_round(Goal& goal, Index index, const Ending& ending) {
  Wish* wish = wish_at(goal, index);
  if (wish == nullptr) return end_round_without_plan(goal);
  if (goal.stop != Stop::kNot && !wish->first) return reopen_wish(goal, *wish, std::string(wish->note));
  const std::string note = goal.steps[index].note;
  const CodeInfo* known = find_code(ending.code);
  const bool hopeless = ending.outcome == Outcome::kDropped || (known != nullptr && !known->retry);
  if (hopeless || ++wish->failures >= kMaxStalledRounds)
    return give_up_wish(goal, *wish, WishState::kFailed, note);
  reopen_wish(goal, *wish, wish->note.empty() ? note : std::string(wish->note));
}

void end_plan(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  if (Wish* wish = wish_at(goal, index)) wish->asked += ending.questions;
  if (ending.outcome != Outcome::kDone || goal.stop != Stop::kNot) return fail_round(goal, index, ending);
  const Value& edits = member_at(ending.output, "edits");
  auto tried = try_plan(goal, index, edits, moment);
  if (!tried.ok()) return fail_round(goal, index, ending);  // judge_output() lets none such through
  std::string summary = shortened(ending.output.string_or("summary", ""), kMaxSummaryBytes);
  Wish* wish = wish_at(goal, index);
  if (wish == nullptr || wish->agreed) return take_plan(goal, index, std::move(*tried), summary, moment);
  propose(goal, *wish, edits, std::move(tried->lines), std::move(summary));
}

void end_approval(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  Wish* wish = wish_at(goal, index);
  if (wish == nullptr) return;
  if (ending.outcome == Outcome::kDone) {
    auto tried = try_plan(goal, index, wish->edits, moment);
    if (!tried.ok())
      return reopen_wish(goal, *wish, "Your last plan no longer fits: " + tried.error().message());
    take_plan(goal, index, std::move(*tried), std::string(wish->summary), moment);
    goal.changes.back().by = ending.by;
  } else if (ending.outcome == Outcome::kDropped) {
    reopen_wish(goal, *wish, std::string(wish->note));  // the goal has stopped, and nobody has said no
  } else if (ending.code == "REJECTED" && !ending.comment.empty()) {
    reopen_wish(goal, *wish,
                "The person did not take your last plan, and says: " + ending.comment +
                    "\n\nThat plan was:\n\n" + goal.steps[index].prompt);
  } else {
    give_up_wish(goal, *wish, WishState::kRejected, ending.by.empty() ? "" : "by " + ending.by);
  }
}

// ---- checks and work ----

void end_check(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  const Step& step = goal.steps[index];
  Requirement& requirement = goal.requirements[step.requirements[0]];
  if (ending.outcome != Outcome::kDone) {
    if (ending.outcome == Outcome::kDropped) return;
    const bool uncheckable = requirement.is_optional || ending.message.starts_with(kUncheckable);
    if (uncheckable) requirement.state = Standing::kUncheckable;
    requirement.note = uncheckable ? step.note : "it has no usable check: " + step.note;
    if (!requirement.is_optional)
      add_reason(goal, "check_refused", step.id, "no check for " + requirement.id + ": " + ending.message);
    return;
  }
  const bool passes = ending.output.bool_or("passes", false);
  requirement.check = ending.output.string_or("script", "");
  requirement.accepted = true;
  if (requirement.state == Standing::kUncheckable) requirement.state = Standing::kOpen;
  requirement.probe = Value::Map{{"task", step.id},
                                 {"written_by", step.agent.empty() ? Value() : Value(step.agent)},
                                 {"commit", step.commit},
                                 {"held_before", passes}};
  if (ending.strict && ending.output.bool_or("earlier_run", false))
    requirement.probe.set("earlier_run", true);
  // A merge that is under way has not run this check.
  if (step.commit != moment.head || (passes && moment.merging)) {
    requirement.awaits_verdict = requirement.guard;
    requirement.has_held = requirement.has_held || passes;
    return;
  }
  requirement.verdict = Value::Map{{"commit", step.commit}, {"passed", passes}, {"task", step.id}};
  if (passes) {
    set_holds(goal, requirement);
  } else if (requirement.has_held && step.agent.empty()) {
    requirement.state = Standing::kBroken;
    requirement.note = "its check fails: " + shortened(ending.output.string_or("printed", ""), kMaxNoteBytes);
  }
}

void end_work(Goal& goal, Index index, const Ending& ending) {
  const Step& step = goal.steps[index];
  if (ending.outcome == Outcome::kFailed) {
    add_reason(goal, "task_failed", step.id,
               ending.message + (ending.findings.empty() ? "" : "\n" + ending.findings));
  }
  for (std::size_t i = 0; i < step.requirements.size(); ++i) {
    Requirement& requirement = goal.requirements[step.requirements[i]];
    if (!is_in_force(requirement) || requirement.check_step != step.checks[i]) continue;
    if (ending.outcome == Outcome::kDone && !ending.landed.empty()) {
      set_holds(goal, requirement);
      requirement.verdict = Value::Map{{"commit", ending.landed}, {"passed", true}, {"task", step.id}};
      if (!ending.clean) requirement.verdict.set("clean", false);
    } else if (requirement.state == Standing::kHolds) {
      continue;
    } else if (ending.outcome == Outcome::kDone) {
      requirement.awaits_verdict = true;
      requirement.verdict = {};
    } else if (ending.outcome == Outcome::kFailed && !requirement.set_aside) {
      requirement.note = "task " + step.id + " failed: " + step.note;
    }
  }
}

void end_verification(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  const Step& step = goal.steps[index];
  if (ending.outcome == Outcome::kDropped || step.commit != moment.head) return;
  for (const Index checked : step.requirements) {
    Requirement& requirement = goal.requirements[checked];
    // A check that was accepted later is another one.
    if (!is_in_force(requirement) || !requirement.accepted || requirement.check_step > index) continue;
    const Value& said = member_at(member_at(ending.output, "verdicts"), requirement.id);
    const bool passed = said.bool_or("passed", false);
    if (passed && moment.merging && requirement.state != Standing::kHolds) continue;
    requirement.awaits_verdict = false;
    requirement.verdict = Value::Map{{"commit", step.commit},
                                     {"passed", passed},
                                     {"task", step.id},
                                     {"took_ms", said.int_or("took_ms", 0)},
                                     {"output_sha256", shortened(said.string_or("output_sha256", ""), 64)}};
    if (ending.strict && said.bool_or("early", false) && !requirement.has_held) {
      distrust_check(goal, checked, kNone, moment.head);
      continue;
    }
    if (passed) {
      set_holds(goal, requirement);
      continue;
    }
    const std::string printed(said.string_or("printed", ""));
    const std::string why = said.is_null() ? "its check could not be run: " + step.note
                                           : "its check fails: " + shortened(printed, kMaxNoteBytes);
    if (requirement.has_held && requirement.state != Standing::kBroken) {
      requirement.state = Standing::kBroken;
      add_reason(goal, "broken", "", requirement.id + " no longer holds\n" + printed + step.note);
    }
    if (requirement.note.empty()) requirement.note = why;
  }
}

// The gate of its merge has run the checks of all that hold.
void end_record(Goal& goal, Index index, const Ending& ending) {
  if (ending.landed.empty() || !goal.closing) return;
  for (Requirement& requirement : goal.requirements) {
    if (requirement.state != Standing::kHolds) continue;
    requirement.verdict.set("commit", ending.landed);
    requirement.verdict.set("repeated_by", goal.steps[index].id);
  }
}

// ---- what comes next ----

void begin_round(Goal& goal, Wish* wish) {
  ++goal.rounds;
  ++goal.quiet_rounds;
  goal.round = std::exchange(goal.reasons, {});
  const bool first = wish != nullptr && wish->first;
  const Index index = add_own_step(goal, Role::kPlan,
                                   first             ? "Plan"
                                   : wish != nullptr ? "Plan the change"
                                                     : "Plan again");
  goal.steps[index].agent = goal.planner;
  if (wish == nullptr) return;
  wish->step = index;
  goal.steps[index].questions = std::max<std::int64_t>(kMaxQuestions - wish->asked, 0);
  goal.round.insert(
      goal.round.begin(),
      {"wish", "", wish->text.empty() ? "the goal was started" : shortened(wish->text, kMaxNoteBytes)});
}

// Merges run the checks of those that hold, so between milestones they are not run again. Those that await a
// verdict get it at once, because no merge protects them until then.
enum class Scope : std::uint8_t { kAwaiting, kNotHolding, kAll };

bool begin_verification(Goal& goal, const Moment& moment, Scope scope) {
  std::vector<Index> due;
  for (Index i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& requirement = goal.requirements[i];
    if (!requirement.accepted || !is_in_force(requirement)) continue;
    if (scope == Scope::kAwaiting && !requirement.awaits_verdict) continue;
    const std::string by(requirement.verdict.string_or("task", ""));
    const bool known = !by.empty() && requirement.verdict.string_or("commit", "") == moment.head &&
                       requirement.verdict.bool_or("clean", true);
    if (!known && (scope == Scope::kAll || requirement.state != Standing::kHolds)) due.push_back(i);
  }
  const std::size_t parts =
      std::min(kMaxVerifiers, (due.size() + kChecksPerVerifier - 1) / kChecksPerVerifier);
  for (std::size_t part = 0; part < parts; ++part) {
    Step& step = goal.steps[add_own_step(goal, Role::kVerify, "Check the requirements")];
    step.commit = moment.head;
    for (std::size_t i = part; i < due.size(); i += parts) step.requirements.push_back(due[i]);
  }
  return parts > 0;
}

bool needs_planner(const Goal& goal) {
  const auto is_pursued = [](const Requirement& one) {
    return is_unmet(one) && !one.set_aside && one.state != Standing::kUncheckable;
  };
  const auto is_finding = [](const Reason& reason) { return reason.kind == kFindingRemark; };
  const bool all_hold = std::ranges::none_of(goal.requirements, is_unmet);
  return std::ranges::any_of(goal.requirements, is_pursued) || first_sketch(goal) != kNone ||
         (all_hold ? std::ranges::any_of(goal.reasons, is_finding) : !goal.reasons.empty());
}

// Nothing runs. False: no round begins.
bool plan_on(Goal& goal) {
  if (!needs_planner(goal)) {
    if (std::ranges::any_of(goal.requirements, is_unmet)) stop_goal(goal, Stop::kSetAside);
    return false;
  }
  if (goal.quiet_rounds > 0 && ++goal.idle_rounds >= kMaxStalledRounds) stop_goal(goal, Stop::kStalled);
  if (goal.rounds >= kMaxRounds) stop_goal(goal, Stop::kRounds);
  if (goal.stop != Stop::kNot) return false;
  if (goal.reasons.empty()) add_reason(goal, "milestone", "", "all planned work is over");
  if (const Index sketch = first_sketch(goal); sketch != kNone)
    add_reason(goal, "milestone", "",
               "the goal needs requirements for milestone " + goal.milestones[sketch].id);
  begin_round(goal, nullptr);
  return true;
}

void close(Goal& goal) {
  goal.closing = true;
  for (Step& step : goal.steps) {
    if (step.outcome == Outcome::kOpen) step.outcome = Outcome::kDropped;
  }
  const auto counts = [](const Requirement& one) { return !one.is_optional; };
  if (goal.stop != Stop::kRejected && std::ranges::any_of(goal.requirements, counts))
    record_requirements(goal);
}

void go_on_idle(Goal& goal, const Moment& moment) {
  const auto is_failure = [](const Reason& reason) { return reason.kind == "task_failed"; };
  const bool suspects = std::ranges::any_of(goal.reasons, is_failure);
  const Scope scope = suspects || !needs_planner(goal) ? Scope::kAll : Scope::kNotHolding;
  if (goal.stop == Stop::kNot && (begin_verification(goal, moment, scope) || plan_on(goal))) return;
  if (!begin_verification(goal, moment, Scope::kAll)) close(goal);
}

// A record that was cancelled while it landed has moved the head, and no verdict names that commit.
bool verify_after_failed_record(Goal& goal, const Moment& moment) {
  if (goal.steps.empty()) return false;
  const Step& last = goal.steps.back();
  return last.role == Role::kRecord && last.outcome != Outcome::kDone &&
         begin_verification(goal, moment, Scope::kAll);
}

// The planner has to know which of the requirements that the goal began with hold.
bool is_starting(const Goal& goal) {
  const auto is_given = [](const Step& step) {
    return step.role == Role::kCheck && step.agent.empty() && step.outcome == Outcome::kOpen;
  };
  return goal.rounds == 0 && std::ranges::any_of(goal.steps, is_given);
}

std::string agent_name(const AgentNeed& need) {
  return need.model.empty() ? need.type : need.type + "/" + need.model;
}

Status check_takes_changes(const Goal& goal) {
  if (!goal.closing && goal.stop == Stop::kNot) return {};
  return Error(Code::WrongState, "the goal is ending",
               goal.published ? "Comment on its pull request, or change the goal when the run is over."
                              : "Change it when the run is over; a new run then goes on with it.");
}

}  // namespace

Result<Goal> start_goal(const Workflow& workflow, const Value& earlier, const Moment& moment) {
  const Value& rules = workflow.goal;
  const Value& given = earlier.is_null() ? rules : earlier;
  Goal goal;
  goal.due = true;
  goal.planner = agent_name(workflow.tasks[0].agent);
  goal.publishes = !workflow.publish.is_null();
  if (const Value& agents = member_at(rules, "agents"); agents.is_list()) {
    for (const Value& agent : agents.as_list()) {
      if (agent.is_string()) goal.agents.push_back(agent.as_string());
    }
  }
  if (goal.agents.empty()) goal.agents.push_back(goal.planner);
  if (const std::string suite(rules.string_or("suite", "")); !suite.empty())
    add_suite(goal, suite, moment.head);
  EZ_ASSIGN(auto lines, apply_edits(goal, member_at(given, "plan"), {Authority::kPerson, "", moment.head}));
  const bool complete = given.bool_or("complete", false) && !lines.empty();
  if (!lines.empty())
    add_change(goal, {moment.now_ms, "", "the goal was started with these", "", std::move(lines)});
  if (const Value* edits = earlier.find("edits")) {
    EZ_TRY(edit_by_hand(goal, *edits, std::string(earlier.string_or("by", "")),
                        std::string(earlier.string_or("reason", "")), moment));
  }
  Wish wish;
  wish.first = true;
  wish.agreed = !rules.bool_or("approve", false);
  if (!complete) goal.wishes.push_back(wish);
  const Value& wishes = member_at(earlier, "wishes");
  for (std::size_t i = 0; wishes.is_list() && i < wishes.as_list().size(); ++i) {
    wish.text = wishes.as_list()[i].string_or("text", "");
    wish.by = wishes.as_list()[i].string_or("by", "");
    wish.agreed = wishes.as_list()[i].bool_or("agreed", false);
    goal.wishes.push_back(wish);
  }
  return goal;
}

Value continuation(const Goal& goal, const Wish& wish) {
  const auto is_unplanned_description = [](const Wish& one) {
    return one.text.empty() && one.state != WishState::kAccepted;
  };
  Value::List wishes;
  const auto carry = [&wishes](const Wish& one) {
    if (!one.text.empty())
      wishes.push_back(Value::Map{{"text", one.text}, {"by", one.by}, {"agreed", one.agreed}});
  };
  for (const Wish& one : goal.wishes) {
    const bool retried = one.first && one.state == WishState::kFailed && wish.text.empty();
    const bool open = one.state == WishState::kPending || one.state == WishState::kProposed;
    if ((open || retried) && wishes.size() + 2 < kMaxWishes) carry(one);
  }
  carry(wish);
  return Value::Map{{"plan", requirement_edits(goal)},
                    {"complete", std::ranges::none_of(goal.wishes, is_unplanned_description)},
                    {"wishes", std::move(wishes)}};
}

Status add_wish(Goal& goal, Wish wish) {
  EZ_TRY(check_takes_changes(goal));
  if (goal.wishes.size() >= kMaxWishes || goal.rounds >= kMaxRounds)
    return Error(Code::WrongState, "this run takes no more changes",
                 "Change the goal when the run is over; a new run then goes on with it.");
  goal.wishes.push_back(std::move(wish));
  goal.due = true;
  return {};
}

Result<std::vector<std::string>> edit_by_hand(Goal& goal, const Value& edits, const std::string& by,
                                              const std::string& why, const Moment& moment) {
  EZ_TRY(check_takes_changes(goal));
  EZ_ASSIGN(auto lines, apply_edits(goal, edits, {Authority::kPerson, by, moment.head}));
  goal.idle_rounds = goal.quiet_rounds = 0;
  add_change(goal, {moment.now_ms, by, shortened(why, kMaxSummaryBytes), "", lines});
  return lines;
}

void add_finding(Goal& goal, Index step, const std::string& text) {
  add_reason(goal, kFindingRemark, goal.steps[step].id, text);
}

void stop_goal(Goal& goal, Stop stop, const std::string& note) {
  if (goal.stop != Stop::kNot) return;
  goal.stop = stop;
  goal.stop_note = shortened(note, kMaxNoteBytes);
  goal.due = true;
}

std::optional<Refusal> judge_output(const Goal& goal, Index step, const Value& output, const Moment& moment) {
  const Role role = goal.steps[step].role;
  if (role == Role::kPlan) {
    const Value& edits = member_at(output, "edits");
    if (!edits.is_list())
      return Refusal{Error(Code::PlanInvalid, "the planner's output has no list `edits`")};
    const auto tried = try_plan(goal, step, edits, moment);
    if (!tried.ok()) return Refusal{tried.error()};
    const std::vector<std::string> gaps = plan_gaps(tried->goal, edits.as_list(), step);
    if (!gaps.empty()) return Refusal{Error(Code::PlanInvalid, gaps.front())};
  }
  if (role != Role::kCheck) return std::nullopt;
  if (const std::string why(output.string_or("cannot_be_checked", "")); !why.empty())
    return Refusal{Error(Code::CheckRefused, std::string(kUncheckable) + shortened(why, kMaxNoteBytes)),
                   true};
  const Requirement& requirement = goal.requirements[goal.steps[step].requirements[0]];
  const std::string_view script = output.string_or("script", "");
  const bool seen = output.bool_or("seen_to_fail", false) || requirement.is_optional;
  if (script.empty() || script.size() > kMaxCheckBytes || !seen ||
      (output.bool_or("passes", false) && !requirement.guard))
    return Refusal{Error(Code::CheckRefused,
                         "its worker did not see the check fail; goals need `ez agent` of this version")};
  std::size_t bytes = script.size();
  for (const Requirement& other : goal.requirements)
    bytes += other.accepted && is_in_force(other) ? other.check.size() : 0;
  if (bytes <= kMaxAllCheckBytes) return std::nullopt;
  return Refusal{Error(Code::CheckRefused, "the checks of a goal have at most 2 MiB together"), true};
}

void end_step(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  Step& step = goal.steps[index];
  step.outcome = ending.outcome;
  if (ending.outcome != Outcome::kDone) step.note = shortened(ending.message, kMaxNoteBytes);
  goal.due = true;
  if (ending.out_of_money) stop_goal(goal, Stop::kBudget);
  switch (step.role) {
    case Role::kPlan:
      return end_plan(goal, index, ending, moment);
    case Role::kApprove:
      return end_approval(goal, index, ending, moment);
    case Role::kCheck:
      return end_check(goal, index, ending, moment);
    case Role::kWork:
      return end_work(goal, index, ending);
    case Role::kVerify:
      return end_verification(goal, index, ending, moment);
    case Role::kRecord:
      return end_record(goal, index, ending);
  }
}

void advance(Goal& goal, const Moment& moment) {
  if (!goal.closing) {
    const std::vector<bool> live = live_steps(goal);
    const bool idle = std::ranges::count(live, true) == 0;
    const bool may_plan = goal.stop == Stop::kNot && goal.rounds < kMaxRounds && !is_starting(goal) &&
                          !has_open(goal, Role::kPlan) && !has_open(goal, Role::kApprove);
    const auto wish = std::ranges::find(goal.wishes, WishState::kPending, &Wish::state);
    if (may_plan && wish != goal.wishes.end()) {
      begin_round(goal, &*wish);
    } else if (idle) {
      if (wish != goal.wishes.end()) stop_goal(goal, Stop::kRounds);
      go_on_idle(goal, moment);
    } else if (may_plan && !goal.reasons.empty() && goal.quiet_rounds < kMaxQuietRounds &&
               !has_open(goal, Role::kVerify)) {
      begin_round(goal, nullptr);
    } else if (goal.stop == Stop::kNot && !moment.merging && !has_open(goal, Role::kVerify)) {
      begin_verification(goal, moment, Scope::kAwaiting);
    }
  }
  if (goal.closing && !has_open(goal, Role::kRecord) && !has_open(goal, Role::kVerify) &&
      !verify_after_failed_record(goal, moment)) {
    const auto has_changed = [](const Step& step) {
      return step.role == Role::kWork && step.outcome == Outcome::kDone;
    };
    goal.published = goal.publishes && std::ranges::any_of(goal.steps, has_changed);
    goal.finished = true;
  }
  goal.due = false;
}

}  // namespace ez::orchestration::goals
