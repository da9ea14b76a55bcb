// The English words by which a request excuses changes to tests when no reviewer answers. Released workflows
// rely on them. Frozen: add no word and no language (ADR 251). Pure.
#pragma once

#include "checks/reading/retired_tests.h"

namespace ez::agents::checks {

[[nodiscard]] bool asks_for_removal(std::string_view task);
[[nodiscard]] bool asks_for_renames(std::string_view task, const NewNames& names);

}  // namespace ez::agents::checks
