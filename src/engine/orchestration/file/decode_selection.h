// The keys of tasks whose agent is chosen: docs/agents/selection.md. Internal to the workflow decoder.
#pragma once

#include "orchestration/file/decoder.h"

namespace ez::orchestration {

// `type` of an `agent`: a name, or a list to choose from.
void read_agent_type(Decoder& decoder, const Fields& agent, AgentNeed& out);
// `worth` and `race`, of a task or of `defaults`.
void read_selection(Decoder& decoder, const Fields& fields, Task& task);
// Once the rest of a task is read.
void settle_selection(Decoder& decoder, const Fields& fields, const Workflow& workflow, Task& task);

}  // namespace ez::orchestration
