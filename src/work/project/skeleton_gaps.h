// What the skeleton of a product lacks, as far as its files tell (docs/workflows/products.md). Runs nothing.
#pragma once

#include "project/description.h"

namespace ez::project {

// One sentence for each, which says what to do. `described`: of that tree.
[[nodiscard]] std::vector<std::string> skeleton_gaps(const FileTree& tree,
                                                     const orchestration::Environment& described);

}  // namespace ez::project
