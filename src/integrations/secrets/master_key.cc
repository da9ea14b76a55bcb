#include "secrets/master_key.h"

#include <argon2.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/private_mode.h"
#include "base/shell_word.h"
#include "secrets/transit.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"
#include "security/token_file.h"

namespace ez::secrets {
namespace {

using MasterKeyPtr = std::shared_ptr<const security::MasterKey>;

Error other_master_key(const std::string& what) {
  return Error(Code::MasterKeyInvalid, what + " is not what sealed this data, or the data is damaged");
}

// Not a Credential: the bytes need not be text, and nothing may be sealed with a key whose file is gone.
Result<std::string> read_key_material(const std::string& path) {
  auto bytes = security::read_private_file(path, 64 * 1024);
  if (!bytes.ok()) return Error(Code::MasterKeyInvalid, bytes.error().message());
  if (bytes->starts_with("\xEF\xBB\xBF")) bytes->erase(0, 3);
  bytes->erase(bytes->find_last_not_of("\r\n") + 1);
  if (bytes->empty()) return Error(Code::MasterKeyInvalid, path + " is empty");
  return bytes;
}

class FileMasterKey final : public security::MasterKey {
 public:
  FileMasterKey(std::string path, bool create) : path_(std::move(path)), create_(create) {}

  Result<std::string> wrap(std::string_view plain) const override {
    if (create_ && ::access(path_.c_str(), F_OK) != 0) EZ_TRY(security::load_or_create_token(path_));
    EZ_ASSIGN(const MasterKeyPtr key, load());
    return key->wrap(plain);
  }
  Result<std::string> unwrap(std::string_view wrapped) const override {
    EZ_ASSIGN(const MasterKeyPtr key, load());
    auto plain = key->unwrap(wrapped);
    if (!plain.ok()) return other_master_key("the master key " + path_);
    return plain;
  }

 private:
  // 32 random bytes are enough even when a few at their end look like line ends.
  static constexpr std::size_t kMinBytes = 28;

  Result<MasterKeyPtr> load() const {
    struct stat file {};
    if (::stat(path_.c_str(), &file) == 0 && (file.st_mode & S_IRWXO) != 0 && !has_private_mode(path_, file))
      return Error(Code::MasterKeyInvalid, "everybody may use " + path_,
                   "Run: chmod 600 " + pasteable_word(path_));
    EZ_ASSIGN(std::string bytes, read_key_material(path_));
    if (bytes.size() < kMinBytes) {
      return Error(Code::MasterKeyInvalid, path_ + " is too short for a master key",
                   "Make one with `openssl rand -base64 32`.");
    }
    return security::master_key_of(std::move(bytes));
  }

  const std::string path_;
  const bool create_;
};

// Wrapped bytes: kTag, the salt, and what the derived key has wrapped.
class PassphraseMasterKey final : public security::MasterKey {
 public:
  explicit PassphraseMasterKey(CredentialSetting passphrase) : passphrase_(std::move(passphrase)) {}

  Result<std::string> wrap(std::string_view plain) const override {
    const std::string salt = security::random_bytes(kSaltBytes);
    EZ_ASSIGN(const MasterKeyPtr key, derive(salt));
    EZ_ASSIGN(const std::string wrapped, key->wrap(plain));
    return std::string(kTag) + salt + wrapped;
  }
  Result<std::string> unwrap(std::string_view wrapped) const override {
    if (!wrapped.starts_with(kTag) || wrapped.size() < kTag.size() + kSaltBytes)
      return other_master_key("a passphrase");
    EZ_ASSIGN(const MasterKeyPtr key, derive(wrapped.substr(kTag.size(), kSaltBytes)));
    auto plain = key->unwrap(wrapped.substr(kTag.size() + kSaltBytes));
    if (!plain.ok()) return other_master_key("this passphrase");
    return plain;
  }

 private:
  static constexpr std::string_view kTag = "argon2id:1:";  // other costs need another number
  static constexpr std::size_t kSaltBytes = 16;
  static constexpr std::uint32_t kPasses = 3;
  static constexpr std::uint32_t kMemoryKib = 64 * 1024;
  static constexpr std::uint32_t kLanes = 4;

  Result<MasterKeyPtr> derive(std::string_view salt) const {
    EZ_ASSIGN(const std::string words, passphrase_.file.empty() ? passphrase_.read(Code::MasterKeyInvalid)
                                                                : read_key_material(passphrase_.file.path()));
    std::string key(security::kAesKeyBytes, '\0');
    const int result = argon2id_hash_raw(kPasses, kMemoryKib, kLanes, words.data(), words.size(), salt.data(),
                                         salt.size(), key.data(), key.size());
    if (result != ARGON2_OK)
      return Error(Code::MasterKeyInvalid, std::string("Argon2: ") + argon2_error_message(result));
    return security::master_key_of(std::move(key));
  }

  const CredentialSetting passphrase_;
};

class TransitMasterKey final : public security::MasterKey {
 public:
  explicit TransitMasterKey(TransitKey key) : key_(std::move(key)) {}

  Result<std::string> wrap(std::string_view plain) const override { return key_.encrypt(plain); }
  Result<std::string> unwrap(std::string_view wrapped) const override {
    if (!wrapped.starts_with("vault:")) return other_master_key("the transit key " + key_.name());
    return key_.decrypt(wrapped);
  }

 private:
  const TransitKey key_;
};

class ChangingMasterKey final : public security::MasterKey {
 public:
  ChangingMasterKey(MasterKeyPtr present, MasterKeyPtr previous)
      : present_(std::move(present)), previous_(std::move(previous)) {}

  Result<std::string> wrap(std::string_view plain) const override { return present_->wrap(plain); }
  Result<std::string> unwrap(std::string_view wrapped) const override {
    auto plain = present_->unwrap(wrapped);
    if (plain.ok()) return plain;
    auto earlier = previous_->unwrap(wrapped);
    return earlier.ok() || earlier.error().retry() ? earlier : plain;
  }

 private:
  const MasterKeyPtr present_;
  const MasterKeyPtr previous_;
};

MasterKeyPtr read_master_key(security::Section& section, const std::shared_ptr<Vault>& vault,
                             const std::string& data) {
  std::vector<MasterKeyPtr> keys;
  if (const auto path = section.path("file")) keys.push_back(std::make_shared<FileMasterKey>(*path, false));
  if (const CredentialSetting passphrase = CredentialSetting::named(section, "passphrase");
      passphrase.given())
    keys.push_back(std::make_shared<PassphraseMasterKey>(passphrase));
  if (security::Section transit = section.map("transit"); transit.present())
    keys.push_back(std::make_shared<TransitMasterKey>(TransitKey(vault, transit)));
  if (keys.size() > 1) section.fail("", "takes one of file, passphrase_file, passphrase_env and transit");
  return keys.empty() ? std::make_shared<FileMasterKey>(data + "/master.key", true) : keys.front();
}

}  // namespace

Result<MasterKeyPtr> open_master_key(const security::SecurityFile& file, const std::string& data) {
  EZ_ASSIGN(const std::shared_ptr<Vault> vault, Vault::configure(file));
  security::Section section = file.section("master_key");
  MasterKeyPtr key = read_master_key(section, vault, data);
  if (security::Section previous = section.map("previous"); previous.present())
    key = std::make_shared<ChangingMasterKey>(key, read_master_key(previous, vault, data));
  EZ_TRY(section.done());
  return key;
}

}  // namespace ez::secrets
