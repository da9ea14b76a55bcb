// The triggers of all namespaces, as the queue's log has them.
#pragma once

#include "messaging/triggers.h"

namespace ez::messaging {

[[nodiscard]] Result<std::vector<TriggerSpec>> stored_triggers(queue::EmbeddedBus& bus);

// What makes that trigger, under the names that the API has for it.
[[nodiscard]] inline Value trigger_settings(const TriggerSpec& spec) {
  Value::Map inputs(spec.inputs.begin(), spec.inputs.end());
  Value view(Value::Map{{"name", spec.name},
                        {"namespace", spec.name_space},
                        {"topic", spec.topic},
                        {"workflow", spec.workflow},
                        {"version", std::int64_t{spec.version}},
                        {"inputs", std::move(inputs)},
                        {"when", spec.when},
                        {"paused", spec.paused}});
  if (!spec.forge.is_null()) view.set("forge", spec.forge);
  return view;
}

}  // namespace ez::messaging
