// The course of a goal: how it starts, what the end of a step means, when the planner is woken, and when it
// stops. Pure; the log replays these decisions, so they change only with core::kSemantics.
#pragma once

#include "orchestration/file/definition.h"
#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

struct Moment {
  std::string head;  // of the run's branch; empty: not known yet
  std::int64_t now_ms = 0;
  bool merging = false;   // changes are on their way to the branch
  bool long_goal = true;  // false in a log before semantics 11
  bool products = true;   // false in a log before semantics 12
  bool jobs = true;       // false in a log before semantics 16
};

// `earlier`: continuation() or whole_continuation() of the goal that this one goes on with; null: none. It
// may also have a person's `edits` and their `reason`. Errors: PLAN_INVALID.
[[nodiscard]] Result<Goal> start_goal(const Workflow& workflow, const Value& earlier, const Moment& moment);
// What a new run needs to go on with a goal that has ended: its requirements, the wishes that were left
// unplanned, and one more wish unless that has no text.
[[nodiscard]] Value continuation(const Goal& goal, const Wish& wish);
// The same with all its steps, as the member `goal` (reopening.h).
[[nodiscard]] Value whole_continuation(const Goal& reopened, const Wish& wish);

// Errors: WRONG_STATE when the goal is ending; PLAN_INVALID, after which `goal` is to be thrown away.
[[nodiscard]] Status add_wish(Goal& goal, Wish wish);
[[nodiscard]] Result<std::vector<std::string>> edit_by_hand(Goal& goal, const Value& edits,
                                                            const std::string& by, const std::string& why,
                                                            const Moment& moment);
// What a worker has handed back.
void add_finding(Goal& goal, Index step, const std::string& text);
// No more work is planned. The first reason stays.
void stop_goal(Goal& goal, Stop stop, const std::string& note = "");

// Why an attempt with that output has failed after all; nullopt: it has not.
struct Refusal {
  Error error;
  bool final = false;
};
[[nodiscard]] std::optional<Refusal> judge_output(const Goal& goal, Index step, const Value& output,
                                                  const Moment& moment);

struct Ending {
  Outcome outcome = Outcome::kDone;
  Value output;
  std::string landed;  // the commit on which its merge has run its check; empty: it merged nothing
  Value sampled;       // `requirements` of that merge's evidence
  bool clean = true;   // that check saw no files that a fresh checkout lacks
  bool strict = true;  // false in a log before semantics 9, which ignores what that added to outputs
  std::string code;    // of its error
  std::string message;
  std::string findings;
  std::string by;  // the person who decided
  std::string comment;
  std::int64_t questions = 0;
  bool out_of_money = false;  // with all that the run had left
};
void end_step(Goal& goal, Index index, const Ending& ending, const Moment& moment);

// Adds the steps that are due, or finishes the goal.
void advance(Goal& goal, const Moment& moment);

}  // namespace ez::orchestration::goals
