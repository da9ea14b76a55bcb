// The chain from a labelled issue to a pull request: forge, token, git, trigger, workflow, worker, model key
// and public address. Both functions block, and need Services::teamwork and Services::triggers.
#pragma once

#include "api/api.h"

namespace ez::api {

struct ChainQuestion {
  std::string name_space;      // "*": all
  std::string repository;      // only this one, and not its triggers; empty: all that are watched
  bool needs_writers = false;  // of `repository`: everybody with write access is to start runs
  std::string purpose{};       // of `repository`: issues, tickets, reviews or push; empty: not known
};

// {healthy, findings}, and for one repository its `repository` and `account`. Calls the forges.
[[nodiscard]] Value check_forge_chain(const Services& services, const ChainQuestion& question);
// Adds forges that `outbound` refuses and triggers that cannot look at theirs. Calls no forge.
void add_forge_health(const Services& services, std::int64_t started_ms, Value& health);

}  // namespace ez::api
