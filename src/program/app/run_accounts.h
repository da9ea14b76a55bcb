// <data>/run-accounts/RUN: digests of the keys and sign-in folders with which a run was started, so that
// the next background server does not pay for it, or for runs derived from it, with others.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/engine.h"
#include "models/config/config.h"
#include "personal/setup.h"

namespace ez::app {

using Accounts = std::map<std::string, std::string>;  // digests, by "anthropic key" or "codex sign-in"

[[nodiscard]] Accounts accounts_of(const models::ModelsConfig& models, const personal::Variables& variables);
// Empty accounts remove the record.
void record_accounts(const std::string& data, RunId run, const Accounts& accounts);
// Empty without a record.
[[nodiscard]] Accounts recorded_accounts(const std::string& data, RunId run);
// The name of one that differs or is missing now; empty if there is none.
[[nodiscard]] std::string changed_account(const Accounts& recorded, const Accounts& present);

struct RecordedRuns {
  std::vector<RunId> with_agents, ended;  // the first are live
};
// Removes the records of live runs that need no account. Blocks.
[[nodiscard]] RecordedRuns recorded_runs(engine::Engine& engine, const std::string& data);
[[nodiscard]] core::pb::Command pause_for_account(RunId run);
// Returns lines that say so. Blocks.
[[nodiscard]] std::string pause_runs_of_other_accounts(engine::Engine& engine, const std::string& data,
                                                       const std::vector<RunId>& runs,
                                                       const Accounts& present);

}  // namespace ez::app
