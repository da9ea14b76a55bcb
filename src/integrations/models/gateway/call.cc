#include "models/gateway/call.h"

#include <algorithm>
#include <utility>

#include "base/foreign_json.h"
#include "models/cloud/credentials.h"
#include "models/dialect/listing.h"
#include "models/gateway/outage_of.h"
#include "telemetry/log.h"

namespace ez::models {
namespace {

constexpr std::int64_t kFirstBackoffMs = 300;
constexpr std::int64_t kMaxBackoffMs = 8'000;
constexpr std::int64_t kLongWaitMs = 250;  // worth two records of the log, to hold no money meanwhile
constexpr std::int64_t kSilentPatienceMs = 10'000;
constexpr std::int64_t kShortLimitMs = 20'000;
constexpr std::int64_t kWaitsInQueue = 4;  // times max_wait, behind short limits

ProviderError make_error(ErrorKind kind, std::string message) {
  ProviderError error;
  error.kind = kind;
  error.message = std::move(message);
  return error;
}

// What another provider or model may do better.
bool is_providers_fault(ErrorKind kind) {
  return kind == ErrorKind::kServer || kind == ErrorKind::kTimeout || kind == ErrorKind::kConnection ||
         kind == ErrorKind::kInvalidAnswer || kind == ErrorKind::kOverloaded;
}

// The provider is busy with our other calls, and says when to come back.
bool is_short_limit(const ProviderError& error) {
  return error.kind == ErrorKind::kRateLimit && error.retry_after_ms.value_or(0) > 0 &&
         *error.retry_after_ms <= kShortLimitMs;
}

}  // namespace

Call::Call(Gateway::Core& core, CallRequest request, std::shared_ptr<CallClient> client)
    : core_(core),
      providers_(core.providers_of(request.account->info.shell)),
      request_(std::move(request)),
      client_(std::move(client)) {}

void Call::begin() {
  begin_us_ = core_.clock.monotonic_us();
  // An agent may cut a text in the middle of a character; providers refuse that.
  if (auto mended = mended_json(request_.body)) request_.body = std::move(*mended);
  auto plan = make_plan(providers_->config, request_.endpoint, request_.account->info, core_.conversations,
                        request_.body);
  if (!plan.ok()) return Gateway::refuse(request_.endpoint, plan.error(), *client_);
  plan_ = std::move(plan).value();
  if (plan_.local_count) {
    return client_->answer(200, {{"content-type", "application/json"}},
                           render_token_count(plan_.input_likely));
  }
  if (core_.cassette && replayed()) return;
  for (const PlannedTarget& planned : plan_.targets) {
    skip_.emplace_back(providers_->pool(*planned.provider).size(), false);
  }
  reserve();
}

void Call::go() {
  if (std::exchange(released_, false)) core_.ledger.abandon(request_.account, 0);
  reserved_ = true;
  if (over_id_ == 0) {
    over_id_ = core_.ledger.on_over(request_.account, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->lease_over();
    });
    if (over_id_ == 0) over_ = true;
  }
  next();
}

void Call::next() {
  if (concluded_) return;
  if (broken_off())
    return fail(Gateway::error_of(Error(Code::LeaseStale, "the work that this call was for is over")));
  std::int64_t silent_ms = 0;
  std::int64_t soonest_ms = 0;
  std::string why;
  for (std::size_t i = 0; i < plan_.targets.size(); ++i) {
    KeyPool& pool = providers_->pool(*plan_.targets[i].provider);
    std::vector<bool> skip = skip_[i];
    if (const std::int64_t ms = skip_silent(i, skip); ms > 0) {
      silent_ms = sooner(silent_ms, ms);
      if (!last_error_)
        last_error_ =
            make_error(ErrorKind::kConnection, plan_.targets[i].provider->name + " has stopped answering");
    }
    if (std::find(skip.begin(), skip.end(), false) == skip.end()) continue;
    if (!reserved_) return reserve();  // it has waited, or an attempt has used up what was set aside
    const PlannedTarget& to = plan_.targets[i];
    // Anthropic's rate limits leave out what is read from the cache.
    const std::int64_t tokens =
        to.dialect == Dialect::kAnthropicMessages ? likely_uncached_tokens(plan_, to) : plan_.input_likely;
    const KeyPool::Choice choice =
        pool.take(now_ms(), to.model, tokens, skip, request_.account->info.name_space, to.warm_key);
    if (choice.key) return send(i, *choice.key);
    if (!last_error_) last_error_ = choice.because;
    if (!why.empty()) why += "; ";
    why += choice.why;
    soonest_ms = sooner(soonest_ms, choice.wait_ms);
  }
  if (silent_ms > 0 && waited_ms_ + silent_ms <= kSilentPatienceMs) {
    release();
    return wait(sooner(soonest_ms, silent_ms));
  }
  const std::int64_t longest_ms = providers_->config.max_wait.count();
  // A limit that lets no call through is an outage, which the run has to show.
  const auto serves_others = [&](const PlannedTarget& to) {
    return providers_->pool(*to.provider).has_served(to.model, now_ms() - longest_ms);
  };
  const bool is_queued = last_error_ && is_short_limit(*last_error_) && soonest_ms <= longest_ms &&
                         std::ranges::any_of(plan_.targets, serves_others);
  if (soonest_ms > 0 && waited_ms_ + soonest_ms <= longest_ms * (is_queued ? kWaitsInQueue : 1))
    return wait(soonest_ms);
  ProviderError error = last_error_ ? *last_error_ : make_error(ErrorKind::kRateLimit, why);
  if (soonest_ms > 0) error.retry_after_ms = soonest_ms;
  fail(std::move(error));
}

