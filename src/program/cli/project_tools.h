// What `ez init` and `ez do` tell of the tools that a worker on this machine will use.
#pragma once

#include <string>
#include <vector>

#include "project/project.h"

namespace ez::cli {

// "go 1.22.1 (/usr/local/go/bin/go), mvn is not installed", for the project in the folder `top`.
[[nodiscard]] std::string tools_text(const project::Project& project, const std::string& top);
// For --show: the program that starts that command, when it is on PATH but no known tool.
[[nodiscard]] std::vector<std::string> files_of_check(const std::string& command);

}  // namespace ez::cli
