#include "runners/a2a/a2a_agents.h"

#include <cctype>
#include <cstdlib>

#include "base/ascii.h"
#include "base/json.h"
#include "base/json_schema.h"
#include "base/name_list.h"
#include "base/value_members.h"
#include "runners/work/agent_wait.h"
#include "runners/work/exec_runner.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::chrono::hours kA2aLongestWork{7 * 24};

class A2aRunner final : public Runner {
 public:
  explicit A2aRunner(const A2aClient& remote) : remote_(remote) {}

  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    Workplace& place = request.place;
    const protocol::WorkItem& item = place.item();
    const std::string earlier(member_at(item.conversation, "follow_up").string_or("commit", ""));
    const Value order(
        Value::Map{{"run", item.run},
                   {"task", item.task},
                   {"workflow", item.workflow},
                   {"workspace", item.workspace.mode},
                   {"commit", earlier.empty() ? place.workspace().start() : earlier},
                   {"verify", std::string(item.verify)},
                   {"output_schema", item.output_schema},
                   {"findings", item.findings},
                   {"ending", ending_prompt()},
                   {"payment_microusd", item.budget_microusd ? Value(*item.budget_microusd) : Value()}});
    const Value data(Value::Map{{"order", order}});
    EZ_ASSIGN(const A2aReply reply, ask(request, response, data));
    Value::List patches;
    Value::List answer;
    for (const Value& part : reply.parts)
      (part.string_or("mediaType", "") == "text/x-diff" ? patches : answer).push_back(part);
    const Status applied = patches.empty() ? Status() : apply(place, a2a_text(patches), response);
    AgentEnding ending = read_agent_ending(a2a_text(answer));
    if (reply.ending.outcome == AgentOutcome::kBlocked) ending = reply.ending;
    if (ending.outcome == AgentOutcome::kDone) ending.outcome = reply.ending.outcome;
    if (ending.outcome == AgentOutcome::kBlocked) response.final = true;
    EZ_TRY(ending.status());
    EZ_TRY(applied);
    const Value given = a2a_data(answer);
    const Value output = given.is_null() ? ending.output(protocol::kMaxOutputBytes) : given;
    if (!item.output_schema.is_null()) {
      EZ_ASSIGN(const JsonSchema schema, JsonSchema::compile(item.output_schema));
      if (const auto faults = schema.check(output); !faults.empty())
        return Error(Code::OutputInvalid, name_list(faults));
    }
    return write_file(place.ez_dir() + "/out/output.json", to_json(output));
  }

 private:
  Result<A2aReply> ask(const RunnerRequest& request, RunnerResponse& response, const Value& data) const {
    const Job& job = request.place.job();
    AgentWait wait(request, response);
    while (true) {
      Outage outage;
      const A2aClient::Start start{outage, [&wait] { wait.over(); }};
      auto reply =
          remote_.ask(job.item.prompt, data, job.time_left().value_or(kA2aLongestWork), job.cancel, &start);
      if (reply.ok()) return reply;
      if (const auto left = job.time_left(); (left && left->count() <= 0) || !wait.pause(outage))
        return reply;
    }
  }

  // In the sandbox: it is a stranger's.
  static Status apply(Workplace& place, const std::string& patch, RunnerResponse& response) {
    const std::string path = place.ez_dir() + "/work.diff";
    EZ_TRY(write_file(path, patch + "\n"));
    place.show({path, "/ez/work.diff", false});
    return run_work_script(place, "git apply /ez/work.diff", "the agent's patch does not apply", response);
  }

  const A2aClient& remote_;
};

}  // namespace

A2aAgents a2a_agents(const std::vector<std::string>& named, http::Web& web) {
  A2aAgents all;
  for (const std::string& one : named) {
    const std::string name = one.substr(0, one.find('='));
    std::string variable = "EZ_A2A_TOKEN_";
    for (const unsigned char c : name)
      variable += std::isalnum(c) != 0 ? static_cast<char>(std::toupper(c)) : '_';
    const char* token = std::getenv(variable.c_str());
    const std::string url = one.substr(name.size() + 1, one.find_last_not_of('/') - name.size());
    all.try_emplace(name, web, url, token != nullptr ? token : "");
  }
  return all;
}

std::unique_ptr<Runner> a2a_runner(const A2aClient& remote) { return std::make_unique<A2aRunner>(remote); }

}  // namespace ez::agents
