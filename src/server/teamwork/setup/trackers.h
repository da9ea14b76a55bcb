// Checks the setup of a tracker: its token, its project and what a trigger names there. Calls block.
#pragma once

#include "forge/tracker.h"
#include "teamwork/setup/findings.h"

namespace ez::teamwork {

// The points of a run at which its ticket moves: the keys of a trigger's `states`.
inline constexpr std::string_view kTicketStages[] = {"started", "review", "done", "failed"};
inline constexpr std::string_view kNoTicketState = "none";

// Jira Cloud takes a scoped token only at Atlassian's gateway, under the id of the site. Gives that API if
// `api` names a gateway, or if a site of atlassian.net refuses the token; else `api` as it is.
[[nodiscard]] Result<std::string> find_jira_api(const forge::ForgeSettings& settings,
                                                const http::AddressGuard& outbound, const Cancellation& stop);
void try_tracker(forge::Tracker& tracker, Findings& findings);
// `forge` of a trigger with people as logins, and a state or kNoTicketState for each stage.
// Errors: INVALID_ARGUMENT for what the tracker does not have, and those of forge/connection.h.
[[nodiscard]] Result<Value> resolve_ticket_source(forge::Tracker& tracker, Value source);

}  // namespace ez::teamwork
