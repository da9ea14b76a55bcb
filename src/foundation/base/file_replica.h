// FileReplica: where the leader of a cluster keeps the small files of its data directory (keys, accounts,
// secrets), so that the next leader has them. Private files and SQLite databases ask it with every change.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez {

class FileReplica {
 public:
  virtual ~FileReplica() = default;
  [[nodiscard]] virtual bool covers(const std::string& path) const = 0;
  // The whole file, durable on return. After an error the change must not be acknowledged. Any thread.
  [[nodiscard]] virtual Status keep(const std::string& path, std::string_view bytes) = 0;
};

// One for the process; null: none, as on a single server. Both from any thread.
void set_file_replica(std::shared_ptr<FileReplica> replica);
// Null unless it covers that file.
[[nodiscard]] std::shared_ptr<FileReplica> file_replica_of(const std::string& path);

}  // namespace ez
