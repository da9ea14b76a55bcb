// Whoever writes the workflow file of a plan: a model of this process, or an agent on a server.
#pragma once

#include "base/json_schema.h"
#include "planning/planner.h"

namespace ez::planning {

struct Proposal {
  Value answer;         // as answer.json says; not checked yet
  std::string missing;  // not empty: there is no answer, and this tells the proposer why
};

class Proposer {
 public:
  virtual ~Proposer() = default;
  // `mistakes`: of its last proposal, one a line; empty the first time. An error ends the planning.
  [[nodiscard]] virtual Result<Proposal> propose(const std::string& mistakes) = 0;
};

// What every proposer is told: how to plan, what is wanted, and the form of its answer.
[[nodiscard]] std::string planner_instructions();
[[nodiscard]] std::string planner_question(const PlanRequest& request);
[[nodiscard]] const JsonSchema& answer_schema();

// PLAN_INVALID, and the proposer's errors.
[[nodiscard]] Result<Plan> make_plan(Proposer& proposer, const PlanRequest& request,
                                     const Progress& progress);

}  // namespace ez::planning
