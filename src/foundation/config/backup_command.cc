#include "config/backup_command.h"

#include "base/credential.h"

namespace ez::config {

Result<std::string> read_backup_key(const std::string& file) {
  if (file.empty()) return std::string();
  auto key = read_credential_line(file);
  if (key.ok() && key->size() >= kShortestBackupKey) return key;
  return Error(
      Code::InvalidArgument,
      "the backup key: " + (key.ok() ? file + " has fewer than 32 characters" : key.error().message()),
      "A key is one line of text, as `openssl rand -hex 32` prints it.");
}

}  // namespace ez::config
