// Settles whether changes to earlier tests were asked for: a reviewer proposes that for each of
// JudgedWork::reviewable, and ez verifies its quote (docs/workflows/checks.md). Pure.
#pragma once

#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

// Whether a part of a flag is of a kind that a request can excuse.
[[nodiscard]] bool may_be_asked(const Finding& part);
// At most 50. Of more, the deleted tests of each file become one flag; what is still left over stays a flag.
[[nodiscard]] std::vector<Finding> bounded_flags(std::vector<Finding> flags);

// For the reviewer's prompt, up to about 24 KiB: the numbered flags and how to answer them. Empty: there are
// none.
[[nodiscard]] std::string flags_section(const JudgedWork& judged);
// Of the member `flags` of its answer.
[[nodiscard]] Value flags_schema();

// Once for a judgement, and only if a reviewer has answered; `answers` may be anything. Afterwards only
// the flags that it did not settle are left. Gives a `change_asked` for each settled one.
// `true` quotes the whole request for every flag.
[[nodiscard]] std::vector<Finding> settle_flags(const protocol::WorkItem& item, const Value& answers,
                                                JudgedWork& judged);

}  // namespace ez::agents::checks
