// The healer of a server, with agents.yaml and the topic of events.
#pragma once

#include <memory>

#include "healing/healer.h"
#include "messaging/event_publisher.h"

namespace ez::serving {

// `events` may be null. AGENT_TYPES_INVALID.
[[nodiscard]] inline Result<std::unique_ptr<healing::Healer>> make_healer(healing::Healer::Ports ports,
                                                                          messaging::EventPublisher* events) {
  EZ_ASSIGN(healing::Config config, healing::load_config(ports.data + "/agents.yaml"));
  ports.publish = [events, count = std::uint64_t{0}](const std::string& type, const std::string& subject,
                                                     const Value& data) mutable {
    if (events == nullptr || events->full()) return;
    const std::int64_t now_ms = system_clock().now_ms();
    events->publish(
        {"fleet-" + std::to_string(now_ms) + "-" + std::to_string(++count), type, subject, now_ms, data});
  };
  return std::make_unique<healing::Healer>(std::move(config), std::move(ports));
}

}  // namespace ez::serving
