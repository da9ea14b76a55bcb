// The programs that `ez mcp install` knows (MCP calls them hosts): where each keeps its settings for this
// user, and what it needs in them. Reads the environment, and looks which files exist.
#pragma once

#include <string>
#include <string_view>

#include "cli/mcp_install/outline.h"

namespace ez::cli::mcp_install {

inline constexpr std::string_view kHostNames = "claude, codex, gemini, cursor or vscode";

// How a variable of the host's environment reaches a server that it starts.
enum class Forwarding {
  kInherited,
  kByName,       // env_vars = ["NAME"]
  kShellStyle,   // "env": {"NAME": "${NAME:-}"}
  kEditorStyle,  // "env": {"NAME": "${env:NAME}"}
};

struct Host {
  std::string title;
  std::string folder;  // holds skills/ and the receipt
  std::string settings;
  Syntax syntax = Syntax::kJson;
  std::string servers_key = "mcpServers";
  Forwarding forwarding = Forwarding::kInherited;
  bool wants_type = true;
  bool wants_tool_list = false;
  std::string timeout_key;  // in seconds; empty where the default is long enough or cannot be changed

  [[nodiscard]] std::string skill() const { return folder + "/skills/ez/SKILL.md"; }
  // See receipt.h. There is one for each settings file.
  [[nodiscard]] std::string receipt() const;
};

// INVALID_ARGUMENT: an unknown name, or no home directory.
[[nodiscard]] Result<Host> find_host(std::string_view name);

[[nodiscard]] std::string absolute_path(const std::string& path);

}  // namespace ez::cli::mcp_install
