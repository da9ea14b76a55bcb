// What describes a backup: its manifest, and the items in the pages of its index (docs/formats/backup.md).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::backup {

inline constexpr std::size_t kChunkBytes = 512 * 1024;
inline constexpr char kRequested[] = "requested", kScheduled[] = "scheduled";
// The parts of a cluster's backup that are not files of a data directory.
inline constexpr char kEntriesPart[] = "store", kObjectsPart[] = "objects", kSnapshotsPart[] = "snapshots",
                      kRemovedPart[] = "removed objects";

// A file, a folder (its name ends in a slash), or an entry or object of a cluster.
struct Item {
  std::string name;
  std::uint64_t bytes = 0;
  std::uint64_t stamp = 0;    // equal stamps mean equal contents; 0: unknown
  std::uint64_t padding = 0;  // zero bytes that follow the contents
  std::string small{};        // the contents, when there are no chunks
  std::vector<std::string> chunks{};
};

[[nodiscard]] std::string encode_item(const Item& item);
// BACKUP_DAMAGED.
[[nodiscard]] Result<std::vector<Item>> decode_items(std::string_view page);
// A relative path that stays below the folder to which it is appended.
[[nodiscard]] bool is_contained_path(const std::string& name);

struct Manifest {
  std::string id;
  std::string source;  // identifies the server or cluster, also after a restore
  std::string reason;
  std::string version;  // of the ez that wrote the data
  std::string key_id;   // empty: not encrypted
  std::string audit_public_key;
  bool of_cluster = false;
  std::int64_t taken_ms = 0, took_ms = 0, items = 0, bytes = 0, added_bytes = 0;
  std::map<std::string, std::vector<std::string>> parts;  // the pages of each
  std::map<std::string, std::string> left_out;            // file names; keys have a fingerprint
  std::vector<std::string> notes;

  // For people and --json.
  [[nodiscard]] Value view() const;
  [[nodiscard]] std::string encode() const;
  // BACKUP_DAMAGED, VERSION_BARRIER.
  [[nodiscard]] static Result<Manifest> decode(std::string_view text);
};

// Ids sort by time.
[[nodiscard]] std::string new_backup_id();
[[nodiscard]] bool is_backup_id(std::string_view text);

}  // namespace ez::backup
