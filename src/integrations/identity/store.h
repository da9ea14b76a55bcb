// Store: all records in memory, and durable in one SQLite file, which is made by the first change.
//
// Thread-safe. Changes come one after another, each whole or not at all; readers never wait for the disk.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <string>

#include "base/result.h"
#include "identity/records.h"
#include "storage/sqlite.h"

namespace ez::identity {

template <typename Record>
using Table = std::map<std::string, Record, std::less<>>;

template <typename Record>
[[nodiscard]] const Record* find_record(const Table<Record>& table, std::string_view id) {
  const auto found = table.find(id);
  return found == table.end() ? nullptr : &found->second;
}

struct Records {
  Table<Account> accounts;  // by name; every key and session has its account, or kTokenFilePrincipal
  Table<ApiKey> keys;
  Table<Session> sessions;

  // Errors: ACCOUNT_NOT_FOUND.
  [[nodiscard]] Result<Account> account(const std::string& name) const;
};

// What becomes of records; nullopt removes one.
struct Change {
  Table<std::optional<Account>> accounts;
  Table<std::optional<ApiKey>> keys;
  Table<std::optional<Session>> sessions;

  void end_sessions(const Records& records, const std::string& account, std::string_view except = "");
};

class Store {
 public:
  explicit Store(std::string path) : path_(std::move(path)) {}
  // Once, before anything else. Errors, also of update(): IDENTITY_STORE_FAILED, DISK_FULL.
  [[nodiscard]] Status load();

  template <typename Reader>
  auto read(Reader reader) const {
    std::shared_lock lock(records_mutex_);
    return reader(records_);
  }
  // Nothing changes when `decide` fails.
  [[nodiscard]] Status update(const std::function<Status(const Records&, Change&)>& decide);

 private:
  [[nodiscard]] Status open_database();

  const std::string path_;
  std::mutex update_mutex_;
  std::unique_ptr<storage::Database> database_;
  mutable std::shared_mutex records_mutex_;
  Records records_;  // changed under both mutexes
};

}  // namespace ez::identity
