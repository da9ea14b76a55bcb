// How an application of Spring Boot starts.
#pragma once

#include "languages/projects.h"

namespace ez::languages::jvm {

[[nodiscard]] std::optional<ProductGuess> spring_boot_product(const FileTree& folder);

}  // namespace ez::languages::jvm
