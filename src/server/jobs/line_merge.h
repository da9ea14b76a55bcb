// Merges that take the edits of both sides, however close they are. Errors: GIT_FAILED.
#pragma once

#include "jobs/work.h"

namespace ez::jobs {

// Empty: they edit the same line, or it is no text.
[[nodiscard]] Result<std::string> blob_merged_by_line(const agents::Git& git, const agents::MergeFile& file);
// Settles all its conflicts in that way, or none. `commit`: any of the repository.
[[nodiscard]] Status settle_by_line(const agents::Git& git, const std::string& commit, MergedWork& merged);

}  // namespace ez::jobs
