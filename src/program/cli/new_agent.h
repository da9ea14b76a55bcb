// A command-line agent as the planner of `ez new`. Each of its answers is a task with a read-only workspace
// and a checked output, on a private server in the planning folder; the person's own server sees nothing of
// it.
#pragma once

#include "cli/new_folder.h"
#include "cli/session.h"
#include "planning/proposer.h"

namespace ez::cli {

struct PlanningAgent {
  std::string type;
  std::string model;        // empty: the type's
  std::string agents_file;  // empty: the built-in types
  std::string models_file;  // absolute; empty: the keys of the environment
};

// All that it is given outlives it. Errors: those of the task, and of starting a server.
class AgentProposer final : public planning::Proposer {
 public:
  AgentProposer(Session& session, PlanningFolder& folder, const PlanningAgent& agent,
                const planning::PlanRequest& request)
      : session_(session), folder_(folder), agent_(agent), request_(request) {}

  [[nodiscard]] Result<planning::Proposal> propose(const std::string& mistakes) override;
  [[nodiscard]] std::int64_t spent_microusd() const { return spent_microusd_; }

 private:
  [[nodiscard]] Status start();
  [[nodiscard]] Value workflow(const std::string& mistakes) const;
  [[nodiscard]] Result<Value> finished_task(const std::string& run);
  [[nodiscard]] Result<Value> output_of(const Value& task);

  Session& session_;
  PlanningFolder& folder_;
  const PlanningAgent& agent_;
  const planning::PlanRequest& request_;
  std::unique_ptr<Api> api_;  // from the first proposal on
  std::int64_t spent_microusd_ = 0;
  bool has_last_file_ = false;
};

}  // namespace ez::cli
