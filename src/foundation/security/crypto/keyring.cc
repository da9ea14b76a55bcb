#include "security/crypto/keyring.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>

#include "base/clock.h"
#include "security/crypto/big_endian.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"

namespace ez::security {
namespace {

constexpr std::string_view kRingMagic = "ez keyring 1\n";
constexpr std::size_t kRingEntryBytes = 4 + 8 + kAesKeyBytes;
// No text, protobuf message or zstd frame begins so.
constexpr std::string_view kSealMagic = "\377EZ1";
constexpr std::size_t kSealSaltBytes = 16;
constexpr std::size_t kSealPrefixBytes = kSealMagic.size() + 4 + kSealSaltBytes;
constexpr std::size_t kSealCounterBytes = 8;
static_assert(kSealPrefixBytes + kSealCounterBytes + kGcmTagBytes == Keyring::kOverheadBytes);

// Every wrap has a key of its own, so its nonce may be zero.
class SecretMasterKey final : public MasterKey {
 public:
  explicit SecretMasterKey(std::string secret) : secret_(std::move(secret)) {}
  Result<std::string> wrap(std::string_view plain) const override {
    const std::string salt = random_bytes(kAesKeyBytes);
    return salt + aes_gcm_encrypt(hmac_sha256(secret_, salt), to_big_endian(0, kGcmNonceBytes), plain, "");
  }
  Result<std::string> unwrap(std::string_view wrapped) const override {
    const std::string_view salt = wrapped.substr(0, kAesKeyBytes);
    return aes_gcm_decrypt(hmac_sha256(secret_, salt), to_big_endian(0, kGcmNonceBytes),
                           wrapped.substr(salt.size()), "");
  }

 private:
  const std::string secret_;
};

}  // namespace

struct Keyring::State {
  struct Entry {
    std::int64_t created_ms = 0;
    std::string key;
  };
  using Entries = std::map<std::uint32_t, Entry>;
  struct Ring {
    Entries entries;
    std::string prefix;       // of what is sealed now
    std::string sealing_key;  // derived from the newest key and the prefix
  };

  std::string path;
  std::atomic<std::uint64_t> next_nonce{0};
  std::mutex change_mutex;
  std::shared_ptr<const MasterKey> master;  // guarded by change_mutex
  std::mutex ring_mutex;                    // never held while the disk or the master key is waited for
  std::shared_ptr<const Ring> ring;

  std::shared_ptr<const Ring> current() {
    const std::lock_guard lock(ring_mutex);
    return ring;
  }

  void use(Entries entries) {
    auto next = std::make_shared<Ring>();
    const auto& [number, newest] = *entries.rbegin();
    next->prefix = std::string(kSealMagic) + to_big_endian(number, 4) + random_bytes(kSealSaltBytes);
    next->sealing_key = hmac_sha256(newest.key, next->prefix);
    next->entries = std::move(entries);
    const std::lock_guard lock(ring_mutex);
    ring = std::move(next);
  }

  Status store(Entries entries, const MasterKey& under) {
    std::string plain;
    for (const auto& [number, entry] : entries)
      plain += to_big_endian(number, 4) + to_big_endian(static_cast<std::uint64_t>(entry.created_ms), 8) +
               entry.key;
    EZ_ASSIGN(const std::string wrapped, under.wrap(plain));
    EZ_TRY(replace_private_file(path, std::string(kRingMagic) + wrapped));
    use(std::move(entries));
    return {};
  }

  Result<std::uint32_t> add_key(Entries entries) {
    if (entries.size() >= kMaxKeys)
      return Error(Code::KeyInvalid, path + " has its " + std::to_string(kMaxKeys) + " keys already");
    const std::uint32_t number = entries.empty() ? 1 : entries.rbegin()->first + 1;
    entries[number] = {system_clock().now_ms(), random_bytes(kAesKeyBytes)};
    EZ_TRY(store(std::move(entries), *master));
    return number;
  }

