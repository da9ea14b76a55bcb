#include "cluster/objects/checked_objects.h"

#include <fcntl.h>
#include <unistd.h>

#include "base/file_io.h"
#include "base/sha256.h"
#include "storage/files.h"

namespace ez::cluster {
namespace {
constexpr std::size_t kMaxObjectInMemory = 128 * 1024 * 1024;
}

Status CheckedObjects::put(const std::string& name, std::string_view bytes) {
  const auto read = [bytes](std::uint64_t offset, std::size_t limit) -> Result<std::string> {
    return std::string(bytes.substr(offset, limit));
  };
  return upload(name, {bytes.size(), sha256_hex(bytes), read});
}

Status CheckedObjects::put_file(const std::string& name, const std::string& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return storage::file_error("open", path, errno);
  Source source;
  source.read = [&](std::uint64_t offset, std::size_t limit) {
    return storage::read_at(file.get(), offset, limit, path);
  };
  Sha256 hash;
  while (true) {
    EZ_ASSIGN(const std::string piece, source.read(source.bytes, 256 * 1024));
    if (piece.empty()) break;
    hash.update(piece);
    source.bytes += piece.size();
  }
  source.sha256 = hash.finish_hex();
  return upload(name, source);
}

Status CheckedObjects::download_checked(const std::string& name, const Sink& sink) {
  Sha256 hash;
  const auto hashing = [&](std::string_view piece) {
    hash.update(piece);
    return sink(piece);
  };
  EZ_ASSIGN(const std::string stored, download(name, hashing));
  if (stored == hash.finish_hex() || (stored.empty() && !needs_stored_hash())) return {};
  if (stored.empty()) {
    return Error(Code::BlobDamaged, "the object " + name + " has no hash in its metadata",
                 "If the bucket is a copy, copy it again with the objects' metadata.");
  }
  return Error(Code::BlobDamaged, "the object " + name + " does not have the hash that was stored with it");
}

Result<std::string> CheckedObjects::get(const std::string& name) {
  std::string bytes;
  EZ_TRY(download_checked(name, [&](std::string_view piece) -> Status {
    if (bytes.append(piece).size() <= kMaxObjectInMemory) return {};
    return Error(Code::BlobDamaged, "the object " + name + " is larger than any of its kind");
  }));
  return bytes;
}

Status CheckedObjects::get_file(const std::string& name, const std::string& path) {
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.valid()) return storage::file_error("create", path, errno);
  Status got =
      download_checked(name, [&](std::string_view piece) { return write_all(file.get(), piece, path); });
  if (got.ok() && ::fsync(file.get()) != 0) got = storage::file_error("sync", path, errno);
  if (!got.ok()) ::unlink(path.c_str());
  return got;
}

}  // namespace ez::cluster
