#include "secrets/gateway_keys.h"

#include <algorithm>
#include <charconv>

#include "base/base64.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/sha256.h"
#include "security/crypto/primitives.h"
#include "security/token_file.h"

namespace ez::secrets {
namespace {

constexpr const char* kGatewayKeyRecords = "gateway-key/";
constexpr std::uint64_t kFirstKeyFence = 1ULL << 62;
constexpr std::size_t kKeyIdDigits = 12;
constexpr std::size_t kKeyRandomBytes = 32;

Fence fence_of_id(std::string_view id) {
  std::uint64_t number = 0;
  std::from_chars(id.data(), id.data() + id.size(), number, 16);
  return Fence{kFirstKeyFence + number};
}

Error unknown_gateway_key() {
  return Error(Code::Unauthenticated, "the key of the model gateway has expired, was revoked, or is none",
               "`ez secrets generate` makes a new one.");
}

std::string encode_key(const GatewayKey& key) {
  return to_json(Value::Map{{"id", key.id},
                            {"hash", key.hash},
                            {"namespace", key.name_space},
                            {"provider", key.provider},
                            {"models", Value::List(key.models.begin(), key.models.end())},
                            {"created_by", key.created_by},
                            {"sources", Value::List(key.sources.begin(), key.sources.end())},
                            {"expires_ms", key.expires_ms},
                            {"budget_microusd", key.budget_microusd},
                            {"drawn_microusd", key.drawn_microusd}});
}

Result<GatewayKey> decode_key(const std::string& text) {
  EZ_ASSIGN(const Value json, parse_json(text));
  GatewayKey key;
  key.id = json.string_or("id", "");
  key.hash = json.string_or("hash", "");
  key.name_space = json.string_or("namespace", "");
  key.provider = json.string_or("provider", "");
  key.models = Fields(json).lines("models", text.size(), text.size());
  key.created_by = json.string_or("created_by", "");
  key.sources = Fields(json).lines("sources", text.size(), text.size());
  key.expires_ms = json.int_or("expires_ms", 0);
  key.budget_microusd = json.int_or("budget_microusd", 0);
  key.drawn_microusd = json.int_or("drawn_microusd", 0);
  return key;
}

class GatewayKeyAuthenticator final : public security::Authenticator {
 public:
  GatewayKeyAuthenticator(const GatewayKeys& keys, std::shared_ptr<const Authenticator> others)
      : keys_(keys), others_(std::move(others)) {}
  Result<std::shared_ptr<const security::Principal>> authenticate(std::string_view token) const override {
    return token.starts_with(GatewayKeys::kPrefix) ? keys_.authenticate(token) : others_->authenticate(token);
  }

 private:
  const GatewayKeys& keys_;
  const std::shared_ptr<const Authenticator> others_;
};

}  // namespace

Fence GatewayKey::fence() const { return fence_of_id(id); }

std::string GatewayKey::generate() {
  const std::string random = security::random_bytes(kKeyRandomBytes);
  id = sha256_hex(random).substr(0, kKeyIdDigits);
  std::string token = std::string(GatewayKeys::kPrefix) + id + "_" + to_base64url(random);
  hash = sha256_hex(token);
  return token;
}

bool is_gateway_key(Fence fence) { return fence.value >= kFirstKeyFence; }

Status GatewayKeys::load() {
  const std::lock_guard writing(write_mutex_);
  if (loaded_) return {};
  EZ_ASSIGN(const auto paths, records_.paths(kGatewayKeyRecords));
  for (const std::string& path : paths) {
    EZ_ASSIGN(const std::string text, records_.read(path));
    EZ_ASSIGN(const GatewayKey key, decode_key(text));
    const std::lock_guard lock(mutex_);
    keys_[key.fence()] = key;
  }
  loaded_ = true;
  return {};
}

Status GatewayKeys::save(const GatewayKey& key) {
  EZ_TRY(records_.put(kGatewayKeyRecords + key.id, encode_key(key)));
  const std::lock_guard lock(mutex_);
  keys_[key.fence()] = key;
  return {};
}

Status GatewayKeys::add(const GatewayKey& key) {
  EZ_TRY(load());
  const std::lock_guard writing(write_mutex_);
  if (keys_.size() >= kMaxGatewayKeys) {
    return Error(Code::RequestInvalid, "there are " + std::to_string(kMaxGatewayKeys) + " keys already",
                 "Revoke some: `ez secrets keys` lists them.");
  }
  return save(key);
}

Result<std::vector<GatewayKey>> GatewayKeys::all() {
  EZ_TRY(load());
  return loaded();
}

std::vector<GatewayKey> GatewayKeys::loaded() const {
  const std::lock_guard lock(mutex_);
  std::vector<GatewayKey> found;
  for (const auto& [fence, key] : keys_) found.push_back(key);
  return found;
}

Status GatewayKeys::remove(const GatewayKey& key) {
  const std::lock_guard writing(write_mutex_);
  Status removed = records_.remove(kGatewayKeyRecords + key.id);
  const std::lock_guard lock(mutex_);
  if (removed.ok()) keys_.erase(key.fence());
  if (const auto left = keys_.find(key.fence()); left != keys_.end()) left->second.expires_ms = 0;
  return removed;
}

Result<GatewayKey> GatewayKeys::find(Fence fence) const {
  const std::lock_guard lock(mutex_);
  const auto found = keys_.find(fence);
  if (found == keys_.end() || clock_.now_ms() >= found->second.expires_ms) return unknown_gateway_key();
  return found->second;
}

Result<std::shared_ptr<const security::Principal>> GatewayKeys::authenticate(std::string_view token) const {
  if (!token.starts_with(kPrefix)) return unknown_gateway_key();
  EZ_ASSIGN(const GatewayKey key, find(fence_of_id(token.substr(kPrefix.size(), kKeyIdDigits))));
  if (!security::same_secret(key.hash, sha256_hex(token))) return unknown_gateway_key();
  auto principal = std::make_shared<security::Principal>();
  principal->id = "gateway-key:" + key.id;
  principal->kind = security::PrincipalKind::kService;
  principal->roles = {{security::Role::kTask, "*"}};  // vendors' clients name no namespace; the key does
  principal->lease = key.fence();
  principal->credential = key.id;
  return std::shared_ptr<const security::Principal>(std::move(principal));
}

Result<std::int64_t> GatewayKeys::draw(Fence fence, std::int64_t need, std::int64_t want) {
  const std::lock_guard writing(write_mutex_);
  EZ_ASSIGN(GatewayKey key, find(fence));
  const std::int64_t left = key.budget_microusd - key.drawn_microusd;
  if (need > left) {
    return Error(Code::BudgetExceeded, "the call may cost more than is left to the key " + key.id,
                 "`ez secrets generate` makes a new one.");
  }
  const std::int64_t drawn = std::clamp(want, need, left);
  key.drawn_microusd += drawn;
  EZ_TRY(save(key));
  return drawn;
}

Status GatewayKeys::give_back(Fence fence, std::int64_t microusd) {
  const std::lock_guard writing(write_mutex_);
  EZ_ASSIGN(GatewayKey key, find(fence));
  key.drawn_microusd -= microusd;
  return save(key);
}

std::shared_ptr<const security::Authenticator> with_gateway_keys(
    const GatewayKeys& keys, std::shared_ptr<const security::Authenticator> others) {
  return std::make_shared<GatewayKeyAuthenticator>(keys, std::move(others));
}

}  // namespace ez::secrets
