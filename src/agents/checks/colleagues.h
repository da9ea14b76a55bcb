// Other agents within an attempt: reviewers, who writes the test, candidates. Each is an Attempt of its own
// under the same lease, so it has the task's log, time, cancellation, gateway key and budget.
#pragma once

#include <string>
#include <vector>

#include "agents/attempt/attempt.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::agents {

struct Colleagues {
  const orchestration::AgentTypes& types;
  std::vector<std::string> served;  // the types whose tasks this worker takes
  Attempt::MakeBody bodies;         // from any thread
};

namespace checks {

// The item for somebody who only looks at the repository, and has nothing to do yet.
[[nodiscard]] protocol::WorkItem side_item(const protocol::WorkItem& item);
// The limits and the model that the task names are those of its own type.
void give_to(protocol::WorkItem& item, const std::string& type);

// Whom to ask when the task names nobody, the best first: served types of another vendor than the author's,
// types of another vendor that need only the gateway, other served types, the author's own.
[[nodiscard]] std::vector<std::string> others_than(const Colleagues& colleagues,
                                                   const protocol::WorkItem& author);

// The item, done by its agent type. `commit`: what one that only reads looks at.
[[nodiscard]] protocol::TaskResult run_colleague(Attempt& attempt, const protocol::WorkItem& item,
                                                 const std::string& commit = "");
// The same by that type; with an empty one by the first of others_than() that can work here, which `item`
// names afterwards.
[[nodiscard]] protocol::TaskResult ask_colleague(Attempt& attempt, const std::string& type,
                                                 protocol::WorkItem& item, const std::string& commit = "");

[[nodiscard]] Status status_of(const protocol::TaskResult& result);
void set_failure(protocol::TaskResult& result, const Error& error);
// The work waits on its branch for a person, who is shown `text`.
void hold_for_person(protocol::TaskResult& result, const Error& why, const std::string& text);
// What `part` cost and left becomes the result's; the names of its artifacts get the prefix.
void add_share(protocol::TaskResult& result, const protocol::TaskResult& part, const std::string& prefix);
// Gives the branch of a result another name; an empty one removes it.
[[nodiscard]] Status rename_branch(const Git& git, const protocol::TaskResult& of, const std::string& name);

}  // namespace checks
}  // namespace ez::agents
