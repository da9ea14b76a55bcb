// The work items and results of colleagues: other agents under the lease of an attempt, such as reviewers,
// the test writer and candidates. They share the task's log, time, cancellation, gateway key and budget.
#pragma once

#include <functional>
#include <string>

#include "git/workspace/git.h"
#include "protocol/task_result.h"

namespace ez::agents::checks {

// An agent has worked with another model or effort than it was meant to. Also a colleague's is reported.
inline constexpr const char* kSubstitutedRemark = "model_substituted";

// Has `item` done by an agent of that type; with an empty one by the best that can work here, which `item`
// names afterwards. `commit`: what one that only reads looks at.
using AskColleague = std::function<protocol::TaskResult(const std::string& type, protocol::WorkItem& item,
                                                        const std::string& commit)>;

// The item for somebody who only looks at the repository, and has nothing to do yet.
[[nodiscard]] protocol::WorkItem side_item(const protocol::WorkItem& item);
// The limits and the model that the task names are those of its own type.
void give_to(protocol::WorkItem& item, const std::string& agent);

[[nodiscard]] Status status_of(const protocol::TaskResult& result);
void set_failure(protocol::TaskResult& result, const Error& error);
// The work waits on its branch for a person, who is shown `text`.
void hold_for_person(protocol::TaskResult& result, const Error& why, const std::string& text);
// What `part` cost and left becomes the result's; the names of its artifacts get the prefix.
void add_share(protocol::TaskResult& result, const protocol::TaskResult& part, const std::string& prefix);
// Gives the branch of a result another name; an empty one removes it.
[[nodiscard]] Status rename_branch(const Git& git, const protocol::TaskResult& of, const std::string& name);

}  // namespace ez::agents::checks
