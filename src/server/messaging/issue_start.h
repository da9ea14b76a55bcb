// What the start of a run gets from the issue behind a trigger's event.
#pragma once

#include "messaging/triggers.h"

namespace ez::messaging {

// Labels `start`, and appends the issue's comments to each of `inputs` that holds the issue's body for
// agents. Waits for the engine. Errors: OUTCOME_UNKNOWN.
[[nodiscard]] Status add_issue(engine::Engine& engine, const TriggerSpec& spec, const Value& issue,
                               Value& inputs, core::pb::StartRun& start);

// Labels the run, if the event is that of a watched pull request.
void add_pull_request(const TriggerSpec& spec, const Value& event, core::pb::StartRun& start);

}  // namespace ez::messaging
