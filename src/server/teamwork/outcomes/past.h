// What a repository's history says about the time before ez. Blocks.
#pragma once

#include "core/experience.h"
#include "forge/project.h"
#include "git/workspace/git.h"

namespace ez::teamwork {

// The last year of changes up to `commit`, or up to ez's first one. Squash merges lose their times in git, so
// the forge is asked about up to 20 of them. Errors: GIT_FAILED, FORGE_UNREACHABLE.
[[nodiscard]] Result<core::pb::RepositoryPast> read_past(const agents::Git& git, const std::string& commit,
                                                         forge::Project& project);

// 0 of none.
[[nodiscard]] std::int64_t median_ms(std::vector<std::int64_t> times);

}  // namespace ez::teamwork
