// The part of BlobStore that keeps its files in an ObjectStore too, as "blobs/SHA256".
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "base/sha256.h"
#include "storage/blob_file.h"
#include "storage/object_store.h"

namespace ez::storage {
namespace {
constexpr char kSharedBlobs[] = "blobs/";
constexpr std::uint64_t kSharedRemovalsAtOnce = 200;
}  // namespace

void BlobStore::share_with(ObjectStore& objects) { state_->shared = &objects; }

Status BlobStore::State::share(const std::string& sha256, const std::string& file) {
  const std::shared_lock lock(sharing_mutex);
  return shared->put_file(kSharedBlobs + sha256, file);
}

Status BlobStore::State::fetch(std::string_view sha256) {
  if (shared == nullptr) return {};
  const std::string name = path(sha256), object = kSharedBlobs + std::string(sha256);
  {
    const std::lock_guard lock(mutex);  // a new time keeps collect() from removing it now
    if (!damaged.contains(sha256) && ::utimensat(AT_FDCWD, name.c_str(), nullptr, 0) == 0) return {};
  }
  const std::string aside = folder + "/new/" + std::to_string(next_write.fetch_add(1));
  if (Status got = shared->get_file(object, aside); !got.ok())
    return got.error().code() == Code::BlobNotFound ? Status() : got;
  const std::lock_guard lock(mutex);
  struct stat old {
  }, fetched{};
  const bool replaces = ::lstat(name.c_str(), &old) == 0;
  if (::lstat(aside.c_str(), &fetched) != 0 || ::rename(aside.c_str(), name.c_str()) != 0)
    return file_error("rename", aside, errno);
  used_bytes += static_cast<std::uint64_t>(fetched.st_size - old.st_size);
  if (!replaces) ++blobs;
  damaged.erase(std::string(sha256));
  return {};
}

Result<std::uint64_t> BlobStore::collect_shared(std::int64_t now_ms, std::int64_t grace_ms) {
  State& s = *state_;
  const auto is_unused = [&](const ObjectInfo& object) {
    const std::string sha256 = object.name.substr(sizeof kSharedBlobs - 1);
    if (!is_sha256_hex(sha256) || object.put_ms + grace_ms >= now_ms) return false;
    const std::lock_guard lock(s.mutex);
    const auto used = s.has_ref.bind(1, std::string_view(sha256)).step();
    s.has_ref.reset();
    // One that is in the folder was put or read within the grace period.
    return s.trusted && used.ok() && !*used && ::access(s.path(sha256).c_str(), F_OK) != 0;
  };
  EZ_ASSIGN(const auto page, s.shared->list(kSharedBlobs, std::exchange(s.shared_after, "")));
  std::uint64_t removed = 0;
  for (auto object = page.begin(); object != page.end() && removed < kSharedRemovalsAtOnce; ++object) {
    s.shared_after = object->name;
    if (!is_unused(*object)) continue;
    const std::unique_lock lock(s.sharing_mutex, std::try_to_lock);
    if (!lock) continue;
    EZ_ASSIGN(const auto again, s.shared->list(object->name, ""));  // it may have been put since
    if (again.empty() || !is_unused(again.front())) continue;
    EZ_TRY(s.shared->remove(object->name));
    ++removed;
  }
  return removed;
}

}  // namespace ez::storage
