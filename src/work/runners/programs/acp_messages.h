// The messages of the Agent Client Protocol, version 1: what ez sends, and what it reads from answers. Any
// value may be given; a member of the wrong kind counts as absent. Pure.
#pragma once

#include <string>
#include <vector>

#include "runners/programs/cli_events.h"

namespace ez::agents {

// Null when absent.
[[nodiscard]] Value acp_member(const Value& map, std::string_view key);
[[nodiscard]] Value::List acp_items(const Value& map, std::string_view key);

// An agent's answer to `initialize`.
struct AcpAgent {
  std::string name;           // with its version
  std::string resume_method;  // empty: its sessions end with its process
  bool takes_images = false;
  bool takes_http_mcp = false;
  bool takes_providers = false;
  std::vector<std::string> auth_methods;  // that need no terminal; those for an API key come first
};
[[nodiscard]] Value acp_initialize_params();
// AGENT_FAILED: it speaks another version.
[[nodiscard]] Result<AcpAgent> read_acp_agent(const Value& result);

// A server of the MCP bridge, on the sandbox's loopback.
struct AcpMcpServer {
  std::string name;
  std::uint16_t port = 0;
  std::string path;
};
// Of session/new, and with a `sessionId` of the agent's resume_method.
[[nodiscard]] Value acp_session_params(const AcpAgent& agent, const std::vector<AcpMcpServer>& servers);

// The parameters of providers/set for each provider of `listed` whose API the gateway speaks.
[[nodiscard]] Value::List acp_provider_params(const Value& listed, const std::string& gateway,
                                              const std::string& key);
// Of session/set_config_option, without `sessionId`. Null: the session has that model, or no choice of one.
[[nodiscard]] Value acp_model_params(const Value& session, const std::string& model);
// Whether the session is in the mode "auto", where a model is paid to answer permission requests, and has the
// mode "default", where the client is asked.
[[nodiscard]] bool acp_needs_default_mode(const Value& session);

// The option of a permission request that allows most narrowly, or else one that rejects; null: neither.
[[nodiscard]] Value acp_permission_option(const Value& params);
[[nodiscard]] CliUsage read_acp_usage(const Value& usage);
[[nodiscard]] std::string acp_error_text(const Value& error);

}  // namespace ez::agents
