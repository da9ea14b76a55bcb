// What the work items of `ez do --each` take over from its earlier tasks (ADR 330). Pure.
#pragma once

#include "core/run.h"
#include "protocol/work_item.h"

namespace ez::engine {

// A batch hears why earlier edits of its items were left out.
void add_left_out_edits(protocol::WorkItem& item, const core::Run& run, const core::Task& task);

// Adds the items whose edits a merge may leave out of that batch. After the first round, an agent has to hear
// of a failure first, because there may be no further round.
void add_separable_items(protocol::WorkItem& item, const core::Run& run, const core::Task& task);

}  // namespace ez::engine
