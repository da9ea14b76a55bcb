// The commands of Zig.
#include "languages/commands.h"

namespace ez::languages::zig {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"zig", "*.zig *.zon"};
  out.tools = {{kTest, "zig (?:build )?test"}, {kFormat, "zig fmt.* --check"}};
  return out;
}

}  // namespace ez::languages::zig
