// How a call keeps away from an address that has lost a paid call, and finds out when it answers again.
#include "base/json.h"
#include "models/gateway/call.h"

namespace ez::models {
namespace {

constexpr std::chrono::seconds kFreeProbeTime{10};
constexpr std::int64_t kSmallProbeTokens = 16;

class FreeProbe final : public http::StreamSink {
 public:
  FreeProbe(Gateway::Core& core, std::string address) : core_(core), address_(std::move(address)) {}
  void head(int, http::HeaderList) override {
    answered_ = true;
    core_.http->cancel(id);
  }
  bool body(std::string_view) override { return true; }
  void ended(http::CallEnd, const std::string&) override {
    core_.reachability.probed(address_, answered_, core_.clock.monotonic_us() / 1'000);
  }
  http::StreamClient::CallId id = 0;

 private:
  Gateway::Core& core_;
  const std::string address_;
  bool answered_ = false;
};

}  // namespace

const std::string& Call::address_of(std::size_t target, std::size_t key) const {
  const Provider& provider = *plan_.targets[target].provider;
  return base_url_of(provider, provider.keys[key]);
}

bool Call::risks_money(std::size_t target) const {
  return probed_address_.empty() && plan_.targets[target].upper_microusd > 0;
}

std::int64_t Call::skip_silent(std::size_t target, std::vector<bool>& skip) {
  if (!risks_money(target)) return 0;
  std::int64_t wait_ms = 0;
  for (std::size_t key = 0; key < skip.size(); ++key) {
    if (skip[key]) continue;
    const Reachability::Turn turn = core_.reachability.ask(address_of(target, key), steady_ms());
    if (turn.wait_ms == 0) continue;
    skip[key] = true;
    wait_ms = sooner(wait_ms, turn.wait_ms);
    if (turn.probe == Reachability::Probe::kNone) continue;
    if (turn.probe == Reachability::Probe::kFree || !send_small_probe(target, key))
      send_free_probe(target, key);
  }
  return wait_ms;
}

// Without a key: a refusal is an answer too.
void Call::send_free_probe(std::size_t target, std::size_t key) {
  const Provider& provider = *plan_.targets[target].provider;
  http::StreamCall request;
  request.method = "GET";
  request.url = address_of(target, key) + "/models";
  request.timeouts = {kFreeProbeTime, kFreeProbeTime, kFreeProbeTime};
  request.proxy = provider.proxy;
  request.authorities = provider.authorities;
  const auto probe = std::make_shared<FreeProbe>(core_, address_of(target, key));
  probe->id = core_.http->call(std::move(request), probe);
}

// A call of this account like any other, so it is reserved and metered. False: the model takes no such call.
bool Call::send_small_probe(std::size_t target, std::size_t key) {
  if (plan_.endpoint == Endpoint::kEmbeddings) return false;
  CallRequest request;
  request.account = request_.account;
  request.id = request_.id;
  const Value message = Value::Map{{"role", "user"}, {"content", "ping"}};
  request.body = to_json(Value::Map{
      {"model", plan_.model}, {"max_tokens", kSmallProbeTokens}, {"messages", Value::List(1, message)}});
  auto plan = make_plan(providers_->config, request.endpoint, request.account->info, core_.conversations,
                        request.body);
  if (!plan.ok()) return false;
  const PlannedTarget& silent = plan_.targets[target];
  std::erase_if(plan->targets, [&silent](const PlannedTarget& other) {
    return other.provider != silent.provider || other.model != silent.model;
  });
  const auto probe = std::make_shared<Call>(core_, std::move(request), std::make_shared<NoClient>());
  if (plan->targets.empty() || probe->providers_ != providers_) return false;
  probe->plan_ = std::move(plan).value();
  probe->probed_address_ = address_of(target, key);
  probe->begin_us_ = core_.clock.monotonic_us();
  std::vector<bool> elsewhere;
  for (std::size_t i = 0; i < skip_[target].size(); ++i)
    elsewhere.push_back(address_of(target, i) != probe->probed_address_);
  probe->skip_.assign(probe->plan_.targets.size(), elsewhere);
  probe->reserve();
  return true;
}

void Call::note_reachability(const Attempt& attempt, const UsageSum& sum) {
  if (sum.calls == 0 || !risks_money(attempt.target)) return;
  const std::string& address = address_of(attempt.target, attempt.key);
  if (sum.failed == 0) return core_.reachability.served(address, attempt.begin_us / 1'000);
  if (sum.microusd > 0 && !broken_off())
    core_.reachability.lost(address, attempt.begin_us / 1'000, steady_ms());
}

}  // namespace ez::models
