// The tools of Swift.
#include "languages/commands.h"

namespace ez::languages::swift {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"swift", "*.swift Package.resolved"};
  out.tools = {
      {kTest, "swift test"}, {kLint, "swiftlint"}, {kFormat, "swiftformat.* --lint|swift[ -]format lint"}};
  return out;
}

}  // namespace ez::languages::swift
