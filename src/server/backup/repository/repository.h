// Repository: the manifests at a location, and the chunks that belong to one backup key, or to none.
//
// Immutable; calls block. Errors: BACKUP_DAMAGED, which names the object, and those of the location.
#pragma once

#include <compare>

#include "backup/repository/location.h"
#include "backup/repository/manifest.h"

namespace ez::backup {

// Called between pieces of work. It may sleep; an error ends the work.
using Pace = std::function<Status()>;

// The first half of a chunk's id.
struct ChunkTag {
  explicit ChunkTag(std::string_view id);
  auto operator<=>(const ChunkTag&) const = default;
  std::uint64_t high = 0, low = 0;
};

struct ListedBackup {
  std::string id;
  Result<Manifest> manifest;
};
[[nodiscard]] Value::List listed_views(const std::vector<ListedBackup>& backups);

class Repository {
 public:
  Repository(Location location, const std::string& key);

  [[nodiscard]] const Location& location() const { return location_; }
  [[nodiscard]] const std::string& key_id() const { return key_id_; }  // empty without a key

  // Oldest first, under any key.
  [[nodiscard]] Result<std::vector<ListedBackup>> list() const;
  // That backup, or the newest for an empty id. Also BACKUP_NOT_FOUND, and INVALID_ARGUMENT for a wrong key.
  [[nodiscard]] Result<Manifest> choose(const std::string& id) const;
  [[nodiscard]] Status write_manifest(const Manifest& manifest) const;
  [[nodiscard]] Status remove_manifest(const std::string& id) const;

  [[nodiscard]] std::string chunk_id(std::string_view bytes) const;
  // Returns the stored size.
  [[nodiscard]] Result<std::size_t> put_chunk(const std::string& id, std::string_view bytes) const;
  [[nodiscard]] Result<std::string> get_chunk(const std::string& id) const;
  [[nodiscard]] Status remove_chunk(const std::string& id) const;
  [[nodiscard]] Status each_chunk(const std::function<Status(const std::string& id)>& visit) const;
  // Sorted.
  [[nodiscard]] Result<std::vector<ChunkTag>> stored_chunks(const Pace& pace) const;
  [[nodiscard]] Result<std::vector<Item>> read_page(const std::string& id) const;

 private:
  [[nodiscard]] Result<Manifest> read_manifest(const std::string& id) const;
  [[nodiscard]] Result<std::string> newest_id() const;
  [[nodiscard]] std::string chunk_name(const std::string& id) const;
  [[nodiscard]] std::string signature(std::string_view manifest) const;

  const Location location_;
  const std::string key_id_, naming_key_, sealing_key_, signing_key_, chunk_folder_;
};

}  // namespace ez::backup
