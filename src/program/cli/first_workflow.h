// The workflow that `ez init` writes: it does something useful in the repository, and explains itself. Pure.
#pragma once

#include <string>

#include "project/project.h"

namespace ez::cli {

struct FirstWorkflow {
  std::string file;  // its own name: "ez.yaml"
  project::Project project;
  std::string guide = "AGENTS.md";  // the file that it makes
};

[[nodiscard]] std::string first_workflow_text(const FirstWorkflow& about);

}  // namespace ez::cli