  Status load() {
    const Error foreign(Code::KeyInvalid, path + " is no keyring of this version of ez",
                        "Restore the file from a backup.");
    EZ_ASSIGN(const std::string file, read_private_file(path));
    if (!file.starts_with(kRingMagic)) return foreign;
    const auto plain = master->unwrap(std::string_view(file).substr(kRingMagic.size()));
    if (!plain.ok()) return plain.error().in("the master key does not open " + path);
    if (plain->empty() || plain->size() % kRingEntryBytes != 0) return foreign;
    Entries entries;
    for (std::string_view rest = *plain; !rest.empty(); rest.remove_prefix(kRingEntryBytes)) {
      entries[static_cast<std::uint32_t>(from_big_endian(rest.substr(0, 4)))] = {
          static_cast<std::int64_t>(from_big_endian(rest.substr(4, 8))),
          std::string(rest.substr(12, kAesKeyBytes))};
    }
    use(std::move(entries));
    return {};
  }
};

std::shared_ptr<const MasterKey> master_key_of(std::string secret) {
  return std::make_shared<SecretMasterKey>(std::move(secret));
}

Keyring::Keyring(std::unique_ptr<State> state) : state_(std::move(state)) {}
Keyring::~Keyring() = default;

Result<std::unique_ptr<Keyring>> Keyring::open(const std::string& path,
                                               std::shared_ptr<const MasterKey> master) {
  auto state = std::make_unique<State>();
  state->path = path;
  state->master = std::move(master);
  if (is_absent(path)) {
    EZ_TRY(state->add_key({}));
  } else {
    EZ_TRY(state->load());
  }
  return std::unique_ptr<Keyring>(new Keyring(std::move(state)));
}

std::string Keyring::seal(std::string_view plain, std::string_view context) const {
  const auto ring = state_->current();
  const std::uint64_t count = state_->next_nonce.fetch_add(1);
  return ring->prefix + to_big_endian(count, kSealCounterBytes) +
         aes_gcm_encrypt(ring->sealing_key, to_big_endian(count, kGcmNonceBytes), plain, context);
}

Result<std::string> Keyring::unseal(std::string_view sealed, std::string_view context) const {
  const auto number = version_of(sealed);
  if (!number) return Error(Code::DecryptionFailed, "it is not encrypted, or has been changed");
  const auto ring = state_->current();
  const auto entry = ring->entries.find(*number);
  if (entry == ring->entries.end())
    return Error(Code::DecryptionFailed, "its key " + std::to_string(*number) + " is not in " + state_->path);
  const std::string_view prefix = sealed.substr(0, kSealPrefixBytes);
  const std::uint64_t count = from_big_endian(sealed.substr(kSealPrefixBytes, kSealCounterBytes));
  return aes_gcm_decrypt(prefix == ring->prefix ? ring->sealing_key : hmac_sha256(entry->second.key, prefix),
                         to_big_endian(count, kGcmNonceBytes),
                         sealed.substr(kSealPrefixBytes + kSealCounterBytes), context);
}

std::optional<std::uint32_t> Keyring::version_of(std::string_view sealed) {
  if (sealed.size() < kOverheadBytes || !sealed.starts_with(kSealMagic)) return std::nullopt;
  return static_cast<std::uint32_t>(from_big_endian(sealed.substr(kSealMagic.size(), 4)));
}

std::vector<Keyring::Version> Keyring::versions() const {
  const auto ring = state_->current();
  std::vector<Version> all;
  for (const auto& [number, entry] : ring->entries) all.push_back({number, entry.created_ms});
  return all;
}

Result<std::uint32_t> Keyring::rotate() {
  const std::lock_guard lock(state_->change_mutex);
  return state_->add_key(state_->current()->entries);
}

Status Keyring::retire_before(std::uint32_t number) {
  const std::lock_guard lock(state_->change_mutex);
  State::Entries entries = state_->current()->entries;
  entries.erase(entries.begin(), entries.lower_bound(std::min(number, entries.rbegin()->first)));
  return state_->store(std::move(entries), *state_->master);
}

Status Keyring::rewrap(std::shared_ptr<const MasterKey> master) {
  const std::lock_guard lock(state_->change_mutex);
  EZ_TRY(state_->store(state_->current()->entries, *master));
  state_->master = std::move(master);
  return {};
}

}  // namespace ez::security
