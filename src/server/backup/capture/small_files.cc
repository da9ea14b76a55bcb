#include "backup/capture/small_files.h"

#include <algorithm>
#include <filesystem>

#include "backup/repository/folders.h"
#include "base/display_text.h"
#include "base/sha256.h"
#include "base/split.h"
#include "config/backup_command.h"
#include "security/crypto/key.h"
#include "security/crypto/private_file.h"
#include "storage/files.h"

namespace ez::backup {
namespace {

constexpr std::size_t kLargestPrivateFile = 4 << 20, kLargestPublicFile = 64 << 20;
constexpr std::string_view kPrivateFolders[] = {"tls/", "forge-tokens/", "mcp-sign-ins/"};
// Keyrings are sealed by the master key. security.yaml only names the files that hold its secrets.
constexpr std::string_view kPublicFiles[] = {
    "format.json",   "accepted-losses",  "security.yaml",    "data.keys",          "identity.keys",
    "secrets.keys",  "tls/workers.json", "price-table.json", "price-entries.json", "queue-migration.manifest",
    "mcp-trust.json"};
constexpr std::string_view kGeneratedKeys[] = {"audit.key", "proof.key", "notices.key"};
constexpr std::string_view kCapturedElsewhere[] = {"log/",   "queue/",   "blobs/",         "logs/",
                                                   "audit/", "mirrors/", "sealed-inputs/", "inventory.json"};
constexpr std::string_view kTransientNames[] = {
    "workspaces/", "environments/", "agents/",       "uploads/",   "snapshots/",   "set-aside/",   "answers/",
    "server.json", "private-paths", "restored-from", "login.json", "reviews.json", "run-accounts/"};
constexpr std::string_view kOtherSuffixes[] = {".db", "-wal", "-shm", "-journal", ".lock", ".log", ".tmp"};

bool is_no_small_file(const std::string& name) {
  return name.starts_with('.') || name.starts_with("ez.log") ||
         std::ranges::count(kCapturedElsewhere, name) + std::ranges::count(kTransientNames, name) > 0 ||
         std::ranges::any_of(kOtherSuffixes, [&](std::string_view end) { return name.ends_with(end); });
}

bool holds_backup_key(const std::string& path, const Repository& repository) {
  std::error_code failed;
  if (repository.key_id().empty() || std::filesystem::file_size(path, failed) > kLargestPrivateFile)
    return false;
  const auto key = config::read_backup_key(path);
  return key.ok() && Repository(repository.location(), *key).key_id() == repository.key_id();
}

}  // namespace

bool is_private_file(const std::string& name) { return std::ranges::count(kPublicFiles, name) == 0; }

std::string key_fingerprint(const std::string& name, const std::string& contents) {
  return std::ranges::count(kGeneratedKeys, name) > 0 ? sha256_hex("backup " + contents) : "";
}

Result<SmallFiles> read_small_files(const std::string& data, std::vector<std::string>& skipped) {
  SmallFiles files;
  const auto read = [&](const std::string& name) -> Status {
    if (name.ends_with('/')) return {};
    const std::string path = data + "/" + name;
    std::error_code failed;
    if (is_private_file(name) && std::filesystem::file_size(path, failed) > kLargestPrivateFile && !failed) {
      skipped.push_back(name);
      return {};
    }
    auto contents = security::read_private_file(path, kLargestPublicFile);
    if (!contents.ok()) return security::is_absent(path) ? Status() : contents.error();
    files[name] = std::move(*contents);
    return {};
  };
  EZ_ASSIGN(const auto names, sorted_names(data));
  for (const std::string& name : names) {
    if (is_no_small_file(name)) continue;
    if (name.ends_with('/') && std::ranges::count(kPrivateFolders, name) == 0) {
      skipped.push_back(name);
    } else {
      EZ_TRY(walk_folder(data, name, {}, read));
    }
  }
  return files;
}

Status write_small_files(const std::string& data, const SmallFiles& files) {
  for (const auto& [name, contents] : files) {
    const std::string path = data + "/" + name;
    EZ_TRY(storage::make_folders(path.substr(0, path.rfind('/'))));
    EZ_TRY(security::replace_private_file(path, contents));
  }
  return {};
}

Status add_small_files(Writer& writer, const SmallFiles& files) {
  Manifest& manifest = writer.manifest();
  EZ_TRY(writer.begin_part("settings"));
  for (const auto& [name, contents] : files) {
    if (!manifest.key_id.empty() || !is_private_file(name)) {
      EZ_TRY(writer.add_bytes(name, contents));
      continue;
    }
    manifest.left_out[name] = key_fingerprint(name, contents);
    if (name != "audit.key") continue;
    EZ_ASSIGN(const auto key, security::Key::from_pem(contents));
    manifest.audit_public_key = key.public_pem();
  }
  return {};
}

void note_outside_files(const std::string& data, const Repository& repository,
                        std::vector<std::string>& notes) {
  const auto listed = security::read_private_file(data + "/private-paths");
  if (!listed.ok() || listed->empty()) return;
  std::string paths;
  for (const std::string& path : split_ended(*listed, '\n')) {
    // A folder is the volume of a mounted Secret, whose files are listed too.
    if (std::error_code failed;
        std::filesystem::is_directory(path, failed) || holds_backup_key(path, repository))
      continue;
    paths += (paths.empty() ? "" : ", ") + path;
  }
  if (paths.empty()) return;
  notes.push_back("Not included, being outside of the data directory: " + clipped(printable(paths), 4000));
}

}  // namespace ez::backup
