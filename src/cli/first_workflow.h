// The workflow that `ez init` writes: it does something useful in the repository, and explains itself. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/project.h"

namespace ez::cli {

struct FirstWorkflow {
  std::string file;  // its own name: "ez.yaml"
  Project project;
  std::string guide = "AGENTS.md";    // the file that it makes
  std::vector<std::string> search{};  // folders in /usr that the tests need on PATH
};

[[nodiscard]] std::string first_workflow_text(const FirstWorkflow& about);

}  // namespace ez::cli
