#include "orchestration/file/agent_network.h"

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "config/network_list.h"
#include "orchestration/file/conversation_rules.h"

namespace ez::orchestration {
namespace {

// Stored answers are matched by this wording.
constexpr std::string_view kHostQuestion = "Allow the agent to connect to ";
constexpr std::int64_t kExtraHostQuestions = 3;  // beyond `conversation.questions`

bool allows_hosts(const Value& said) {
  const std::string answer = lower(strip(said.string_or("text", "")));
  return said.string_or("kind", "") == "answer" &&
         (answer == kAllowHosts || answer == "yes" || answer == "y");
}

}  // namespace

std::string agent_network_problem(std::string_view entry) {
  return entry == kRegistries ? "" : config::network_entry_problem(entry);
}

std::vector<std::string> agent_network_of(const Value& conversation) {
  return texts_at(conversation, "network");
}

void copy_agent_network(const Value& from, Value& to, const Value::List& said) {
  Value::List entries = list_at(from, "network");
  std::vector<std::string> asked;
  for (const Value& one : said) {
    if (one.string_or("kind", "") == "question") asked = hosts_in_question(one.string_or("text", ""));
    if (from.bool_or("ask_for_hosts", false) && allows_hosts(one))
      entries.insert(entries.end(), asked.begin(), asked.end());
  }
  if (!entries.empty()) to.set("network", std::move(entries));
}

bool may_ask_for_hosts(const Value& conversation, std::int64_t asked) {
  return conversation.bool_or("ask_for_hosts", false) &&
         asked < conversation_rules_of(conversation).questions + kExtraHostQuestions;
}

std::string host_question(const std::vector<std::string>& hosts) {
  std::string list;
  for (const std::string& host : hosts) list += (list.empty() ? "" : ", ") + host;
  return std::string(kHostQuestion) + list + "?";
}

std::vector<std::string> hosts_in_question(std::string_view text) {
  if (!text.starts_with(kHostQuestion) || !text.ends_with('?')) return {};
  text.remove_prefix(kHostQuestion.size());
  text.remove_suffix(1);
  std::vector<std::string> hosts = split_between(text, ',');
  for (std::string& host : hosts) host = std::string(strip(host, " "));
  return config::NetworkList::parse(hosts).ok() ? hosts : std::vector<std::string>();
}

}  // namespace ez::orchestration
