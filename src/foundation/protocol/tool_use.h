// An agent's tool call in words, whichever agent made it. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::protocol {

struct ToolUse {
  std::string verb;     // Run, Read, Write, Edit, Search, List, or the tool's name in words
  std::string subject;  // the command or the file, on one line; may be empty
};

// `call`: the tool's name, a blank, and its input as the log has it.
[[nodiscard]] ToolUse read_tool_use(std::string_view call);

}  // namespace ez::protocol
