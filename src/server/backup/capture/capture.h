// Takes one backup. ADR 196 explains the order of capture.
#pragma once

#include "backup/capture/source.h"
#include "backup/repository/writer.h"

namespace ez::backup {

struct BackupOrder {
  std::string id = new_backup_id();
  std::string reason = kRequested;
  std::int64_t keep = 0;  // 0: nothing is pruned
  bool full = false;      // read and upload everything again
};

// What identifies the source in manifests.
[[nodiscard]] Result<std::string> source_id(const Source& source);
// INVALID_ARGUMENT: the location is part of the source, or would get keys in the clear.
[[nodiscard]] Status check_destination(const Repository& repository, const std::string& data,
                                       const std::string& bucket, bool store_has_clear_keys);
// Blocks. A server must not remove runs, blobs or logs meanwhile. Also BACKUP_FAILED, SHUTTING_DOWN.
[[nodiscard]] Result<Manifest> take_backup(const Source& source, const Repository& repository,
                                           const BackupOrder& order, const Pace& pace);

// Its two ways. `scratch` is an empty folder.
[[nodiscard]] Status capture_directory(const Source& source, const std::string& scratch, Writer& writer);
[[nodiscard]] Status capture_cluster(const Source& source, const std::string& scratch, Writer& writer);

}  // namespace ez::backup
