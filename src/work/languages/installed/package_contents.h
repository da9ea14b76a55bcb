// What a folder of installed packages holds besides the packages' own folders, which are not entered.
//
// Threads: any.
#pragma once

#include "languages/toolchain.h"

namespace ez::languages {

struct PackageContents {
  Paths foreign;  // neither package nor program: settings, shell hooks, caches, notes
  Paths loose;  // needed files that were written on this machine: launchers, path files, installers' records
};

// Empty unless it is a virtual environment or a node_modules folder.
[[nodiscard]] PackageContents contents_of_packages(const std::filesystem::path& folder);

}  // namespace ez::languages
