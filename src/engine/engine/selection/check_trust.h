// How much wrong work a check accepts, by who wrote it and by the pull requests that passed it. Pure.
#pragma once

#include "engine/selection/scorebook.h"

namespace ez::core::pb {
class CheckEstimate;
enum CheckBefore : int;
}  // namespace ez::core::pb

namespace ez::engine {

// Equal for one command in one repository and namespace, separately for tasks before which it failed, and for
// those where only their author's tests did. Empty for a task without a check.
[[nodiscard]] std::string check_key(const core::Run& run, const core::Task& task,
                                    core::pb::CheckBefore check);

// Empty when nothing is known but `check`.
[[nodiscard]] core::pb::CheckEstimate estimate_check(const core::Experience& experience,
                                                     const std::string& key, core::pb::CheckBefore check);
[[nodiscard]] core::pb::CheckEstimate estimate_check(const core::Experience& experience, const core::Run& run,
                                                     const core::Task& task, core::pb::CheckBefore check);
[[nodiscard]] selection::Trust trust_in(core::pb::CheckBefore check, const core::pb::CheckEstimate& estimate);

}  // namespace ez::engine
