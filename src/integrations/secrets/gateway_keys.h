// GatewayKeys: keys of the model gateway for people and programs outside of runs. Each is for one provider,
// expires, and has a budget. Only its hash is kept.
//
// To the gateway such a key is a lease, with a fence above all that the log gives. Money is drawn durably
// before a call leaves, so a crash counts it as spent rather than spending it twice.
//
// Thread-safe. authenticate() and find() never wait for the disk; the others do.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "base/ids.h"
#include "secrets/sealed_records.h"
#include "security/authenticator.h"

namespace ez::secrets {

inline constexpr std::size_t kMaxGatewayKeys = 1'000;

struct GatewayKey {
  std::string id;
  std::string hash;
  std::string name_space;
  std::string provider;
  std::vector<std::string> models;  // patterns; empty: all
  std::string created_by;
  std::vector<std::string> sources;  // identity/sources.h
  std::int64_t expires_ms = 0;
  std::int64_t budget_microusd = 0;
  std::int64_t drawn_microusd = 0;  // spent, or with the gateway for calls to come

  [[nodiscard]] Fence fence() const;
  // Gives it an id and a hash; the result is what its holder shows.
  [[nodiscard]] std::string generate();
};

[[nodiscard]] bool is_gateway_key(Fence fence);

class GatewayKeys {
 public:
  static constexpr std::string_view kPrefix = "ezg_";

  // Both outlive it.
  GatewayKeys(SealedRecords& records, Clock& clock) : records_(records), clock_(clock) {}

  // Until it has succeeded once, no key is accepted.
  [[nodiscard]] Status load();
  [[nodiscard]] Status add(const GatewayKey& key);
  // Expired ones too, until they are removed.
  [[nodiscard]] Result<std::vector<GatewayKey>> all();
  // The same without waiting: none before load() has succeeded.
  [[nodiscard]] std::vector<GatewayKey> loaded() const;
  // When it fails, the key counts as expired until the server stops.
  [[nodiscard]] Status remove(const GatewayKey& key);

  // UNAUTHENTICATED.
  [[nodiscard]] Result<std::shared_ptr<const security::Principal>> authenticate(std::string_view token) const;
  [[nodiscard]] Result<GatewayKey> find(Fence fence) const;
  // At least `need`, at most `want`. BUDGET_EXCEEDED.
  [[nodiscard]] Result<std::int64_t> draw(Fence fence, std::int64_t need, std::int64_t want);
  [[nodiscard]] Status give_back(Fence fence, std::int64_t microusd);

 private:
  [[nodiscard]] Status save(const GatewayKey& key);  // with write_mutex_

  SealedRecords& records_;
  Clock& clock_;
  std::mutex write_mutex_;
  bool loaded_ = false;       // guarded by write_mutex_
  mutable std::mutex mutex_;  // keys_ is changed with both locks, read with either
  std::map<Fence, GatewayKey> keys_;
};

// Gateway keys are principals of their own; everything else is asked of `others`. The keys outlive it.
[[nodiscard]] std::shared_ptr<const security::Authenticator> with_gateway_keys(
    const GatewayKeys& keys, std::shared_ptr<const security::Authenticator> others);

}  // namespace ez::secrets
