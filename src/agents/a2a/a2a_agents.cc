#include "agents/a2a/a2a_agents.h"

#include <cctype>
#include <cstdlib>

#include "agents/checks/check_text.h"
#include "agents/collaboration/server_calls.h"
#include "agents/sandbox/files.h"
#include "base/json.h"
#include "base/json_schema.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kA2aBidTime{60};
constexpr std::chrono::hours kA2aLongestWork{7 * 24};
constexpr const char* kCallForBids =
    "This is a call for bids, not an order. To bid for the task in the data part, answer with a JSON object "
    "of three whole numbers: price_microusd, time_ms, and chance_percent that your work is accepted. Any "
    "other answer declines.";

class A2aBody final : public Attempt::Body {
 public:
  explicit A2aBody(const A2aClient& remote) : remote_(remote) {}

  Status work(Attempt& attempt) override {
    const protocol::WorkItem& item = attempt.item();
    const Value order(
        Value::Map{{"run", item.run},
                   {"task", item.task},
                   {"workflow", item.workflow},
                   {"workspace", item.workspace.mode},
                   {"commit", attempt.workspace().start()},
                   {"verify", std::string(item.verify)},
                   {"output_schema", item.output_schema},
                   {"findings", item.findings},
                   {"payment_microusd", item.budget_microusd ? Value(*item.budget_microusd) : Value()}});
    const Value data(Value::Map{{"order", order}});
    EZ_ASSIGN(
        const Value::List parts,
        remote_.ask(item.prompt, data, attempt.time_left().value_or(kA2aLongestWork), attempt.cancel()));
    Value::List patches;
    Value::List answer;
    for (const Value& part : parts)
      (part.string_or("mediaType", "") == "text/x-diff" ? patches : answer).push_back(part);
    if (!patches.empty()) EZ_TRY(apply(attempt, a2a_text(patches)));
    const Value given = a2a_data(answer);
    const Value output = given.is_null() ? Value::Map{{"summary", a2a_text(answer)}} : given;
    if (!item.output_schema.is_null()) {
      EZ_ASSIGN(const JsonSchema schema, JsonSchema::compile(item.output_schema));
      if (const auto faults = schema.check(output); !faults.empty())
        return Error(Code::OutputInvalid, checks::name_list(faults));
    }
    return write_file(attempt.ez_dir() + "/out/output.json", to_json(output));
  }

 private:
  // In the sandbox: it is a stranger's.
  static Status apply(Attempt& attempt, const std::string& patch) {
    const std::string path = attempt.ez_dir() + "/work.diff";
    EZ_TRY(write_file(path, patch + "\n"));
    attempt.show({path, "/ez/work.diff", false});
    return attempt.run_script("git apply /ez/work.diff", Code::CommandFailed,
                              "the agent's patch does not apply");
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

std::unique_ptr<Attempt::Body> a2a_body(const A2aClient& remote) { return std::make_unique<A2aBody>(remote); }

A2aBidder::A2aBidder(const A2aClient& remote, const Worker& worker, ServerCalls& server,
                     std::function<void(std::string_view)> report)
    : remote_(remote), worker_(worker), server_(server), report_(std::move(report)), thread_([this] {
        run();
      }) {}

void A2aBidder::run() {
  constexpr std::chrono::milliseconds kBetweenRounds{100};
  constexpr std::chrono::milliseconds kAfterFailure{5'000};
  for (auto pause = kBetweenRounds; !stop_.wait_for(pause);) {
    const std::string agent = worker_.agent();
    const Status answered = agent.empty() ? Status() : answer_offers("/v1/agents/" + agent);
    if (!answered.ok() && !stop_.cancelled()) report_(answered.error().to_string());
    pause = answered.ok() ? kBetweenRounds : kAfterFailure;
  }
}

Status A2aBidder::answer_offers(const std::string& agent_path) {
  EZ_ASSIGN(const Value offers, server_.call(agent_path + "/offers?wait_ms=10000", {}, stop_));
  Status last_failure;
  for (const Value& offer : list_at(offers, "items")) {
    if (Status answered = answer_offer(agent_path, offer); !answered.ok()) last_failure = std::move(answered);
  }
  return last_failure;
}

Status A2aBidder::answer_offer(const std::string& agent_path, const Value& offer) {
  const auto parts = remote_.ask(kCallForBids, Value::Map{{"offer", offer}}, kA2aBidTime, stop_);
  // One that cannot be reached is asked again.
  if (!parts.ok() && parts.error().code() != Code::AgentFailed) return parts.error();
  if (!parts.ok()) report_(parts.error().to_string());
  const Value said = parts.ok() ? a2a_data(*parts) : Value();
  Value answer(Value::Map{{"run", offer.string_or("run", "")}, {"task", offer.string_or("task", "")}});
  if (said.find("price_microusd") != nullptr) {
    Value bid = answer;
    for (const char* key : {"price_microusd", "time_ms", "chance_percent"}) {
      // The numbers of A2A's data are doubles.
      const Value& number = member_at(said, key);
      bid.set(key, number.is_double()
                       ? Value(static_cast<std::int64_t>(std::clamp(number.as_double(), -1.0, 1e18)))
                       : number);
    }
    const auto placed = server_.call(agent_path + "/bids", bid, stop_);
    if (placed.ok()) return {};
    if (placed.error().retry()) return placed.error();
    report_("a bid is not taken: " + placed.error().to_string());
  }
  answer.set("decline", true);
  const auto declined = server_.call(agent_path + "/bids", answer, stop_);
  return declined.ok() || declined.error().code() == Code::WrongState ? Status() : declined.error();
}

}  // namespace ez::agents
