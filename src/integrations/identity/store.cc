#include "identity/store.h"

#include <filesystem>

#include "base/json.h"

namespace ez::identity {
namespace {

constexpr const char* kIdentitySchema =
    "CREATE TABLE accounts (id TEXT PRIMARY KEY, record TEXT NOT NULL);"
    "CREATE TABLE keys (id TEXT PRIMARY KEY, record TEXT NOT NULL);"
    "CREATE TABLE sessions (id TEXT PRIMARY KEY, record TEXT NOT NULL);";

template <typename Record>
Status load_table(storage::Database& database, const std::string& name, Table<Record>& table) {
  EZ_ASSIGN(storage::Statement rows, database.prepare("SELECT id, record FROM " + name));
  while (true) {
    EZ_ASSIGN(const bool more, rows.step());
    if (!more) return {};
    const std::string id(rows.text(0));
    const auto stored = parse_json(rows.text(1));
    if (!stored.ok() || !decode_record(*stored, table[id]))
      return Error(Code::IdentityStoreFailed, "identity.db: '" + id + "' of " + name + " is damaged");
  }
}

template <typename Record>
Status write_table(storage::Database& database, const std::string& name,
                   const Table<std::optional<Record>>& changed) {
  EZ_ASSIGN(storage::Statement put, database.prepare("REPLACE INTO " + name + " VALUES (?, ?)"));
  EZ_ASSIGN(storage::Statement remove, database.prepare("DELETE FROM " + name + " WHERE id = ?"));
  for (const auto& [id, record] : changed) {
    if (record) {
      const std::string text = to_json(encode_record(*record));
      EZ_TRY(put.bind(1, id).bind(2, text).run());
    } else {
      EZ_TRY(remove.bind(1, id).run());
    }
  }
  return {};
}

template <typename Record>
void change_table(Table<Record>& table, Table<std::optional<Record>>& changed) {
  for (auto& [id, record] : changed) {
    if (record) {
      table[id] = std::move(*record);
    } else {
      table.erase(id);
    }
  }
}

}  // namespace

Result<Account> Records::account(const std::string& name) const {
  if (const Account* found = find_record(accounts, name)) return *found;
  return Error(Code::AccountNotFound, "there is no account '" + name + "'");
}

void Change::end_sessions(const Records& records, const std::string& account, std::string_view except) {
  for (const auto& [id, session] : records.sessions) {
    if (session.account == account && id != except) sessions[id] = std::nullopt;
  }
}

Status Store::open_database() {
  EZ_ASSIGN(auto database,
            storage::Database::open(path_, storage::Database::Mode::kReadWrite, Code::IdentityStoreFailed));
  EZ_TRY(database->ensure_schema(1, kIdentitySchema));
  database_ = std::move(database);
  return {};
}

Status Store::load() {
  std::error_code failed;
  if (!std::filesystem::exists(path_, failed) && !failed) return {};
  EZ_TRY(open_database());
  EZ_TRY(load_table(*database_, "accounts", records_.accounts));
  EZ_TRY(load_table(*database_, "keys", records_.keys));
  return load_table(*database_, "sessions", records_.sessions);
}

Status Store::update(const std::function<Status(const Records&, Change&)>& decide) {
  std::lock_guard updating(update_mutex_);
  Change change;
  EZ_TRY(decide(records_, change));
  if (!database_) EZ_TRY(open_database());
  EZ_ASSIGN(storage::Transaction transaction, storage::Transaction::begin(*database_));
  EZ_TRY(write_table(*database_, "accounts", change.accounts));
  EZ_TRY(write_table(*database_, "keys", change.keys));
  EZ_TRY(write_table(*database_, "sessions", change.sessions));
  EZ_TRY(transaction.commit());
  std::unique_lock lock(records_mutex_);
  change_table(records_.accounts, change.accounts);
  change_table(records_.keys, change.keys);
  change_table(records_.sessions, change.sessions);
  return {};
}

}  // namespace ez::identity
