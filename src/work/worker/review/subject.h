// What the task of a review, a push or an apply judges.
#pragma once

#include "git/workspace/git.h"
#include "protocol/work_item.h"

namespace ez::agents {

// All are full ids.
struct JudgedSubject {
  std::string base;
  std::string tip;
  std::vector<std::string> works;  // tips of jobs that are a part of the change, and have been accepted
};

// Errors: REPOSITORY_INVALID, GIT_FAILED.
[[nodiscard]] Result<JudgedSubject> read_judged_subject(const protocol::WorkItem& item, const Git& git);

}  // namespace ez::agents
