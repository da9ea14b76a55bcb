// The pull or merge request for which GitHub Actions or GitLab CI has started this process.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"

namespace ez::cli {

struct CiEvent {
  std::int64_t number = 0;
  std::string base;  // a commit of the target branch, or that branch at `origin`
  std::string head;
  std::string asked;  // its title and description
  bool is_fork = true;
};

// Nullopt outside of CI and for other events. INVALID_ARGUMENT when GitHub's file cannot be read, since the
// change could then be a stranger's.
[[nodiscard]] Result<std::optional<CiEvent>> read_ci_event();

}  // namespace ez::cli
