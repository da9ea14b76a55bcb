// How the workflow of `ez do --apply` asks a worker for the check of a merge with the person's new commits.
#pragma once

#include <string_view>

namespace ez::orchestration {

// The whole `run` of that task. To an older worker it is a comment, and `verify` runs as usual.
inline constexpr std::string_view kApplyMark = "# ez: check this merge commit";
// The message of each merge that is to be checked. Below the first of them is the person's commit.
inline constexpr std::string_view kMergeToCheck = "Merge checked work, to check both together";
// An input of that run, and of the check of a push: the tips of the accepted jobs, with blanks between them.
inline constexpr std::string_view kAcceptedWorks = "works";
// A label of that run: the runs whose work it checks, with blanks between them.
inline constexpr std::string_view kAppliesLabel = "applies";

}  // namespace ez::orchestration
