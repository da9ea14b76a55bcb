// The .mcp.json of a repository, in Claude Code's format. The command line, the server and workers all read
// it here, so that they agree on what a person has trusted. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::config {

inline constexpr const char* kMcpFileName = ".mcp.json";
inline constexpr std::size_t kMaxMcpFileBytes = 128 * 1024;

struct McpFile {
  // As `mcp` of a work item, with variables unexpanded. Without disabled entries and `ez mcp serve`.
  Value servers = Value::Map{};
  std::vector<std::string> unusable;  // "name: why, and what to do"

  // Of the servers alone: neither the file's layout nor an entry that is never started changes it.
  [[nodiscard]] std::string sha256() const;
  [[nodiscard]] std::vector<std::string> names() const;
};

// INPUT_INVALID.
[[nodiscard]] Result<McpFile> parse_mcp_file(std::string bytes);

}  // namespace ez::config
