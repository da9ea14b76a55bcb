// Following a run until it is over: live on a terminal, as lines elsewhere.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "cli/selection_text.h"
#include "cli/session.h"

namespace ez::cli {

struct FollowChoice {
  enum class Show { kLive, kLines, kNothing };
  Show show = Show::kLines;
  bool approve = false;         // answers approvals with yes (not conflicts and paused tasks), and says so
  bool converses = false;       // the person answers, decides and steers here
  bool takes_defaults = false;  // nobody does: an agent's question gets its default at once
  // Ends when the run waits for nothing but a person who is not here, or who decides later.
  bool until_it_stands = false;
  bool until_it_asks = false;    // ends as soon as a task waits for an answer or an approval
  bool says_end = true;          // false: the caller sums the run up
  bool outlives = true;          // false: the caller cancels the run after a signal
  bool asks_for_budget = false;  // when a job has spent its budget (budget_question.h)
  Dangers told_dangers;          // by the forecast at the start
  Arguments server;              // the options that name it
};

struct Followed {
  bool interrupted = false;           // a signal came; the run goes on
  std::string state;                  // of the run at the end
  bool stands = false;                // it is not over; see until_it_stands
  bool asks = false;                  // likewise, by until_it_asks
  std::optional<bool> more_budget{};  // the answer, if the person was asked; the caller grants it
  std::string next_run{};  // in which a message has continued the job meanwhile; it was followed too
};

// Live when standard output is a terminal, unless --plain, NO_COLOR or --json say otherwise.
[[nodiscard]] FollowChoice follow_choice(const Arguments& arguments);

// Returns when the run is over or a signal came. Prints the end of the log of what fails, and the summary at
// the end (or, with kNothing, the run's view as JSON). It has threads of its own while it lasts, and
// cancels all calls of `api` at its end.
[[nodiscard]] Result<Followed> follow_run(Session& session, Api& api, const std::string& run,
                                          const FollowChoice& choice);

}  // namespace ez::cli
