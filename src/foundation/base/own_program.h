// How ez starts itself again.
//
// A bundle (ADR 150) runs the program through a loader of its own, in
// PREFIX/lib/ez. The kernel then takes the loader for the program, and what starts ez is PREFIX/bin/ez.
#pragma once

#include <string>

#include "base/result.h"

namespace ez {

// The absolute path that starts this ez. IO_FAILED.
[[nodiscard]] Result<std::string> own_program();
// For execv() in a child: outside a bundle this very program, even when its file was replaced.
[[nodiscard]] std::string own_executable();
// Where a bundle has git and the programs of the sandbox; empty outside a bundle.
[[nodiscard]] std::string bundled_programs_folder();

}  // namespace ez
