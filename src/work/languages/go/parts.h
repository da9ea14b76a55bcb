// The parts of the ecosystem that have files of their own.
#pragma once

#include "languages/ecosystem.h"

namespace ez::languages::go {

void add_registries(Ecosystem& out);
void add_runners(Ecosystem& out);
// As `go env` would print it, but empty for a default.
[[nodiscard]] std::string go_setting(const std::string& name);
[[nodiscard]] std::filesystem::path module_cache();

}  // namespace ez::languages::go
