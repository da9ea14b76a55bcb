// The parts of the ecosystem that have files of their own.
#pragma once

#include "languages/ecosystem.h"

namespace ez::languages::rust {

void add_registries(Ecosystem& out);
void add_runners(Ecosystem& out);
[[nodiscard]] std::filesystem::path cargo_home();

}  // namespace ez::languages::rust
