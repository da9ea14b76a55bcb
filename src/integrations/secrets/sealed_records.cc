#include "secrets/sealed_records.h"

#include <unistd.h>

namespace ez::secrets {

bool SealedRecords::exists() const {
  return database_ != nullptr || ::access((data_ + "/secrets.db").c_str(), F_OK) == 0;
}

Result<storage::Statement> SealedRecords::prepare(std::string_view sql) {
  if (!database_) {
    EZ_ASSIGN(auto opened, storage::Database::open(data_ + "/secrets.db", storage::Database::Mode::kReadWrite,
                                                   Code::SecretStoreFailed));
    EZ_TRY(opened->execute("PRAGMA secure_delete=ON"));
    EZ_TRY(opened->ensure_schema(1,
                                 "CREATE TABLE records (path TEXT PRIMARY KEY, version INTEGER NOT NULL,"
                                 " updated_ms INTEGER NOT NULL, sealed BLOB NOT NULL)"));
    database_ = std::move(opened);
  }
  return database_->prepare(sql);
}

Result<security::Keyring*> SealedRecords::keyring() {
  const std::lock_guard lock(ring_mutex_);
  if (ring_) return ring_.get();
  const std::string file = data_ + "/secrets.keys";
  if (::access(file.c_str(), F_OK) != 0) {
    EZ_ASSIGN(const auto all, paths(""));
    if (!all.empty()) return Error(Code::SecretStoreFailed, file + " is missing, which opens secrets.db");
  }
  EZ_ASSIGN(ring_, security::Keyring::open(file, master_));
  return ring_.get();
}

Result<SecretInfo> SealedRecords::put(const std::string& path, std::string_view bytes) {
  EZ_ASSIGN(const security::Keyring* ring, keyring());
  const std::lock_guard lock(mutex_);
  const std::string sealed = ring->seal(bytes, path);
  EZ_ASSIGN(
      storage::Statement upsert,
      prepare("INSERT INTO records VALUES (?1, 1, ?2, ?3) ON CONFLICT (path) DO UPDATE"
              " SET version = version + 1, updated_ms = ?2, sealed = ?3 RETURNING version, updated_ms"));
  EZ_TRY(upsert.bind(1, path).bind(2, clock_.now_ms()).bind_blob(3, sealed).step());
  const SecretInfo stored{upsert.integer(0), upsert.integer(1)};
  EZ_TRY(upsert.run());  // commits
  return stored;
}

Result<std::string> SealedRecords::unseal(const security::Keyring& ring, const std::string& path) {
  EZ_ASSIGN(storage::Statement select, prepare("SELECT sealed FROM records WHERE path = ?1"));
  EZ_ASSIGN(const bool found, select.bind(1, path).step());
  if (!found) return Error(Code::SecretNotFound, path + " was removed");
  auto bytes = ring.unseal(select.blob(0), path);
  if (!bytes.ok()) return Error(Code::SecretStoreFailed, path + " in secrets.db: " + bytes.error().message());
  return bytes;
}

Result<std::string> SealedRecords::read(const std::string& path) {
  EZ_ASSIGN(const security::Keyring* ring, keyring());
  const std::lock_guard lock(mutex_);
  return unseal(*ring, path);
}

Result<std::optional<SecretInfo>> SealedRecords::describe(const std::string& path) {
  const std::lock_guard lock(mutex_);
  std::optional<SecretInfo> described;
  if (!exists()) return described;
  EZ_ASSIGN(storage::Statement select, prepare("SELECT version, updated_ms FROM records WHERE path = ?1"));
  EZ_ASSIGN(const bool found, select.bind(1, path).step());
  if (found) described = SecretInfo{select.integer(0), select.integer(1)};
  return described;
}

Result<std::vector<std::string>> SealedRecords::find_paths(const std::string& prefix) {
  std::vector<std::string> found;
  if (!exists()) return found;
  const std::string beyond = prefix + "\x7f";  // paths are printable ASCII
  EZ_ASSIGN(storage::Statement select,
            prepare("SELECT path FROM records WHERE path >= ?1 AND path < ?2 ORDER BY path"));
  select.bind(1, prefix).bind(2, beyond);
  while (true) {
    EZ_ASSIGN(const bool more, select.step());
    if (!more) return found;
    found.emplace_back(select.text(0));
  }
}

Result<std::vector<std::string>> SealedRecords::paths(const std::string& prefix) {
  const std::lock_guard lock(mutex_);
  return find_paths(prefix);
}

Status SealedRecords::remove(const std::string& path) {
  const std::lock_guard lock(mutex_);
  EZ_ASSIGN(storage::Statement erase, prepare("DELETE FROM records WHERE path = ?1"));
  return erase.bind(1, path).run();
}

Status SealedRecords::reseal(const security::Keyring& ring) {
  const std::lock_guard lock(mutex_);
  EZ_ASSIGN(storage::Statement update, prepare("UPDATE records SET sealed = ?2 WHERE path = ?1"));
  EZ_ASSIGN(storage::Transaction transaction, storage::Transaction::begin(*database_));
  EZ_ASSIGN(const auto all, find_paths(""));
  for (const std::string& path : all) {
    EZ_ASSIGN(const std::string bytes, unseal(ring, path));
    const std::string sealed = ring.seal(bytes, path);
    EZ_TRY(update.bind(1, path).bind_blob(2, sealed).run());
  }
  EZ_TRY(transaction.commit());
  return database_->execute("PRAGMA wal_checkpoint(TRUNCATE)");  // nothing stays that an old key opens
}

Result<std::uint32_t> SealedRecords::rekey() {
  const std::lock_guard one_at_a_time(rekey_mutex_);
  EZ_ASSIGN(security::Keyring* const ring, keyring());
  EZ_ASSIGN(const std::uint32_t number, ring->rotate());
  EZ_TRY(reseal(*ring));
  EZ_TRY(ring->retire_before(number));
  return number;
}

}  // namespace ez::secrets
