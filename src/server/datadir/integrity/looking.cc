#include "datadir/integrity/looking.h"

#include <algorithm>
#include <filesystem>

#include "log/snapshot_file.h"
#include "security/crypto/private_file.h"

namespace ez::datadir {
namespace {

Code failure_of_database(std::string_view name) {
  if (name == "history.db") return Code::HistoryFailed;
  if (name == "blobs.db") return Code::BlobReferencesFailed;
  if (name == "identity.db") return Code::IdentityStoreFailed;
  return name == "secrets.db" ? Code::SecretStoreFailed : Code::IoFailed;
}

}  // namespace

Result<std::unique_ptr<storage::Database>> look_into_database(const std::string& data, std::string_view name,
                                                              bool server_runs) {
  using storage::Database;
  const std::string path = data + "/" + std::string(name);
  std::error_code failed;
  if (security::is_absent(path) || std::filesystem::file_size(path, failed) == 0)
    return std::unique_ptr<Database>();
  const bool in_use = server_runs && !security::is_absent(path + "-shm");
  EZ_ASSIGN(auto database,
            Database::open(path, in_use ? Database::Mode::kReadOnly : Database::Mode::kUntouched,
                           failure_of_database(name)));
  EZ_ASSIGN(const std::int64_t tables, database_number(*database, "SELECT count(*) FROM sqlite_schema"));
  if (tables == 0) database.reset();
  return database;
}

Status each_database_row(storage::Database& database, std::string_view sql,
                         const std::function<void(const storage::Statement&)>& visit) {
  EZ_ASSIGN(storage::Statement select, database.prepare(sql));
  while (true) {
    EZ_ASSIGN(const bool more, select.step());
    if (!more) return {};
    visit(select);
  }
}

Result<std::int64_t> database_number(storage::Database& database, std::string_view sql) {
  std::int64_t number = 0;
  EZ_TRY(each_database_row(database, sql, [&](const storage::Statement& row) { number = row.integer(0); }));
  return number;
}

std::vector<std::string> folder_entries(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed))
    names.push_back(at->path().filename().string());
  std::ranges::sort(names);
  return names;
}

std::map<RunId, std::string> attempt_log_folders(const std::string& data) {
  std::map<RunId, std::string> folders;
  for (const std::string& shard : folder_entries(data + "/logs")) {
    for (const std::string& name : folder_entries(data + "/logs/" + shard)) {
      if (const auto id = parse_run_id(name)) folders[*id] = "logs/" + shard + "/" + name;
    }
  }
  return folders;
}

std::string blob_file_name(std::string_view sha256) {
  const std::string_view shard = sha256.substr(0, 2);
  return "blobs/" + std::string(shard) + "/" + std::string(sha256.substr(shard.size()));
}

std::int64_t oldest_log_snapshot(const std::string& data) {
  for (const std::string& name : folder_entries(data + "/log")) {
    if (const auto index = log::parse_snapshot_name(name)) return static_cast<std::int64_t>(*index);
  }
  return 0;
}

}  // namespace ez::datadir
