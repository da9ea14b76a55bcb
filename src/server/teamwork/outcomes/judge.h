// The outcomes of ended pull requests, from the history of their base branch. Blocks.
#pragma once

#include <functional>

#include "core/experience.h"
#include "git/workspace/git.h"

namespace ez::teamwork {

struct JudgedBase {
  const agents::Git& git;
  std::string tip;
  // Fetches a commit if it is missing. False: the forge does not have it either.
  std::function<Result<bool>(const std::string& commit)> obtain;
};

// Sets `outcome`, `changed_by_person` and `reverted_by` of each. Errors: GIT_FAILED, and those of `obtain`.
[[nodiscard]] Status judge_pulls(const JudgedBase& base, std::vector<core::pb::PullRecord>& pulls);

}  // namespace ez::teamwork
