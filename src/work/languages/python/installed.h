// A person's virtual environment (languages/checkout.h).
#pragma once

#include "languages/checkout.h"

namespace ez::languages::python {

// Empty: it has none.
[[nodiscard]] std::filesystem::path site_packages_of(const std::filesystem::path& venv);
// Of a file in its `bin`. Activation scripts and their hooks are none: people export their keys there.
[[nodiscard]] bool is_venv_program(const std::filesystem::path& file);
[[nodiscard]] PackageMatch compare_venv(const Checkout& checkout, const ComparedTrees& trees,
                                        const std::filesystem::path& venv);

}  // namespace ez::languages::python
