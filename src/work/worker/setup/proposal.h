// What an agent's description of a project changes in the one before it. Pure.
#pragma once

#include "orchestration/file/environment.h"

namespace ez::agents {

// The key by which it takes what only a person can give, and why; empty: none. `hosts`: given for this job.
[[nodiscard]] std::string gain_of_proposal(const orchestration::Environment& before,
                                           const orchestration::Environment& proposed,
                                           const std::vector<std::string>& hosts);

// Commands of `before` that it neither runs nor lists in `not_run`.
struct DroppedChecks {
  std::vector<std::pair<std::string, std::string>> replaced;  // each with the new command in its place
  std::vector<std::string> unmatched;                         // another step may stand for them
  std::vector<std::string> lost;  // no step of their kind is left for their folder
};
[[nodiscard]] DroppedChecks dropped_checks(const orchestration::Environment& before,
                                           const orchestration::Environment& proposed);

[[nodiscard]] const std::vector<orchestration::ProjectPart>& described_parts(
    const orchestration::Environment& description);

}  // namespace ez::agents
