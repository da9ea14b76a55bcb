// KeyPool: the keys of one provider, what is known of their limits, and which one the next call takes.
//
// Limits of calls and tokens belong to a key and a model: they are learnt from the headers of answers (what
// is left, and when it has refilled), and a key that was told to wait for a model (429, 529) rests for that
// model only, and no longer than it was told. A key that is not accepted or has no money left rests for all,
// unless the provider names the model as the reason. After a 429 the waiting calls go one by one. Among keys
// that may go, the one whose cache has the conversation does, or else the one with the fewest calls under
// way.
//
// The provider has a breaker over all its keys: failures that no other key mends (5xx, no connection, no
// answer) open it. Each key has one of its own too.
//
// A tenant may use all places while nobody else wants one. Once they run out, those that come free are kept
// for waiting tenants who hold fewer.
//
// Threads. Everything is thread-safe. Times: `now_ms` is wall time, as in the headers.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/breaker.h"
#include "models/config/config.h"
#include "models/dialect/provider_error.h"

namespace ez::models {

class KeyPool {
 public:
  static constexpr std::int64_t kRefusedRestMs = 300'000;  // a key that is not accepted, or has no money
  // While all keys are refused, they are tried so often: somebody may have added credit.
  static constexpr std::int64_t kRefusedRetryMs = 10'000;
  static constexpr std::int64_t kFirstRestMs = 1'000;  // a 429 that does not say how long; then doubled
  static constexpr std::int64_t kMaxRestMs = 60'000;
  static constexpr std::size_t kMaxModels = 64;  // of one key that are remembered: those used last

  explicit KeyPool(const Provider& provider);

  struct Choice {
    std::optional<std::size_t> key;        // take it; say release() when the call is over
    std::int64_t wait_ms = 0;              // without a key: when one may be free; 0: none will be
    std::string why;                       // without a key, for errors: "2 keys have to wait", never a secret
    std::optional<ProviderError> because;  // what the provider said to the key that is free first
  };
  // For a call of that model with about so many tokens of input. `skip` has a place for each key: those not
  // to take.
  [[nodiscard]] Choice take(std::int64_t now_ms, std::string_view model, std::int64_t tokens,
                            const std::vector<bool>& skip, const std::string& tenant = {},
                            std::optional<std::size_t> warm_key = std::nullopt);
  void release(std::size_t key, const std::string& tenant = {});

  void succeeded(std::size_t key, std::string_view model, const RateLimits& limits, std::int64_t now_ms);
  void failed(std::size_t key, std::string_view model, const ProviderError& error, std::int64_t now_ms);
  // The call ended without an answer that says anything about the provider (its client left).
  void forgotten(std::size_t key);

  [[nodiscard]] std::size_t size() const { return keys_.size(); }
  [[nodiscard]] const ProviderKey& key(std::size_t index) const { return config_.keys[index]; }

  // Why and until when calls have to wait; nothing of both when they need not.
  struct Rest {
    std::int64_t until_ms = 0;
    std::string why;  // the provider's words
  };
  struct ModelFigures {
    std::string model;
    Rest rest;
    RateLimits limits;
  };
  struct Figures {
    std::string label;
    std::uint32_t calls = 0;  // under way
    bool resting = false;     // for all models
    bool open = false;        // its breaker
    Rest rest;
    std::vector<ModelFigures> models;  // that were called
  };
  [[nodiscard]] std::vector<Figures> figures(std::int64_t now_ms) const;
  [[nodiscard]] bool provider_open(std::int64_t now_ms) const;
  // Whether a call is under way, or the model has answered one since then.
  [[nodiscard]] bool has_served(std::string_view model, std::int64_t since_ms) const;

 private:
  struct Resting {
    std::int64_t until_ms = 0;
    std::optional<ProviderError> because;
  };
  struct Model {
    Resting rest;
    std::int64_t rest_ms = 0;  // of the last 429 without a time
    std::int64_t used_ms = 0;
    std::optional<std::int64_t> served_ms;
    std::int64_t gap_ms = 0;   // between calls, since a 429; each success shortens it
    std::int64_t next_ms = 0;  // the end of the last gap
    RateLimits limits;
    std::int64_t told_ms = 0;  // when those were learnt
    std::int64_t calls_since = 0;
    std::int64_t tokens_since = 0;
    bool told_to_retry = false;  // since then: the provider's time replaces our forecast

    void learn(const RateLimits& told, std::int64_t now_ms);
  };
  struct Key {
    std::uint32_t calls = 0;
    Resting rest;
    Breaker breaker;
    std::int64_t retry_ms = 0;    // of a refused key: when it may be tried in spite of its rest
    std::string of_file;          // the secret as last seen, when it comes from a file
    std::int64_t rotated_ms = 0;  // when that changed
    std::map<std::string, Model, std::less<>> models;
  };
  [[nodiscard]] static std::int64_t free_at_ms(const Key& key, const Model* model, std::int64_t now_ms,
                                               std::int64_t tokens);
  [[nodiscard]] static Model& model_of(Key& key, std::string_view model, std::int64_t now_ms);
  // A key whose file has changed is a new key: it does not rest for what the old one did.
  void notice_rotation(std::size_t index, std::int64_t now_ms);
  void retry_refused_keys(std::int64_t now_ms);
  [[nodiscard]] std::size_t places_owed(const std::string& tenant, std::int64_t now_ms);

  const Provider& config_;
  mutable std::mutex mutex_;
  std::vector<Key> keys_;
  Breaker provider_;
  std::optional<ProviderError> last_failure_;    // that counted for the breaker
  std::map<std::string, std::uint32_t> held_;    // by tenant: calls under way
  std::map<std::string, std::int64_t> refused_;  // and when it last found no place
};

}  // namespace ez::models
