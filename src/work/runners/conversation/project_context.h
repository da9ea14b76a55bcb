// What the agents of a goal would otherwise spend their first turns on (docs/workflows/products.md).
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// DESIGN.md as the goal's branch has it, and what is planned for it. Empty: the item has no design.
[[nodiscard]] std::string design_context(const Workplace& place);
// Whole files for those who write or judge code or tests, each once.
struct QuotedFiles {
  std::string shared;  // those of `paths` that the design lists under "Read first"
  std::string own;     // fixtures, and what the task's text names; for a judge, those of the design
};
[[nodiscard]] QuotedFiles files_context(const Workplace& place, std::string_view design,
                                        const std::vector<std::string_view>& paths);
// Empty: there are none, or too many.
[[nodiscard]] std::string whole_file_list(const std::vector<std::string_view>& paths);
// For those who choose or set up a stack: the programs that the sandbox has.
[[nodiscard]] std::string machine_context(Workplace& place, const std::vector<std::string_view>& paths);

// A repository with only such files is one in which a product begins.
[[nodiscard]] bool is_no_code(std::string_view path);

}  // namespace ez::agents
