// Compares what a command-line agent says that it used with what the model gateway counted for its attempt.
#pragma once

#include <optional>
#include <string>

#include "http/web.h"
#include "protocol/work_item.h"
#include "runners/programs/cli_events.h"
#include "sandbox/process.h"

namespace ez::agents {

struct GatewayUsage {
  std::int64_t calls = 0;
  std::int64_t failed_calls = 0;
  std::int64_t under_way = 0;
  std::string refusal;  // why a call was refused for its cost; empty: none was
  CliUsage usage;
};

// GET {gateway}/v1/usage with the attempt's key, again for a moment while calls are under way (an agent that
// was stopped leaves some). Errors: those of the port, MODEL_KEY_REFUSED, MODEL_REPLY_INVALID.
[[nodiscard]] Result<GatewayUsage> ask_usage(http::Web& web, const protocol::WorkItem& item,
                                             const Cancellation& cancel);

// One line for people: both, and whether they differ in their tokens. Money is no part of that: an agent
// knows its vendor's prices, not ours.
[[nodiscard]] std::string compared(const std::optional<CliUsage>& agent, const GatewayUsage& gateway);
[[nodiscard]] bool differs(const CliUsage& agent, const GatewayUsage& gateway);
[[nodiscard]] Value usage_value(const CliUsage& usage);
// Asks the gateway and adds its figures to `line` of the transcript. Returns a note for the log.
[[nodiscard]] std::string reconcile_usage(http::Web& web, const protocol::WorkItem& item,
                                          const Cancellation& cancel, const std::optional<CliUsage>& agent,
                                          Value& line);

// MODEL_NOT_FOUND when the gateway says that no provider with a key serves that model; with an `agent_type`,
// MODEL_NOT_ALLOWED when it would refuse that agent's work; no other error.
// Otherwise what the gateway says of an assumed price; empty for a known one.
[[nodiscard]] Result<std::string> ask_for_model(http::Web& web, const protocol::WorkItem& item,
                                                const std::string& model, const std::string& agent_type,
                                                const Cancellation& cancel);

struct ModelRoute {
  std::string provider;  // empty: none serves the model to this attempt
  std::string effort;    // that the model takes in place of the given one; empty: none
};

// Nullopt: the server does not say.
[[nodiscard]] std::optional<ModelRoute> ask_route(http::Web& web, const protocol::WorkItem& item,
                                                  const std::string& model, const std::string& effort,
                                                  const Cancellation& cancel);

}  // namespace ez::agents