void Call::wait(std::int64_t ms) {
  if (is_refresh_) return conclude("skipped");  // it would come too late
  if (ms >= kLongWaitMs) release();
  waited_ms_ += ms;
  const std::int64_t jitter =
      static_cast<std::int64_t>(core_.random.below(static_cast<std::uint64_t>(ms / 5 + 1)));
  auto self = shared_from_this();
  if (!core_.http->post_after(std::chrono::milliseconds(ms + jitter), [self] { self->next(); }))
    fail_at_stop();
}

void Call::send(std::size_t target_index, std::size_t key) {
  attempt_ = {target_index, key, core_.clock.monotonic_us()};
  if (!is_refresh_ && plan_.outline) core_.warm_prompts.in_use(*request_.account, agent_name());
  if (++attempts_ == 1) recall_refused_images();
  const PlannedTarget& to = target();
  KeyPool& pool = providers_->pool(*to.provider);
  Result<Rendered> body = body_for(plan_, to, request_.body);
  if (!body.ok()) {
    // This target cannot express the request; another may.
    pool.forgotten(key);
    pool.release(key, request_.account->info.name_space);
    skip_[target_index].assign(skip_[target_index].size(), true);
    last_error_ = Gateway::error_of(body.error());
    return next();
  }
  status_ = 0;
  headers_.clear();
  buffer_.clear();
  is_stream_ = too_large_ = false;
  received_ = 0;
  early_error_.reset();
  if (recording_) recording_.emplace();
  meter_.reset();
  mender_.reset();
  reader_.reset();
  gatherer_.reset();
  writer_.reset();
  launch(attempt_, std::move(body).value(), false);
}

void Call::retry(const ProviderError& error) {
  if (!probed_address_.empty() || is_refresh_) return fail(error);
  last_error_ = error;
  if (learn_refused_images(error) || learn_refusal(error)) return next();
  const ProviderKey& used = providers_->pool(*target().provider).key(attempt_.key);
  // AWS answers an expired key with 403.
  if ((error.kind == ErrorKind::kAuthentication || error.kind == ErrorKind::kPermission) && used.credentials)
    used.credentials->refused();
  if (is_short_limit(error)) ++queued_;
  if (attempts_ - refusals_ - queued_ >= providers_->config.max_attempts || broken_off()) return fail(error);
  std::vector<bool>& keys = skip_[attempt_.target];
  const auto give_up_target = [&] { keys.assign(keys.size(), true); };
  bool others = false;
  for (std::size_t i = 0; i < skip_.size(); ++i) {
    if (i != attempt_.target)
      others = others || std::find(skip_[i].begin(), skip_[i].end(), false) != skip_[i].end();
  }
  // What cannot be read costs as much as what can: once is enough, and so is twice without an answer. A model
  // that thought longer than it may would do so again.
  const bool gave_up = error.kind == ErrorKind::kTimeout && error.status == 0;
  if (((error.kind == ErrorKind::kInvalidAnswer || gave_up) && !others) || burns_ > 1) return fail(error);
  switch (error.remedy()) {
    case Remedy::kOtherKey:
      keys[attempt_.key] = true;
      break;
    case Remedy::kOtherModel:
      if (!others) return fail(error);
      give_up_target();
      break;
    case Remedy::kWait:
      if (is_providers_fault(error.kind) && others) give_up_target();
      break;
    default:
      return fail(error);
  }
  core_.metrics.retried(target().provider->name, error_kind_name(error.kind));
  // A key that has to wait rests in its pool; a provider that fails gets a moment.
  if (is_providers_fault(error.kind) && !others) {
    if (error.retry_after_ms > providers_->config.max_wait.count()) return fail(error);
    return wait(error.retry_after_ms
                    ? std::max<std::int64_t>(*error.retry_after_ms, 1)
                    : std::min(kFirstBackoffMs << std::min(attempts_ - 1, 10U), kMaxBackoffMs));
  }
  next();
}

