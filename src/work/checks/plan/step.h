// One check of a project (docs/workflows/verdict.md).
#pragma once

#include "orchestration/file/environment.h"

namespace ez::agents::checks {

struct ProjectStep {
  orchestration::StepKind kind = orchestration::StepKind::kHooks;
  std::string name;                   // for people: "`ruff check` in backend"
  std::string command;                // as the project has it
  std::string script;                 // runs it, from the top of the tree
  orchestration::ProjectPart part{};  // without its steps
  std::string hook_file = "";         // tracked; it is used as the run's base has it
  bool is_optional = false;           // where it cannot run, it is only named
  bool checks_lock = false;           // it runs only when a manifest or a lock file has changed
};

}  // namespace ez::agents::checks
