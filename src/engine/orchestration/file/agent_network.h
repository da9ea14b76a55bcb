// `agent_network` of a task: the hosts that its agent reaches and its checks do not, and the question by
// which a person allows more. It is kept in Task::conversation, and so in that of a work item. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/value.h"

namespace ez::orchestration {

// The entry that stands for the project's package registries.
inline constexpr std::string_view kRegistries = "registries";
inline constexpr std::string_view kAllowHosts = "allow";
inline constexpr std::string_view kRefuseHosts = "refuse";

// Why an entry cannot stand in the list; empty: it can.
[[nodiscard]] std::string agent_network_problem(std::string_view entry);
[[nodiscard]] std::vector<std::string> agent_network_of(const Value& conversation);
// Gives `to` the list of `from`, and the hosts that people have allowed in the messages `said`.
void copy_agent_network(const Value& from, Value& to, const Value::List& said = {});

// `asked`: how many questions the task has had.
[[nodiscard]] bool may_ask_for_hosts(const Value& conversation, std::int64_t asked);
[[nodiscard]] std::string host_question(const std::vector<std::string>& hosts);
// Empty: it is another question.
[[nodiscard]] std::vector<std::string> hosts_in_question(std::string_view text);

}  // namespace ez::orchestration
