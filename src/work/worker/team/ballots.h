// From what voters gave to their ballots: who stands behind whose result.
#pragma once

#include "worker/team/voters.h"

namespace ez::agents {

// In the order of the voters, all of full weight. Errors: those of git and of checks that could not be run.
[[nodiscard]] Result<std::vector<orchestration::vote::Ballot>> ballots_of(
    const AttemptRequest& attempt, const orchestration::vote::Quorum& quorum,
    const std::vector<Voter>& voters);

// The part of an output that is voted on; null when it lacks one of the keys.
[[nodiscard]] Value compared_part(const Value& output, const std::vector<std::string>& keys);

// Those that the task made, without what ez keeps of its agent.
[[nodiscard]] std::vector<protocol::ArtifactRef> made_artifacts(const protocol::WorkItem& item,
                                                                const protocol::TaskResult& result);

}  // namespace ez::agents
