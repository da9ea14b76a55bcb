// The health of what a server depends on. Nothing is called for it: each part already knows how it fares.
#pragma once

#include <string>
#include <vector>

#include "base/call_guard.h"
#include "base/value.h"
#include "healing/sight.h"

namespace ez::models {
class Gateway;
}
namespace ez::queue {
class Manager;
}

namespace ez::healing {

// Findings of providers and keys, and the tokens that each agent type has used and may use.
void look_at_models(const models::Gateway& gateway, std::int64_t wall_ms, StateSight& seen);
void look_at_brokers(queue::Manager& brokers, std::vector<fleet::Finding>& findings);
[[nodiscard]] fleet::Finding broken_worker(const std::string& name, const std::string& problem);
// `members`: as GET /v1/cluster lists them.
void look_at_members(const Value::List& members, std::vector<fleet::Finding>& findings);
void look_at_mirrors(const std::map<std::string, Error>& unrestored, std::vector<fleet::Finding>& findings);
// Where something has a finding already, its guard only adds a problem that this lacks.
void look_at_guards(const std::vector<CallGuardFigures>& guards, std::vector<fleet::Finding>& findings);
[[nodiscard]] fleet::Finding look_at_disk(const std::string& folder, fleet::Depletion& trend,
                                          std::int64_t now_ms);

}  // namespace ez::healing
