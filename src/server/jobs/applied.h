// Whether a person's branch already has the work of a run. Runs no hook, filter or driver of the repository.
#pragma once

#include <string>

namespace ez::jobs {

// The checked-out commit has `head`, merged or squashed. False where that cannot be told.
[[nodiscard]] bool is_applied(const std::string& repository, const std::string& head);

}  // namespace ez::jobs
