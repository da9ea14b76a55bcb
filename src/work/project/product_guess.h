// How a usual project starts its server, when nobody has written `product` (docs/agents/product.md).
#pragma once

#include "languages/projects.h"
#include "project/trees.h"

namespace ez::project {

using languages::ProductGuess;

inline constexpr TreeScope kWithProduct{3, false};

// Nullopt: nothing says that it is a server.
[[nodiscard]] std::optional<ProductGuess> guess_product(const FileTree& tree);

}  // namespace ez::project
