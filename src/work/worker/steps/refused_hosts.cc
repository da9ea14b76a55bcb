#include "worker/steps/refused_hosts.h"

#include <algorithm>

#include "base/name_list.h"
#include "base/value_members.h"
#include "languages/text.h"
#include "orchestration/file/agent_network.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxNamedHosts = 5;

std::vector<std::string> not_asked_for(std::vector<std::string> hosts, const Value& conversation) {
  for (const Value& said : list_at(conversation, "said")) {
    for (const std::string& host : orchestration::hosts_in_question(said.string_or("text", "")))
      std::erase(hosts, host);
  }
  return hosts;
}

}  // namespace

void report_refused_hosts(const Job& job, const AgentNetwork& network, bool may_ask,
                          protocol::TaskResult& result) {
  std::vector<std::string> hosts =
      network.refused(result.error_message + std::string(result.output.string_or("summary", "")));
  if (hosts.empty()) return;
  hosts.resize(std::min(hosts.size(), kMaxNamedHosts));
  std::string option;
  for (const std::string& host : hosts) option += (option.empty() ? "--network " : ",") + host;
  const std::string text = "connections to " + name_list(hosts) + " were refused; `" + option +
                           "` allows them (in a workflow: `agent_network`)";
  if (!languages::is_listed("AGENT_BLOCKED AGENT_FAILED COMMAND_FAILED VERIFY_FAILED", result.error_code)) {
    if (result.remarks.size() < protocol::kMaxRemarks) result.remarks.push_back({"hosts_refused", text, {}});
    return;
  }
  const Value& conversation = job.item.conversation;
  hosts = not_asked_for(std::move(hosts), conversation);
  if (hosts.empty() || !may_ask ||
      !orchestration::may_ask_for_hosts(conversation, conversation.int_or("asked", 0))) {
    result.error_message += "\nThe agent's " + text;
    return;
  }
  result.question.text = orchestration::host_question(hosts);
  result.final = false;
  conclude(job, Error(Code::AgentAsked, result.question.text), result);
}

}  // namespace ez::agents
