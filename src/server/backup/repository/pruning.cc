#include "backup/repository/pruning.h"

#include <algorithm>
#include <set>

#include "base/clock.h"
#include "base/sha256.h"

namespace ez::backup {
namespace {

constexpr std::int64_t kMarkerLifeMs = 600'000, kMarkerRenewalMs = 60'000;
constexpr std::chrono::seconds kMarkerLook{5};

Status remove_unnamed_chunks(const Repository& repository, const std::set<std::string>& pages,
                             const Pace& pace) {
  EZ_ASSIGN(const std::vector<ChunkTag> stored, repository.stored_chunks(pace));
  std::vector<bool> named(stored.size() + 1);
  const auto place_of = [&stored](const std::string& id) {
    const auto [first, last] = std::equal_range(stored.begin(), stored.end(), ChunkTag(id));
    return first == last ? stored.size() : static_cast<std::size_t>(first - stored.begin());
  };
  named.back() = true;  // chunks that were not listed
  for (const std::string& page : pages) {
    EZ_TRY(pace());
    EZ_ASSIGN(const auto items, repository.read_page(page));
    named[place_of(page)] = true;
    for (const Item& item : items) {
      for (const std::string& chunk : item.chunks) named[place_of(chunk)] = true;
    }
  }
  return repository.each_chunk([&](const std::string& id) -> Status {
    EZ_TRY(pace());
    return named[place_of(id)] ? Status() : repository.remove_chunk(id);
  });
}

// A writer that is killed leaves NAME.new-XXXXXX in a folder.
Status remove_half_written(const Location& location, const Pace& pace) {
  if (!location.shown.starts_with('/')) return {};
  const auto visit = [&](const storage::ObjectInfo& object) -> Status {
    EZ_TRY(pace());
    const std::string name = object.name.substr(object.name.rfind('/') + 1);
    const std::string stem = name.substr(0, name.rfind(".new-"));
    const bool is_ours = stem != name && (is_sha256_hex(stem) || is_backup_id(stem));
    return is_ours ? location.objects->remove(object.name) : Status();
  };
  EZ_TRY(each_object(*location.objects, "chunks/", visit));
  return each_object(*location.objects, "backups/", visit);
}

}  // namespace

BusyMarker::~BusyMarker() {
  done_.cancel();
  renewer_ = {};
  if (written_ms_ != 0) (void)objects_.remove(name_).ok();  // or it expires
}

Status BusyMarker::renew() {
  const std::lock_guard lock(mutex_);
  const std::int64_t now_ms = system_clock().now_ms();
  if (now_ms >= written_ms_ && now_ms < written_ms_ + kMarkerRenewalMs) return {};
  if (written_ms_ != 0 && now_ms > written_ms_ + kMarkerLifeMs - kMarkerRenewalMs)
    return Error(Code::BackupFailed, "its marker at the location was not renewed for nine minutes");
  EZ_TRY(objects_.put(name_, format_time(now_ms) + "\n"));
  written_ms_ = now_ms;
  return {};
}

Status BusyMarker::set_unless(const char* activity) {
  EZ_TRY(renew());
  EZ_ASSIGN(const auto markers, objects_.list("busy/", ""));
  // By the location's clock.
  const auto own = std::ranges::find(markers, name_, &storage::ObjectInfo::name);
  const std::int64_t now_ms = own == markers.end() ? written_ms_ : own->put_ms;
  for (const storage::ObjectInfo& marker : markers) {
    if (!marker.name.starts_with(activity)) continue;
    if (marker.put_ms + kMarkerLifeMs > now_ms) {
      return Error(Code::BackupFailed, "another process uses the location: " + marker.name,
                   "Try again. If that process has died, its marker expires after ten minutes.");
    }
    (void)objects_.remove(marker.name).ok();  // a bucket may forbid removals
  }
  renewer_ = std::jthread([this] {
    while (!done_.wait_for(kMarkerLook)) (void)renew().ok();  // the work's next call reports it
  });
  return {};
}

Status prune_backups(const Repository& repository, const Manifest& taken, std::int64_t keep,
                     const Pace& pace) {
  BusyMarker marker(repository, BusyMarker::kPruning);
  EZ_TRY(marker.set_unless(BusyMarker::kWriting));
  EZ_ASSIGN(auto backups, repository.list());
  // The chunks of a backup that the listing lacks would be removed.
  if (std::ranges::count(backups, taken.id, &ListedBackup::id) == 0)
    return Error(Code::BackupFailed, "the location does not list the new backup yet");
  std::ranges::reverse(backups);
  std::set<std::string> pages;
  std::int64_t kept = 1;  // `taken`, even if the clock went back
  for (const auto& [id, manifest] : backups) {
    if (!manifest.ok()) return manifest.error();  // its chunks are unknown
    if (manifest->key_id != taken.key_id) continue;
    if (id != taken.id && manifest->source == taken.source && manifest->reason == taken.reason &&
        ++kept > keep) {
      EZ_TRY(repository.remove_manifest(id));
      continue;
    }
    for (const auto& part : manifest->parts) pages.insert(part.second.begin(), part.second.end());
  }
  const Pace step = [&]() -> Status {
    EZ_TRY(pace());
    return marker.renew();
  };
  EZ_TRY(remove_unnamed_chunks(repository, pages, step));
  return remove_half_written(repository.location(), step);
}

}  // namespace ez::backup
