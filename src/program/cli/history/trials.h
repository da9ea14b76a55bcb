// Each agent on each mined task: an ordinary run in a repository of its own, judged by the hidden tests after
// it has ended. A run's budget is reserved from the total before it starts.
#pragma once

#include "cli/history/lineup.h"
#include "evaluation/miner.h"

namespace ez::cli::history {

struct TrialOutcome {
  std::string commit;
  std::string agent;
  std::string run;
  std::string not_counted;  // why; empty: it counts
  bool solved = false;      // by the hidden tests
  bool accepted = false;    // by the visible check
  std::int64_t cost_microusd = 0;
  std::int64_t duration_ms = 0;
};

struct TrialTerms {
  std::vector<Entrant> entrants;
  std::int64_t budget_microusd = 0;  // of all runs
  std::size_t parallel = 1;
  std::string deadline;  // of each run; empty: none
  std::string folder;    // for the repositories
};

struct TrialPorts {
  Api& api;
  const evaluation::Trees& trees;
  evaluation::LocalChecks& local;
  const Cancellation& cancel;
  std::ostream& progress;
};

struct TrialResults {
  std::vector<TrialOutcome> outcomes;
  Status end;  // why not all were made: BUDGET_EXCEEDED, TASK_CANCELLED, or an error of the server or of git
};

// Task by task, so that an early end leaves all agents with nearly the same tasks. No run stays alive.
[[nodiscard]] TrialResults run_trials(const TrialPorts& ports,
                                      const std::vector<evaluation::MinedTask>& tasks,
                                      const TrialTerms& terms);

}  // namespace ez::cli::history
