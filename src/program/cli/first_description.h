// What `ez init` learns of the repository at `top`, and writes into .ez/environment.yaml.
#pragma once

#include <string>

#include "project/project.h"

namespace ez::cli {

// With the tests of all its parts.
[[nodiscard]] project::Project project_to_init(const std::string& top);
// Never over a file that is there. Returns lines for people.
[[nodiscard]] std::string write_first_description(const std::string& top);

}  // namespace ez::cli
