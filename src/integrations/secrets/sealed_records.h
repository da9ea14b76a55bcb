// SealedRecords: <data>/secrets.db, records by path, each sealed under its path by the keyring
// <data>/secrets.keys. Both files are made with the first record. The keyring is opened when a value is first
// needed, so a server starts without its master key, and finds it later.
//
// Thread-safe; calls block. A change is durable on return. Errors: SECRET_STORE_FAILED, DISK_FULL, and those
// of the master key.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "secrets/store.h"
#include "security/crypto/keyring.h"
#include "storage/sqlite.h"

namespace ez::secrets {

class SealedRecords {
 public:
  SealedRecords(std::string data, std::shared_ptr<const security::MasterKey> master, Clock& clock)
      : data_(std::move(data)), master_(std::move(master)), clock_(clock) {}

  [[nodiscard]] Result<SecretInfo> put(const std::string& path, std::string_view bytes);
  // SECRET_NOT_FOUND.
  [[nodiscard]] Result<std::string> read(const std::string& path);
  [[nodiscard]] Result<std::optional<SecretInfo>> describe(const std::string& path);
  // Those that begin so, sorted.
  [[nodiscard]] Result<std::vector<std::string>> paths(const std::string& prefix);
  [[nodiscard]] Status remove(const std::string& path);

  // Adds a key, seals every record with it, forgets the older keys, and gives its number. The store opens
  // after each of the three steps.
  [[nodiscard]] Result<std::uint32_t> rekey();

 private:
  [[nodiscard]] Result<security::Keyring*> keyring();  // without mutex_
  // With mutex_:
  [[nodiscard]] bool exists() const;
  [[nodiscard]] Result<storage::Statement> prepare(std::string_view sql);
  [[nodiscard]] Result<std::string> unseal(const security::Keyring& ring, const std::string& path);
  [[nodiscard]] Result<std::vector<std::string>> find_paths(const std::string& prefix);

  [[nodiscard]] Status reseal(const security::Keyring& ring);

  const std::string data_;
  const std::shared_ptr<const security::MasterKey> master_;
  Clock& clock_;
  std::mutex rekey_mutex_;
  std::mutex ring_mutex_;
  std::unique_ptr<security::Keyring> ring_;
  std::mutex mutex_;  // of the database; also held while sealing, so that rekey() misses no record
  std::unique_ptr<storage::Database> database_;
};

}  // namespace ez::secrets
