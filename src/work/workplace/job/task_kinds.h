// Decodes what a work item is for from the marks that released workflows use. Pure.
#pragma once

#include "protocol/work_item.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskKind decode_task_kind(const protocol::WorkItem& item);

// Of a review of a fork's commit.
[[nodiscard]] bool is_of_stranger(const protocol::WorkItem& item);
// Of an agent's task of `ez do --each`; otherwise empty.
[[nodiscard]] std::string_view list_command_of(const protocol::WorkItem& item);
// Such a task other than the first. The suite and the project's steps run when it is merged with others.
[[nodiscard]] bool is_batch_of_items(const protocol::WorkItem& item);
// Of `ez do`, `ez review` or `ez apply`. They and goals make only the runs that decide something.
[[nodiscard]] bool is_of_job(const protocol::WorkItem& item);

}  // namespace ez::agents
