// The parts of the ecosystem that have files of their own.
#pragma once

#include "languages/ecosystem.h"

namespace ez::languages::javascript {

[[nodiscard]] std::optional<Installer> javascript_installer(const InstallPlace& place);
// The folder itself, and the members of its workspace. Each is empty or ends with a slash.
[[nodiscard]] std::vector<std::string> workspace_folders(const FileTree& folder);
void add_installed(Ecosystem& out);
void add_registries(Ecosystem& out);
void add_products(Ecosystem& out);
void add_runners(Ecosystem& out);
void add_toolchain(Ecosystem& out);

}  // namespace ez::languages::javascript
