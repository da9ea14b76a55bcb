// Workflows that only the server registers and starts, and what ties their runs to another one. Pure.
#pragma once

#include "orchestration/publishing.h"

namespace ez::orchestration {

// These come on top of kMaxLabels.
inline constexpr std::string_view kDerivedFromLabel = "ez/derived-from";  // the workflow, for access rules
inline constexpr std::string_view kFollowsLabel = "ez/follows";           // the run that `ez pr` published

inline constexpr const char* kStartedByServer = "is started by the server alone";

[[nodiscard]] inline bool is_own_workflow(std::string_view name) {
  return read_job_record({}, name).is_preview() || is_derived_workflow(name);
}

}  // namespace ez::orchestration
