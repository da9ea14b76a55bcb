// Finds the outages that no worker reports: a ready task whose key is gone after a restart, and a full log.
// Threads: one.
#pragma once

#include "api/shells.h"
#include "engine/engine.h"
#include "models/gateway/gateway.h"
#include "orchestration/agent_types/agent_types.h"
#include "teamwork/teamwork.h"

namespace ez::app {

class OutageWatch {
 public:
  // All outlive it; `shells` may be null.
  OutageWatch(engine::Engine& engine, const models::Gateway& gateway, teamwork::Teamwork& team,
              const api::Shells* shells, orchestration::AgentTypes types)
      : engine_(engine), gateway_(gateway), team_(team), shells_(shells), types_(std::move(types)) {}

  // About once a second.
  void look();

 private:
  void find_keyless(const core::State& state, std::vector<core::pb::Command>& out) const;
  // Nullopt: it has a key, has never had one, or waits already.
  [[nodiscard]] std::optional<core::pb::Command> report_of(const core::State& state,
                                                           const core::ReadyKey& ready,
                                                           const orchestration::AgentType& type) const;

  engine::Engine& engine_;
  const models::Gateway& gateway_;
  teamwork::Teamwork& team_;
  const api::Shells* const shells_;
  const orchestration::AgentTypes types_;
  std::int64_t told_full_since_ms_ = 0;
};

}  // namespace ez::app
