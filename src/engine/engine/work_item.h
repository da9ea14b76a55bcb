// The work item (protocol/work_item.h) that an agent receives for a lease: everything that it needs to do the
// work, filled from the state.
#pragma once

#include <span>
#include <string>

#include "base/result.h"
#include "core/state.h"
#include "protocol/work_item.h"

namespace ez::engine {

// Where the agent's calls of models go, and its key for them.
struct ModelAccess {
  std::string url;
  std::string key;
};

// Fills a new item (it is large, and not moved for nothing), with the task's templates rendered with the run
// as it was when the lease was granted. A template that cannot be rendered is the task's own failure:
// EXPRESSION_FAILED or EXPRESSION_COST, which the caller reports as a final result. So is
// untrusted text in a script (INPUT_INVALID); `ancestors` are for following it (untrusted_flow.h).
[[nodiscard]] Status fill_work_item(protocol::WorkItem& item, const core::Run& run, const core::Lease& lease,
                                    const ModelAccess* models = nullptr,
                                    std::span<const Cow<core::Run>> ancestors = {});

// What the merge of a task whose work was merged was given, once more: kind `merge`, without a lease (fence
// 0). For those who repeat its check. The same errors.
[[nodiscard]] Result<protocol::WorkItem> check_item(const core::Run& run, std::uint32_t index,
                                                    std::span<const Cow<core::Run>> ancestors = {});

// The first line of the task's merge commit.
[[nodiscard]] std::string merge_message(const core::Run& run, const core::Task& task);

}  // namespace ez::engine
