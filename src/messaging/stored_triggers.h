// The triggers of all namespaces, as the queue's log has them.
#pragma once

#include "messaging/triggers.h"

namespace ez::messaging {

[[nodiscard]] Result<std::vector<TriggerSpec>> stored_triggers(queue::EmbeddedBus& bus);

}  // namespace ez::messaging