UsageKey Call::usage_key() {
  return {target().provider->name, target().model,
          providers_->pool(*target().provider).key(attempt_.key).label, false, request_.role};
}

void Call::settle(UsageSum sum) {
  if (!reserved_ && !released_) return;
  const std::int64_t held_microusd = reserved_ ? plan_.upper_microusd : 0;
  reserved_ = released_ = false;
  const bool sent = attempts_ > 0;
  const bool provider_ended_it = summary() != nullptr && summary()->failed;
  if (sent && !provider_ended_it) note_reachability(attempt_, sum);
  UsageKey key = sent ? usage_key() : UsageKey{"", plan_.model, "", false, request_.role};
  if (sum.microusd > plan_.upper_microusd) sum.microusd = plan_.upper_microusd;
  core_.metrics.usage(key, sum.with_excess());
  settled_.add(sum.with_excess());
  core_.ledger.settle(request_.account, held_microusd, std::move(key), sum);
}

// The attempt got no answer although its request may have been carried out: it cost what it may have cost.
void Call::burn() {
  if (status_ >= 400) return;  // it was refused, and only the reason is lost
  ++burns_;
  settle(most_of(target(), std::nullopt));
}

void Call::conclude(std::string_view outcome) {
  if (concluded_) return;
  concluded_ = true;
  if (outcome == "ok") note_outage(nullptr);
  if (!probed_address_.empty() && core_.http->on_thread())
    core_.reachability.probed(probed_address_, status_ != 0 && burns_ == 0, steady_ms());
  if (reserved_ || released_) {
    UsageSum nothing;
    nothing.calls = nothing.failed = burns_ > 0 ? 0 : 1;  // counted with what it cost
    settle(nothing);
  }
  if (over_id_ != 0) core_.ledger.forget(request_.account, over_id_);
  const bool known = attempts_ > 0;
  const std::string_view provider = known ? std::string_view(target().provider->name) : "none";
  const std::string_view model = known ? std::string_view(target().model) : "none";
  const std::int64_t took_us = core_.clock.monotonic_us() - begin_us_;
  core_.metrics.call(provider, model, outcome, took_us);
  if (request_.on_end)
    request_.on_end({request_.account->info, plan_.model, provider, model, outcome, took_us, settled_});
}

void Call::note_outage(const ProviderError* error) {
  if (plan_.endpoint == Endpoint::kCountTokens || !request_.account->info.fence.valid()) return;
  if (!probed_address_.empty() || is_refresh_) return;
  Outage outage = error == nullptr ? Outage() : outage_of(*error, now_ms());
  if (outage) {
    if (core_.redactor != nullptr) outage.message = core_.redactor->redact(outage.message);
    outage.model = plan_.targets.empty() ? plan_.model : target().model;
    outage.costly = settled_.microusd > 0;
  }
  request_.account->outages.note(plan_.model, std::move(outage), core_.clock.monotonic_us());
}

void Call::fail(ProviderError error) {
  if (concluded_) return;
  const bool gone = cancelled_.load();
  if (!gone) note_outage(&error);
  conclude(gone ? "cancelled" : error_kind_name(error.kind));
  if (core_.redactor != nullptr) error.message = core_.redactor->redact(error.message);
  if (attempts_ > 0) {
    EZ_LOG(kInfo, "models", "call failed", {"provider", target().provider->name}, {"model", target().model},
           {"kind", error_kind_name(error.kind)}, {"status", error.status}, {"attempts", attempts_},
           {"run", to_text(request_.account->info.run)}, {"task", request_.account->info.task},
           {"error", error.message});
  }
  if (gone) return;
  if (begun_) {  // with signs of life
    write_error(error);
    return finish_stream(error_kind_name(error.kind));
  }
  RenderedError rendered = render_error(plan_.client, error);
  client_->answer(rendered.status, std::move(rendered.headers), std::move(rendered.body));
}

void Call::cancel() {
  if (cancelled_.exchange(true)) return;
  auto self = shared_from_this();
  (void)core_.http->post([self] { self->stop_upstream(); });
}

void Call::lease_over() {
  if (over_.exchange(true)) return;
  auto self = shared_from_this();
  (void)core_.http->post([self] { self->stop_upstream(); });
}

void Call::drained() {
  auto self = shared_from_this();
  (void)core_.http->post([self] {
    if (self->pending_.empty()) return;
    if (!self->cancelled_ && !self->client_->send(self->pending_)) return;
    self->pending_.clear();
    if (self->finishing_) return self->finish_stream(self->finish_outcome_);
    if (self->http_ != 0) self->core_.http->resume(self->http_);
  });
}

}  // namespace ez::models
