// How much wrong work a check accepts, estimated from the outcomes of pull requests that passed it. Pure.
#pragma once

#include "engine/selection/scorebook.h"

namespace ez::core::pb {
class CheckEstimate;
enum CheckBefore : int;
}  // namespace ez::core::pb

namespace ez::engine {

// Equal for one command in one repository and namespace, separately for tasks before which it failed. Empty
// for a task without a check.
[[nodiscard]] std::string check_key(const core::Run& run, const core::Task& task,
                                    core::pb::CheckBefore check);

// Empty when no outcome is known.
[[nodiscard]] core::pb::CheckEstimate estimate_check(const core::Experience& experience,
                                                     const std::string& key, core::pb::CheckBefore check);
[[nodiscard]] core::pb::CheckEstimate estimate_check(const core::Experience& experience, const core::Run& run,
                                                     const core::Task& task, core::pb::CheckBefore check);
[[nodiscard]] selection::Trust trust_in(core::pb::CheckBefore check, const core::pb::CheckEstimate& estimate);

}  // namespace ez::engine
