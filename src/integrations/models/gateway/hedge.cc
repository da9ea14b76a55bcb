// The legs of an attempt: requests to providers of which one answers. See call.h.
#include <algorithm>

#include "models/cloud/credentials.h"
#include "models/gateway/call.h"
#include "telemetry/log.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxLegErrorBytes = 64 * 1024;
constexpr std::int64_t kOneHedge = 1'000;  // of Core::hedge_credit
constexpr std::int64_t kMaxCredit = 10 * kOneHedge;
// The client's timers are for the waits of retries as well, so that hedging may have a part of them only:
// more calls than that at once are not hedged.
constexpr std::uint32_t kMaxHedgeTimers = 1'024;
constexpr std::chrono::milliseconds kSmallProbeTime{60'000};

}  // namespace

// One request. It waits for its answer to begin; then it leads and hands everything to the call, or it has
// lost.
class Call::Leg final : public http::StreamSink, public std::enable_shared_from_this<Call::Leg> {
 public:
  Leg(std::shared_ptr<Call> call, Attempt attempt, std::vector<std::string> dropped, bool is_hedge)
      : attempt_(attempt), dropped_(std::move(dropped)), is_hedge_(is_hedge), call_(std::move(call)) {}

  void head(int status, http::HeaderList headers) override {
    if (state_ == State::kLost) return;
    // An error is not what the other one is broken off for.
    if (state_ == State::kWaits && call_->legs_.size() > 1 && status / 100 != 2) {
      status_ = status;
      headers_ = std::move(headers);
      return;
    }
    if (state_ == State::kWaits) call_->lead(*this);
    call_->head(status, std::move(headers));
  }
  bool body(std::string_view bytes) override {
    if (state_ == State::kLeads) return call_->body(bytes);
    if (state_ == State::kWaits)
      body_.append(bytes.substr(0, kMaxLegErrorBytes - std::min(kMaxLegErrorBytes, body_.size())));
    return true;
  }
  void ended(http::CallEnd end, const std::string& detail) override {
    const std::shared_ptr<Call> call = call_;
    switch (state_) {
      case State::kLeads:
        return call->ended(end, detail);
      case State::kLost:
        return call->settle_leg(*this, end);
      case State::kWaits:
        break;
    }
    if (call->legs_.size() > 1) return call->drop(*this, end, detail);
    call->lead(*this);
    if (status_ != 0) {
      call->head(status_, std::move(headers_));
      (void)call->body(body_);
    }
    call->ended(end, detail);
  }

  // With the proof of who is calling, which may have taken a moment.
  void go(const Result<CloudKey>& proven) {
    http::StreamClient& http = *call_->core_.http;
    if (proven.ok() && state_ == State::kWaits && !call_->broken_off()) {
      const Provider& provider = *call_->plan_.targets[attempt_.target].provider;
      const AwsScope scope{provider.region, is_mantle(provider.base_url) ? "bedrock-mantle" : "bedrock"};
      const http::HeaderList proof =
          proven->proof(scope, unsigned_.method, unsigned_.url, {{"content-type", "application/json"}},
                        unsigned_.body, call_->now_ms());
      unsigned_.headers.insert(unsigned_.headers.end(), proof.begin(), proof.end());
      http_ = http.call(std::move(unsigned_), shared_from_this());
      return;
    }
    const http::CallEnd end =
        proven.ok() ? http::CallEnd::kRefused : http::CallEnd::kNoConnect;  // nothing was sent
    const std::string detail = proven.ok() ? "" : proven.error().message();
    // Behind whoever is asking just now.
    if (!http.post([self = shared_from_this(), end, detail] { self->ended(end, detail); }))
      ended(end, detail);
  }

 private:
  friend class Call;
  enum class State { kWaits, kLeads, kLost };
  const Attempt attempt_;
  std::vector<std::string> dropped_;  // what the provider was not told
  const bool is_hedge_;
  const std::shared_ptr<Call> call_;
  http::StreamCall unsigned_;  // while it waits for a cloud's key
  http::StreamClient::CallId http_ = 0;
  State state_ = State::kWaits;
  int status_ = 0;  // of an error that came while the other leg was still under way
  http::HeaderList headers_;
  std::string body_;
};

