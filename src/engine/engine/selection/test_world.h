// For the tests of the selector: the core's test world with a leader that chooses. Not part of the library.
#pragma once

#include "core/selection.h"
#include "core/test_world.h"
#include "engine/selection/selector.h"

namespace ez::engine {

class SelectorWorld : public core::TestWorld {
 public:
  void worker(const std::string& type, std::uint32_t solves_percent, std::int64_t cost_microusd,
              std::uint32_t capacity, const std::string& model = "m-1") {
    core::pb::Command command;
    core::pb::RegisterAgent& body = *command.mutable_register_agent();
    body.set_name(type);
    body.set_type(type);
    body.set_capacity(capacity);
    core::pb::ModelOffer& offer = *body.add_offers();
    offer.set_model(model);
    offer.set_version(std::to_string(cost_microusd));
    offer.set_solves_percent(solves_percent);
    offer.set_cost_microusd(cost_microusd);
    send(std::move(command));
    now_ms += 1'000;
  }

  // A run whose check is known to fail on the untouched tree.
  RunId start_red(const std::string& name) {
    const RunId id = start(name);
    state.experience.baselines.emplace_back(baseline_key(run(id), run(id).tasks[0]), false);
    return id;
  }

  void select() {
    core::pb::Command command;
    if (selector_.look(state, now_ms, 0, *command.mutable_select_agents())) send(std::move(command));
  }

  // Chooses, and gives out all that has a place. Each type has one worker, of its name.
  std::vector<core::Lease> dispatch() {
    select();
    std::vector<core::Lease> leases;
    for (const core::ReadyKey& key : std::set(state.chosen)) {
      const core::Run& of = run(key.run);
      const AgentId id = state.agent_names.at(core::agent_need(of, of.tasks[key.task]).type);
      for (const core::Lease& lease : assign(id, key.run, {of.key_of(of.tasks[key.task])}))
        leases.push_back(lease);
    }
    return leases;
  }

  [[nodiscard]] const std::string& type_of(const core::Lease& lease) const {
    return state.agents.at(lease.agent).type;
  }

  // An empty code: it has succeeded.
  void end(const core::Lease& lease, const std::string& code, std::int64_t cost_microusd = 0,
           const std::string& evidence = "") {
    core::pb::ReportResult result;
    result.set_outcome(code.empty() ? core::pb::ReportResult::SUCCEEDED : core::pb::ReportResult::FAILED);
    result.set_error_code(code);
    result.set_evidence(evidence);
    result.set_error_message("it said " + code);
    result.set_cost_microusd(cost_microusd);
    report(lease, std::move(result));
  }

 private:
  Selector selector_;
};

}  // namespace ez::engine
