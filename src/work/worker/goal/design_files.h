// DESIGN.md and the first environment file, in the tree of the step that carries them to the branch.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// Appends to the design and creates the environment file, unless the task has its own text there already.
[[nodiscard]] Status write_design_files(const Workplace& place);
// The same after the work. CHECK_REFUSED if a skeleton has overwritten a person's design, or lacks a service
// or the server that was planned.
[[nodiscard]] Status keep_design_files(const Workplace& place);

// Of the step that writes a starter.
[[nodiscard]] Status write_starter_files(const Workplace& place);
// By the starter's command, if the goal has one.
void format_work(Workplace& place);

}  // namespace ez::agents