void Call::launch(Attempt attempt, Rendered rendered, bool is_hedge) {
  const PlannedTarget& to = plan_.targets[attempt.target];
  const ProviderKey& key = providers_->pool(*to.provider).key(attempt.key);
  http::StreamCall http;
  http.url = url_for(plan_, to, key);
  http.headers = headers_for(plan_, to, key, leave_out_refused(attempt.target, rendered));
  http.body = std::move(rendered.body);
  http.timeouts = to.provider->timeouts;
  http.proxy = to.provider->proxy;
  http.authorities = to.provider->authorities;
  http.at_most_once = to.upper_microusd > 0;
  if (!probed_address_.empty())
    http.timeouts.first_byte = http.timeouts.silence = std::min(http.timeouts.first_byte, kSmallProbeTime);
  if (risks_money(attempt.target))
    core_.reachability.sent(address_of(attempt.target, attempt.key), steady_ms());
  auto leg = std::make_shared<Leg>(shared_from_this(), attempt, std::move(rendered.dropped), is_hedge);
  legs_.push_back(leg);
  if (key.credentials == nullptr) {
    leg->http_ = core_.http->call(std::move(http), leg);
  } else {
    leg->unsigned_ = std::move(http);
    key.credentials->get([leg, client = core_.http.get()](const Result<CloudKey>& given) mutable {
      if (client->on_thread()) return leg->go(given);
      (void)client->post([waiting = std::move(leg), given] { waiting->go(given); });
    });
  }
  begin_watch();
  const std::int64_t after_ms = providers_->config.hedge_after.count();
  if (is_hedge || is_refresh_ || after_ms <= 0 || plan_.endpoint == Endpoint::kCountTokens) return;
  core_.hedge_credit = std::min(core_.hedge_credit + providers_->config.hedge_max_permille, kMaxCredit);
  if (core_.hedge_timers >= kMaxHedgeTimers) return;
  ++core_.hedge_timers;
  (void)core_.http->post_after(providers_->config.hedge_after,
                               [&core = core_, weak = weak_from_this(), number = attempts_] {
                                 --core.hedge_timers;
                                 if (const auto self = weak.lock()) self->hedge(number);
                               });
}

bool Call::may_hedge(std::uint32_t attempt) const {
  if (concluded_ || broken_off() || attempts_ != attempt || legs_.size() != 1) return false;
  const Leg& first = *legs_.front();
  const bool early =  // the timers are full
      core_.clock.monotonic_us() - first.attempt_.begin_us < providers_->config.hedge_after.count() * 1'000;
  return first.state_ == Leg::State::kWaits && !early &&
         attempts_ - refusals_ - queued_ < providers_->config.max_attempts;
}

// Nothing has come of the attempt for so long: the same to another key or provider, when share and money
// allow.
void Call::hedge(std::uint32_t attempt) {
  if (!may_hedge(attempt)) return;
  if (core_.hedge_credit < kOneHedge) return core_.metrics.hedged(target().provider->name, "over_share");
  if (core_.budget_queues.contains(request_.account->pool.get()))
    return core_.metrics.hedged(target().provider->name, "no_money");
  core_.hedge_credit -= kOneHedge;
  const std::int64_t microusd = plan_.upper_microusd;
  const auto self = shared_from_this();
  const auto go_on = [self, attempt, microusd](bool paid) {
    if (paid && self->may_hedge(attempt) && self->send_hedge()) return;
    self->core_.hedge_credit += kOneHedge;
    if (paid) return self->core_.ledger.abandon(self->request_.account, microusd);
    self->core_.metrics.hedged(self->target().provider->name, "no_money");
  };
  core_.ledger.reserve(request_.account, microusd, [self, go_on, microusd](const Status& status) {
    if (!self->core_.http->post(std::bind_front(go_on, status.ok())) && status.ok())
      self->core_.ledger.abandon(self->request_.account, microusd);
  });
}

