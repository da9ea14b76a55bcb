// The scripts of package.json, and the programs that run them in one package or in a workspace.
#pragma once

#include "languages/commands.h"

namespace ez::languages::javascript {

[[nodiscard]] std::vector<TaskRunner> script_runners();
[[nodiscard]] std::string package_manager(const FileTree& top, const std::string& folder);

}  // namespace ez::languages::javascript
