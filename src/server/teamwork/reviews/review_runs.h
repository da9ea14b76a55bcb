// The runs that review watched pull requests: the event that starts one, and how it is found again. Blocks.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

// Fetches the pull request into its mirror. Gives {pull_request, base, commit, request, trusted, review},
// where `review` is the key, and `request` is empty unless it is trusted. Errors: those of mirrors.
[[nodiscard]] Result<Value> review_event(const Ports& ports, const std::string& name_space,
                                         const forge::Project& project, const forge::PullRequest& request,
                                         const std::string& key, bool trusted);

// Those that the trigger has started and that have not ended, by key.
[[nodiscard]] Result<std::map<std::string, RunId>> live_reviews(const Ports& ports,
                                                                const std::string& name_space,
                                                                const std::string& trigger);
// Invalid: there is none.
[[nodiscard]] Result<RunId> ended_review(const Ports& ports, const std::string& name_space,
                                         const std::string& key);

}  // namespace ez::teamwork
