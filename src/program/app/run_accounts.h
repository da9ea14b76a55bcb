// <data>/run-accounts/RUN: digests of the keys and sign-in folders with which a live run was started, so that
// the next background server does not pay for it with others.
#pragma once

#include <map>
#include <string>

#include "engine/engine.h"
#include "models/config/config.h"
#include "personal/setup.h"

namespace ez::app {

using Accounts = std::map<std::string, std::string>;  // digests, by "anthropic key" or "codex sign-in"

[[nodiscard]] Accounts accounts_of(const models::ModelsConfig& models, const personal::Variables& variables);
// Empty accounts remove the record.
void record_accounts(const std::string& data, RunId run, const Accounts& accounts);
[[nodiscard]] core::pb::Command pause_for_account(RunId run);
// Returns lines that say so. Also removes the records of runs that are over. Blocks.
[[nodiscard]] std::string pause_runs_of_other_accounts(engine::Engine& engine, const std::string& data,
                                                       const Accounts& present);

}  // namespace ez::app
