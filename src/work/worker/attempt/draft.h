// The work in a workplace between two turns of its agent, before any check has judged it.
#pragma once

#include "protocol/author_report.h"
#include "workplace/workplace.h"

namespace ez::agents {

class ServerCalls;

// `id` and `tree` are empty where nothing is changed. SECRET_IN_WORK ends the attempt, as it does in a check.
[[nodiscard]] Result<Commit> snapshot_of_work(const Workplace& place);

// Counts the changes of that snapshot, and gives it to a server that may have another copy of the repository.
[[nodiscard]] Result<protocol::Draft> share_draft(const Workplace& place, const std::string& commit,
                                                  ServerCalls& server);

}  // namespace ez::agents
