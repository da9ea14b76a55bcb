// Where a server keeps the workflow versions that nothing uses: a swap file, behind a cache of the latest.
#pragma once

#include "core/stored_workflow.h"

namespace ez::engine {

inline constexpr std::size_t kWorkflowCacheBytes = 12 << 20;

[[nodiscard]] std::shared_ptr<core::WorkflowArchive> make_workflow_archive(
    const std::string& folder, std::size_t cache_bytes = kWorkflowCacheBytes);

}  // namespace ez::engine
