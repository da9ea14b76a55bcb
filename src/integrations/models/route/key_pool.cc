#include "models/route/key_pool.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/ascii.h"

namespace ez::models {
namespace {

constexpr std::int64_t kLeastGapMs = 100;
constexpr std::int64_t kMostGapMs = 2'000;

// When `amount` fits beside what was `spent` since the limit was told. It refills evenly, and is full at its
// reset.
std::int64_t fits_at_ms(const RateLimit& limit, std::int64_t told_ms, std::int64_t spent,
                        std::int64_t amount) {
  if (!limit.remaining || !limit.reset_at_ms || *limit.remaining >= spent + amount) return 0;
  if (limit.limit && *limit.limit < amount) return 0;  // it never fits: the provider has to say so
  if (!limit.limit || *limit.limit <= spent + amount) return *limit.reset_at_ms;
  const double part = static_cast<double>(spent + amount - *limit.remaining) /
                      static_cast<double>(*limit.limit - *limit.remaining);
  return told_ms + std::llround(part * static_cast<double>(*limit.reset_at_ms - told_ms));
}

// The latest of the times that the limits name at which nothing is left until then.
std::int64_t exhausted_until_ms(const RateLimits& limits, std::int64_t now_ms) {
  std::int64_t until = 0;
  for (const RateLimit* limit :
       {&limits.requests, &limits.tokens, &limits.input_tokens, &limits.output_tokens}) {
    if (limit->remaining == 0 && limit->limit != 0 && limit->reset_at_ms > now_ms)
      until = std::max(until, *limit->reset_at_ms);
  }
  return until;
}

// Whether a message is about that model, and not about one whose name only begins or ends like it.
bool names(std::string_view message, std::string_view model) {
  const auto goes_on = [](char c) { return is_letter_or_digit(c) || c == '-'; };
  if (model.empty()) return false;
  for (std::size_t at = message.find(model); at != std::string_view::npos; at = message.find(model, at + 1)) {
    const std::size_t end = at + model.size();
    const bool begins = at == 0 || !goes_on(message[at - 1]);
    const bool ends = end == message.size() || !goes_on(message[end]);
    const bool version = end + 1 < message.size() && message[end] == '.' && goes_on(message[end + 1]);
    if (begins && ends && !version) return true;
  }
  return false;
}

}  // namespace

void KeyPool::Model::learn(const RateLimits& told, std::int64_t now_ms) {
  for (const auto kind :
       {&RateLimits::requests, &RateLimits::tokens, &RateLimits::input_tokens, &RateLimits::output_tokens}) {
    const RateLimit& fresh = told.*kind;
    RateLimit& known = limits.*kind;
    if (fresh.limit) known.limit = fresh.limit;
    if (fresh.reset_at_ms) known.reset_at_ms = fresh.reset_at_ms;
    if (!fresh.remaining) continue;
    known.remaining = fresh.remaining;
    told_ms = now_ms;
    calls_since = tokens_since = 0;
    told_to_retry = false;
  }
}

KeyPool::KeyPool(const Provider& provider) : config_(provider), keys_(provider.keys.size()) {}

std::int64_t KeyPool::free_at_ms(const Key& key, const Model* model, std::int64_t now_ms,
                                 std::int64_t tokens) {
  std::int64_t at = key.rest.until_ms > now_ms ? key.rest.until_ms : 0;
  if (!key.breaker.allows(now_ms)) at = std::max(at, std::max(key.breaker.opens_at_ms(), now_ms + 1'000));
  if (model == nullptr) return at;
  if (model->rest.until_ms > now_ms) at = std::max(at, model->rest.until_ms);
  if (model->next_ms > now_ms && key.calls > 0) at = std::max(at, model->next_ms);
  if (model->told_to_retry) return at;
  const RateLimits& limits = model->limits;
  return std::max({at, fits_at_ms(limits.requests, model->told_ms, model->calls_since, 1),
                   fits_at_ms(limits.tokens, model->told_ms, model->tokens_since, tokens),
                   fits_at_ms(limits.input_tokens, model->told_ms, model->tokens_since, tokens),
                   fits_at_ms(limits.output_tokens, model->told_ms, 0, 1)});
}

KeyPool::Model& KeyPool::model_of(Key& key, std::string_view model, std::int64_t now_ms) {
  const auto found = key.models.find(model);
  if (found != key.models.end()) {
    found->second.used_ms = now_ms;
    return found->second;
  }
  if (key.models.size() >= kMaxModels) {
    key.models.erase(std::min_element(key.models.begin(), key.models.end(), [](const auto& a, const auto& b) {
      return a.second.used_ms < b.second.used_ms;
    }));
  }
  Model& made = key.models[std::string(model)];
  made.used_ms = now_ms;
  return made;
}

std::size_t KeyPool::places_owed(const std::string& tenant, std::int64_t now_ms) {
  constexpr std::int64_t kStillWaitsMs = 500;  // who waits asks every 100 ms
  std::erase_if(refused_, [&](const auto& entry) { return now_ms - entry.second > kStillWaitsMs; });
  const auto held_by = [this](const std::string& name) { return held_.contains(name) ? held_.at(name) : 0; };
  std::size_t owed = 0;
  for (const auto& [other, at_ms] : refused_) owed += held_by(other) < held_by(tenant) ? 1 : 0;
  return owed;
}

void KeyPool::notice_rotation(std::size_t index, std::int64_t now_ms) {
  const Credential& secret = config_.keys[index].secret;
  if (secret.path().empty()) return;
  Key& key = keys_[index];
  const std::string before = std::exchange(key.of_file, secret.value());
  if (before.empty() || before == key.of_file) return;
  key.rest = {};
  key.rotated_ms = now_ms;
}

void KeyPool::retry_refused_keys(std::int64_t now_ms) {
  if (!std::ranges::all_of(keys_, [&](const Key& key) { return key.rest.until_ms > now_ms; })) return;
  for (Key& key : keys_) {
    if (key.retry_ms <= now_ms) key.rest = {};
  }
}

KeyPool::Choice KeyPool::take(std::int64_t now_ms, std::string_view model, std::int64_t tokens,
                              const std::vector<bool>& skip, const std::string& tenant,
                              std::optional<std::size_t> warm_key) {
  std::lock_guard lock(mutex_);
  Choice choice;
  if (!provider_.allows(now_ms)) {
    choice.wait_ms = std::max<std::int64_t>(1'000, provider_.opens_at_ms() - now_ms);
    choice.why = config_.name + " keeps failing and is given a pause";
    choice.because = last_failure_;
    return choice;
  }
  retry_refused_keys(now_ms);
  std::size_t waiting = 0, full = 0, places = 0;
  std::int64_t soonest = INT64_MAX;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    if (skip[i]) continue;
    notice_rotation(i, now_ms);
    const Key& key = keys_[i];
    const auto found = key.models.find(model);
    const Model* known = found == key.models.end() ? nullptr : &found->second;
    if (const std::int64_t at = free_at_ms(key, known, now_ms, tokens); at > now_ms) {
      if (at < soonest) {
        const bool whole = key.rest.until_ms > now_ms;
        choice.because = whole ? key.rest.because : known != nullptr ? known->rest.because : std::nullopt;
      }
      soonest = std::min(soonest, at);
      ++waiting;
      continue;
    }
    if (key.calls >= config_.max_calls) {
      ++full;
      continue;
    }
    places += config_.max_calls - key.calls;
    if (!choice.key || i == warm_key || (choice.key != warm_key && key.calls < keys_[*choice.key].calls))
      choice.key = i;
  }
  if (choice.key && places <= places_owed(tenant, now_ms)) {
    choice.key.reset();
    ++full;
  }
  if (choice.key) {
    ++held_[tenant];
    refused_.erase(tenant);
    Key& key = keys_[*choice.key];
    ++key.calls;
    key.breaker.began(now_ms);
    provider_.began(now_ms);
    Model& used = model_of(key, model, now_ms);
    used.next_ms = now_ms + used.gap_ms;
    ++used.calls_since;
    used.tokens_since += tokens;
    return choice;
  }
  if (full > 0) refused_[tenant] = now_ms;
  if (soonest != INT64_MAX) choice.wait_ms = soonest - now_ms;
  if (full > 0) choice.wait_ms = choice.wait_ms == 0 ? 100 : std::min<std::int64_t>(choice.wait_ms, 100);
  choice.why = "of the keys of " + config_.name + " " + std::to_string(waiting) + " have to wait and " +
               std::to_string(full) + " have as many calls as they may";
  return choice;
}

void KeyPool::release(std::size_t key, const std::string& tenant) {
  std::lock_guard lock(mutex_);
  --keys_[key].calls;
  if (--held_[tenant] == 0) held_.erase(tenant);
}

void KeyPool::succeeded(std::size_t index, std::string_view model, const RateLimits& limits,
                        std::int64_t now_ms) {
  std::lock_guard lock(mutex_);
  Key& key = keys_[index];
  Model& used = model_of(key, model, now_ms);
  used.rest_ms = 0;
  used.served_ms = now_ms;
  used.gap_ms = used.gap_ms * 7 / 8;
  key.breaker.succeeded();
  provider_.succeeded();
  used.learn(limits, now_ms);
}

void KeyPool::failed(std::size_t index, std::string_view model, const ProviderError& error,
                     std::int64_t now_ms) {
  std::lock_guard lock(mutex_);
  Key& key = keys_[index];
  Model& used = model_of(key, model, now_ms);
  used.learn(error.limits, now_ms);
  const auto rest = [&](Resting& who, std::int64_t until_ms) {
    if (until_ms <= who.until_ms) return;
    who.until_ms = until_ms;
    who.because = error;
  };
  switch (error.kind) {
    case ErrorKind::kRateLimit:
    case ErrorKind::kOverloaded: {
      std::int64_t until = error.retry_after_ms ? now_ms + *error.retry_after_ms : 0;
      used.told_to_retry = until != 0;
      if (until == 0 && error.kind == ErrorKind::kRateLimit) until = exhausted_until_ms(used.limits, now_ms);
      if (until == 0) {
        used.rest_ms = used.rest_ms == 0 ? kFirstRestMs : std::min(used.rest_ms * 2, kMaxRestMs);
        until = now_ms + used.rest_ms;
      }
      rest(used.rest, until);
      if (error.kind == ErrorKind::kRateLimit)
        used.gap_ms = std::clamp(used.gap_ms * 3 / 2, kLeastGapMs, kMostGapMs);
      // A model that has no room says nothing about the others of its provider, nor does a key that has to
      // wait.
      key.breaker.forgotten();
      provider_.succeeded();
      return;
    }
    case ErrorKind::kPermission:  // perhaps only for this model
      key.breaker.forgotten();
      provider_.succeeded();
      return;
    case ErrorKind::kAuthentication:
    case ErrorKind::kQuota: {
      // "… free requests of this day, model: gemini-3.5-flash": the others may have some left.
      const bool of_model = error.kind == ErrorKind::kQuota && names(error.message, model);
      // A cloud's token is replaced, and just after a rotation the refusal may be of the old key.
      const bool replaced = config_.keys[index].credentials != nullptr ||
                            (key.rotated_ms != 0 && now_ms < key.rotated_ms + kMaxRestMs);
      const bool brief = replaced && error.kind == ErrorKind::kAuthentication;
      rest(of_model ? used.rest : key.rest,
           now_ms + std::max(error.retry_after_ms.value_or(0), brief ? kFirstRestMs : kRefusedRestMs));
      key.retry_ms = now_ms + std::max(error.retry_after_ms.value_or(0), kRefusedRetryMs);
      key.breaker.forgotten();
      provider_.succeeded();
      return;
    }
    case ErrorKind::kServer:
    case ErrorKind::kTimeout:
    case ErrorKind::kConnection:
    case ErrorKind::kInvalidAnswer:
      key.breaker.failed(now_ms);
      provider_.failed(now_ms);
      last_failure_ = error;
      return;
    default:  // the request was at fault: the provider works
      key.breaker.succeeded();
      provider_.succeeded();
      return;
  }
}

void KeyPool::forgotten(std::size_t key) {
  std::lock_guard lock(mutex_);
  keys_[key].breaker.forgotten();
  provider_.forgotten();
}

std::vector<KeyPool::Figures> KeyPool::figures(std::int64_t now_ms) const {
  std::lock_guard lock(mutex_);
  const auto told = [&](const Resting& rest) {
    return rest.until_ms > now_ms ? Rest{rest.until_ms, rest.because ? rest.because->message : ""} : Rest{};
  };
  std::vector<Figures> out;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    const Key& key = keys_[i];
    Figures figures;
    figures.label = config_.keys[i].label;
    figures.calls = key.calls;
    figures.resting = key.rest.until_ms > now_ms;
    figures.open = key.breaker.is_open(now_ms);
    figures.rest = told(key.rest);
    for (const auto& [name, model] : key.models)
      figures.models.push_back({name, told(model.rest), model.limits});
    out.push_back(std::move(figures));
  }
  return out;
}

bool KeyPool::has_served(std::string_view model, std::int64_t since_ms) const {
  std::lock_guard lock(mutex_);
  return std::ranges::any_of(keys_, [&](const Key& key) {
    const auto found = key.models.find(model);
    return key.calls > 0 || (found != key.models.end() && found->second.served_ms >= since_ms);
  });
}

bool KeyPool::provider_open(std::int64_t now_ms) const {
  std::lock_guard lock(mutex_);
  return provider_.is_open(now_ms);
}

}  // namespace ez::models
