#include "orchestration/goal/rounds.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/launch.h"
#include "orchestration/goal/reasons.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxMessageBytes = 12 * 1024;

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
    goal.explored.final_rounds = 0;
    // A record costs a commit and a run of all checks, so a product gets only the last one.
    if (goal.design.stack.empty() || !goal.design.unassigned.empty()) record_requirements(goal);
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

}  // namespace

Result<TriedPlan> try_plan(const Goal& goal, Index planner, const Value& edits, const Moment& moment) {
  TriedPlan tried{goal, {}};
  EZ_ASSIGN(tried.lines, apply_edits(tried.goal, edits, {authority_of(goal, planner), "", moment.head}));
  return tried;
}

void end_round_without_plan(Goal& goal) {
  for (const Reason& reason : std::exchange(goal.round, {})) {
    if (reason.kind != "wish" && reason.kind != "milestone")
      add_reason(goal, reason.kind, reason.task, reason.text);
  }
}

void begin_round(Goal& goal, Wish* wish) {
  const bool first = wish != nullptr && wish->first;
  const Index index = add_own_step(goal, Role::kPlan,
                                   first             ? "Plan"
                                   : wish != nullptr ? "Plan the change"
                                                     : "Plan again");
  goal.steps[index].agent = goal.planner;
  open_round(goal, index, wish);
}

void open_round(Goal& goal, Index index, Wish* wish) {
  ++goal.rounds;
  ++goal.quiet_rounds;
  goal.round = std::exchange(goal.reasons, {});
  if (wish == nullptr) return;
  wish->step = index;
  goal.steps[index].questions = std::max<std::int64_t>(kMaxQuestions - wish->asked, 0);
  goal.round.insert(
      goal.round.begin(),
      {"wish", "", wish->text.empty() ? "the goal was started" : shortened(wish->text, kMaxNoteBytes)});
}

void end_plan(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  if (Wish* wish = wish_at(goal, index)) wish->asked += ending.questions;
  // A plan that comes after the stop is paid for, and the next run carries it out.
  const bool is_late = goal.stop != Stop::kNot && !moment.long_goal;
  if (ending.outcome != Outcome::kDone || is_late) return fail_round(goal, index, ending);
  const Value& edits = member_at(ending.output, "edits");
  // The worker decides, because a recording has the writers of the release that made it.
  if (goal.products && ending.output.bool_or("wide", false) && !has_open(goal, Role::kTests))
    goal.wide = true;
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
    // The goal has stopped, and nobody has said no. The next run asks about the same plan.
    if (!moment.long_goal) reopen_wish(goal, *wish, std::string(wish->note));
  } else if (ending.code == "REJECTED" && !ending.comment.empty()) {
    reopen_wish(goal, *wish,
                "The person did not take your last plan, and says: " + ending.comment + struck_text(*wish) +
                    "\n\nThat plan was:\n\n" + goal.steps[index].prompt);
  } else {
    give_up_wish(goal, *wish, WishState::kRejected, ending.by.empty() ? "" : "by " + ending.by);
  }
}

bool needs_planner(const Goal& goal) {
  const auto is_pursued = [](const Requirement& one) {
    return is_unmet(one) && !one.set_aside && one.state != Standing::kUncheckable;
  };
  const auto is_finding = [](const Reason& reason) { return reason.kind == kFindingRemark; };
  const bool all_hold = std::ranges::none_of(goal.requirements, is_unmet);
  return std::ranges::any_of(goal.requirements, is_pursued) || first_sketch(goal) != kNone ||
         !unanswered_gaps(goal).empty() ||
         (all_hold ? std::ranges::any_of(goal.reasons, is_finding) : !goal.reasons.empty());
}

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

}  // namespace ez::orchestration::goals
