// The tools of shell scripts.
#include "languages/commands.h"

namespace ez::languages::shell {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"shell", "*.sh *.bash *.bats *.t"};
  out.tools = {{kTest, "bats|shellspec|prove"}, {kLint, "shellcheck"}, {kFormat, "shfmt.* -d"}};
  out.actions = {{"ludeeus/action-shellcheck",
                  "git ls-files -z '*.sh' | xargs -0 -r shellcheck -S ${{ inputs.severity || 'style' }}"}};
  return out;
}

}  // namespace ez::languages::shell
