// Gives each role its model (orchestration/agent_types/roles.h), as far as the account has it.
#pragma once

#include "checks/probes/reviewer.h"
#include "config/agent_name.h"
#include "worker/attempt/attempt.h"

namespace ez::agents {

// The calls of the item's agent are then counted for that role (config/cost_role.h).
void mark_role(const AttemptRequest& attempt, std::string_view role, protocol::WorkItem& item);

// The job's item on the middle model, where `authors: middle` applies to it, or in the first round of
// `ez do --each`.
[[nodiscard]] std::optional<protocol::WorkItem> with_middle_author(const Job& job, const Agents& agents);
// Adds `models` to the output of the first agent of `ez do --each`: a sentence on who does the rest.
void name_batch_models(const Job& job, const Agents& agents, protocol::TaskResult& result);

// As checks::Reviewer::ask: asks the preferred reviewer, and the next if that one cannot begin.
class ReviewerChoice {
 public:
  using Ask = std::function<checks::ReviewerAnswer(const checks::ReviewerCall&)>;
  ReviewerChoice(const AttemptRequest& attempt, Ask ask) : attempt_(attempt), ask_(std::move(ask)) {}

  checks::ReviewerAnswer operator()(checks::ReviewerCall& call);

 private:
  const AttemptRequest& attempt_;
  Ask ask_;
  std::vector<config::AgentName> reviewers_;  // that are left; empty before the first call
};

}  // namespace ez::agents
