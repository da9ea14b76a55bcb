// The parts of the ecosystem that have files of their own.
#pragma once

#include "languages/ecosystem.h"

namespace ez::languages::javascript {

[[nodiscard]] std::optional<Installer> javascript_installer(const InstallPlace& place);
void add_products(Ecosystem& out);
void add_runners(Ecosystem& out);
void add_toolchain(Ecosystem& out);

}  // namespace ez::languages::javascript
