// How the workflow of `ez do --apply` asks a worker for the check of a merge with the person's new commits.
#pragma once

#include <string_view>

namespace ez::orchestration {

// The whole `run` of that task. To an older worker it is a comment, and `verify` runs as usual.
inline constexpr std::string_view kApplyMark = "# ez: check this merge commit";

}  // namespace ez::orchestration
