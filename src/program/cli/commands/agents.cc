#include "base/split.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/selection_text.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxListedAgents = 10'000;

Result<int> run_agents(Session& session, const Arguments& arguments) {
  if (arguments.has("scores") || arguments.has("voters")) session.when_idle = WhenIdle::kRead;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  if (arguments.has("scores")) {
    EZ_ASSIGN(const Value scores, api->get("/v1/scores"));
    return session.print_answer(arguments, scores, scores_text(scores));
  }
  if (arguments.has("voters")) {
    EZ_ASSIGN(const Value voters, api->get("/v1/voters"));
    return session.print_answer(arguments, voters, voters_text(voters));
  }
  EZ_ASSIGN(const Value::List agents, list_all(*api, "/v1/agents", kMaxListedAgents));
  if (arguments.has("json")) return session.print_items(agents);
  if (agents.empty()) {
    session.out << "No agents. Start one with `ez agent`.\n";
    return kExitOk;
  }
  std::vector<std::vector<std::string>> rows{
      {"AGENT", "NAME", "TYPE", "STATE", "RUNNING", "DONE", "FAILED", "MERGES", "CAPABILITIES"}};
  for (const Value& agent : agents) {
    const std::string capabilities = join_texts(texts_at(agent, "capabilities"), ",");
    const Value* held = agent.find("held_by");
    rows.push_back(
        {std::string(agent.string_or("id", "")), printable(agent.string_or("name", "")),
         printable(agent.string_or("type", "")),
         std::string(agent.string_or("state", "")) + (held != nullptr && held->is_map() ? " (held)" : ""),
         std::to_string(agent.int_or("running", 0)) + "/" + std::to_string(agent.int_or("capacity", 0)),
         std::to_string(agent.int_or("completed", 0)), std::to_string(agent.int_or("failed", 0)),
         !agent.bool_or("merges", false)         ? "no"
         : agent.string_or("type", "") == "exec" ? "all"
                                                 : "own type",
         printable(capabilities)});
  }
  session.out << table_text(rows);
  return kExitOk;
}

}  // namespace

Command agents_command() {
  return {"agents",
          "List the agents of a server",
          "  ez agents\n  ez agents --scores\n",
          {{"--scores", "", "what has been learned about each type and model"},
           {"--voters", "", "the weight of each in votes"},
           {"--json", "", "as JSON"}},
          {},
          true,
          run_agents};
}

}  // namespace ez::cli
