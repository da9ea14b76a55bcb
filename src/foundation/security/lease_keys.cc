#include "security/lease_keys.h"

#include <openssl/evp.h>

#include <array>
#include <bit>
#include <charconv>
#include <cstring>

#include "base/base64.h"
#include "base/check.h"
#include "security/crypto/primitives.h"
#include "security/token_file.h"

namespace ez::security {

namespace {

constexpr std::size_t kTagCharacters = 22;

// The cipher of one thread, for one key at a time: a server has one.
class BlockCipher {
 public:
  using Block = std::array<unsigned char, 16>;

  Block encrypt(const std::string& key, const Block& block) {
    if (key != key_) {
      key_ = key;
      const auto* bytes = reinterpret_cast<const unsigned char*>(key.data());
      EZ_CHECK(EVP_EncryptInit_ex(context_.get(), EVP_aes_256_ecb(), nullptr, bytes, nullptr) == 1,
               "AES is not available");
    }
    Block out{};
    int size = 0;
    EZ_CHECK(EVP_EncryptUpdate(context_.get(), out.data(), &size, block.data(), 16) == 1 && size == 16,
             "AES failed");
    return out;
  }

 private:
  std::string key_;
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context_{EVP_CIPHER_CTX_new(),
                                                                            EVP_CIPHER_CTX_free};
};

}  // namespace

LeaseKeys::LeaseKeys(std::string secret)
    : secret_(std::move(secret)), cipher_key_(hmac_sha256(secret_, "ez lease key 2")) {
  EZ_CHECK(secret_.size() >= 32, "a secret that can be guessed");
}

std::string LeaseKeys::tag(RunId run, Fence fence) const {
  static thread_local BlockCipher cipher;
  BlockCipher::Block block{};
  static_assert(std::endian::native == std::endian::little, "members of a cluster make the same keys");
  std::memcpy(block.data(), &run.value, 8);
  std::memcpy(block.data() + 8, &fence.value, 8);
  block = cipher.encrypt(cipher_key_, block);
  return to_base64url({reinterpret_cast<const char*>(block.data()), block.size()});
}

std::string LeaseKeys::earlier_tag(RunId run, Fence fence) const {
  return to_base64url(
      hmac_sha256(secret_, "ez lease key 1\n" + to_text(run) + "\n" + std::to_string(fence.value)));
}

std::string LeaseKeys::make(RunId run, Fence fence) const {
  std::string key;
  key.reserve(80);
  char digits[22] = {'_'};
  char* const end = std::to_chars(digits + 1, digits + 21, fence.value).ptr;
  *end = '_';
  key.append(kPrefix).append(to_text(run)).append(digits, static_cast<std::size_t>(end + 1 - digits));
  key.append(tag(run, fence));
  return key;
}

std::optional<LeaseKeys::Lease> LeaseKeys::read(std::string_view key) const {
  if (!key.starts_with(kPrefix)) return std::nullopt;
  std::string_view rest = key.substr(0, key.find('~')).substr(kPrefix.size());  // config/cost_role.h
  const std::size_t first = rest.find('_');
  if (first == std::string_view::npos) return std::nullopt;
  const auto run = parse_run_id(rest.substr(0, first));
  rest.remove_prefix(first + 1);
  const std::size_t second = rest.find('_');
  if (!run || second == std::string_view::npos) return std::nullopt;
  Fence fence;
  const auto [end, error] = std::from_chars(rest.data(), rest.data() + second, fence.value);
  if (error != std::errc() || end != rest.data() + second || !fence.valid()) return std::nullopt;
  const std::string_view given = rest.substr(second + 1);
  if (!same_secret(given.size() == kTagCharacters ? tag(*run, fence) : earlier_tag(*run, fence), given))
    return std::nullopt;
  return Lease{*run, fence};
}

Result<std::shared_ptr<const Principal>> LeaseAuthenticator::authenticate(std::string_view token) const {
  if (!token.starts_with(LeaseKeys::kPrefix)) return others_->authenticate(token);
  const auto lease = keys_->read(token);
  if (!lease) return Error(Code::Unauthenticated, "the key of a task is not valid here");
  auto principal = std::make_shared<Principal>();
  principal->id = "task:" + to_text(lease->run) + ":" + std::to_string(lease->fence.value);
  principal->kind = PrincipalKind::kAgent;
  principal->roles = {{Role::kTask, "*"}};
  principal->run = lease->run;
  principal->lease = lease->fence;
  return std::shared_ptr<const Principal>(std::move(principal));
}

}  // namespace ez::security
