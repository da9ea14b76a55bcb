// Which finished runs stay: the newest version of a workflow says so, or else the server's options.
#pragma once

#include "core/stored_workflow.h"
#include "datadir/stores.h"
#include "engine/engine.h"

namespace ez::datadir {

// They take effect a step later. 0: no limit.
inline void learn_retention_rules(engine::Engine& engine, Housekeeping& housekeeping, std::int64_t days,
                                  std::int64_t runs) {
  engine.read([&housekeeping, days, runs](const core::State& state) {
    std::vector<storage::RetentionRule> rules;
    if (days > 0 || runs > 0) rules.push_back({"", "", days, runs});
    for (const auto& [name, versions] : state.workflows) {
      const auto& retention = versions.back()->retention;
      if (retention) rules.push_back({name.first, name.second, retention->days, retention->runs});
    }
    housekeeping.retain(std::move(rules));
  });
}

}  // namespace ez::datadir
