// The parts of the ecosystem that have files of their own.
#pragma once

#include "languages/ecosystem.h"

namespace ez::languages::python {

void add_installer(Ecosystem& out);
void add_installed(Ecosystem& out);
void add_registries(Ecosystem& out);
void add_dependencies(Ecosystem& out);
void add_products(Ecosystem& out);
void add_toolchain(Ecosystem& out);

// Linters and test runners name folders in their tables, which no installer looks for.
[[nodiscard]] std::string without_tool_tables(std::string_view name, std::string text);
// The text of the settings module that manage.py names.
[[nodiscard]] std::string django_settings(const FileTree& folder);
[[nodiscard]] bool is_django_script(const FileTree& folder, const std::string& path);
// Those requirements files and all that they include. Nullopt: one of these is not known.
[[nodiscard]] std::optional<std::vector<std::string>> with_included_lists(const FileTree& files,
                                                                          std::vector<std::string> lists);
// A command for the end of a setup. `setup.py develop` leaves the requirements in the tree, not in .venv.
[[nodiscard]] std::string note_linked_requirements();
// `install` fills .venv. With `has_own_packages` the renewal fails unless it finds the project in there.
[[nodiscard]] Renewal venv_renewal(const FileTree& files, const std::string& install, bool has_own_packages);

}  // namespace ez::languages::python