bool Call::send_hedge() {
  const Leg& first = *legs_.front();
  std::vector<std::vector<bool>> skip = skip_;
  skip[first.attempt_.target][first.attempt_.key] = true;
  for (std::size_t i = 0; i < plan_.targets.size(); ++i) {
    skip_silent(i, skip[i]);
    if (std::find(skip[i].begin(), skip[i].end(), false) == skip[i].end()) continue;
    const PlannedTarget& to = plan_.targets[i];
    KeyPool& pool = providers_->pool(*to.provider);
    const KeyPool::Choice choice =
        pool.take(now_ms(), to.model, plan_.input_likely, skip[i], request_.account->info.name_space);
    if (!choice.key) continue;
    Result<Rendered> rendered = body_for(plan_, to, request_.body);
    if (!rendered.ok()) {
      pool.forgotten(*choice.key);
      pool.release(*choice.key, request_.account->info.name_space);
      continue;
    }
    ++attempts_;
    launch({i, *choice.key, core_.clock.monotonic_us()}, std::move(rendered).value(), true);
    return true;
  }
  core_.metrics.hedged(target().provider->name, "no_key");
  return false;
}

// From here on the call is about this leg; another one is broken off.
void Call::lead(Leg& leg) {
  for (const std::shared_ptr<Leg>& other : legs_) {
    if (other.get() == &leg) continue;
    other->state_ = Leg::State::kLost;
    core_.http->cancel(other->http_);
    const Leg& hedge = leg.is_hedge_ ? leg : *other;
    core_.metrics.hedged(plan_.targets[hedge.attempt_.target].provider->name, leg.is_hedge_ ? "won" : "lost");
  }
  std::erase_if(legs_, [&](const std::shared_ptr<Leg>& each) { return each.get() != &leg; });
  leg.state_ = Leg::State::kLeads;
  attempt_ = leg.attempt_;
  dropped_ = std::move(leg.dropped_);
  http_ = leg.http_;
  for (const std::string& what : dropped_) {
    EZ_LOG(kDebug, "models", "left out", {"provider", target().provider->name}, {"model", target().model},
           {"what", what});
  }
}

// One of two ended without an answer: the other goes on alone.
void Call::drop(Leg& leg, http::CallEnd end, const std::string& detail) {
  const PlannedTarget& to = plan_.targets[leg.attempt_.target];
  KeyPool& pool = providers_->pool(*to.provider);
  if (end != http::CallEnd::kCancelled && !broken_off()) {
    const ProviderError error = leg.status_ != 0 && end == http::CallEnd::kDone
                                    ? parse_error(to.dialect, leg.status_, leg.headers_, leg.body_, now_ms())
                                    : error_of(end, detail, to.provider->name);
    pool.failed(leg.attempt_.key, to.model, error, now_ms());
    core_.metrics.retried(to.provider->name, error_kind_name(error.kind));
    if (leg.is_hedge_) core_.metrics.hedged(to.provider->name, "failed");
    last_error_ = error;
    skip_[leg.attempt_.target][leg.attempt_.key] = true;
  }
  settle_leg(leg, end);
  std::erase_if(legs_, [&](const std::shared_ptr<Leg>& each) { return each.get() == &leg; });
}

// A leg that does not lead is over. What an error status cost is nothing, what was broken off may have cost
// all.
void Call::settle_leg(const Leg& leg, http::CallEnd end) {
  const PlannedTarget& to = plan_.targets[leg.attempt_.target];
  KeyPool& pool = providers_->pool(*to.provider);
  if (end == http::CallEnd::kCancelled || end == http::CallEnd::kRefused) pool.forgotten(leg.attempt_.key);
  pool.release(leg.attempt_.key, request_.account->info.name_space);
  UsageSum sum;
  const bool sent = end != http::CallEnd::kNoConnect && end != http::CallEnd::kRefused;
  if (sent && leg.status_ == 0) sum = most_of(to, std::nullopt);
  if (end != http::CallEnd::kCancelled) note_reachability(leg.attempt_, sum);
  UsageKey key{to.provider->name, to.model, pool.key(leg.attempt_.key).label, false, request_.role};
  core_.metrics.usage(key, sum);
  if (request_.on_end) {
    request_.on_end({request_.account->info, plan_.model, key.provider, key.model, "hedge_lost",
                     core_.clock.monotonic_us() - leg.attempt_.begin_us, sum});
  }
  core_.ledger.settle(request_.account, plan_.upper_microusd, std::move(key), sum);
}

void Call::stop_upstream() {
  if (concluded_) return;
  for (const std::shared_ptr<Leg>& leg : legs_) core_.http->cancel(leg->http_);
}

}  // namespace ez::models
