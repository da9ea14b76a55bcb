#include "backup/capture/capture.h"

#include "backup/capture/small_files.h"
#include "backup/repository/folders.h"
#include "backup/repository/pruning.h"
#include "base/clock.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/sha256.h"
#include "cluster/member/backing.h"
#include "log/disk_posix.h"
#include "log/segment_reader.h"
#include "telemetry/log.h"

namespace ez::backup {
namespace {

constexpr std::size_t kSourceIdDigits = 12;

// The next start empties uploads/ after a crash. A stopped server's disk may be read-only or full.
Result<ScratchFolder> scratch_for(const Source& source) {
  const std::string uploads = source.data + "/uploads";
  auto beside = ScratchFolder::create(uploads);
  if (source.engine != nullptr || (beside.ok() && check_scratch_room(uploads).ok())) return beside;
  return ScratchFolder::create("");
}

Result<Manifest> write_backup(const Source& source, const Repository& repository, const BackupOrder& order,
                              const Pace& pace) {
  const std::int64_t begun_us = system_clock().monotonic_us();
  Manifest manifest;
  EZ_ASSIGN(manifest.source, source_id(source));
  manifest.id = order.id;
  manifest.reason = order.reason;
  manifest.version = source.version;
  manifest.key_id = repository.key_id();
  manifest.of_cluster = source.cluster != nullptr;
  manifest.taken_ms = system_clock().now_ms();
  BusyMarker marker(repository, BusyMarker::kWriting);
  EZ_TRY(marker.set_unless(BusyMarker::kPruning));
  const Pace step = [&]() -> Status {
    EZ_TRY(pace());
    return marker.renew();
  };
  std::vector<ChunkTag> stored;
  std::vector<ListedBackup> earlier;
  if (!order.full) {
    EZ_ASSIGN(stored, repository.stored_chunks(step));
    EZ_ASSIGN(earlier, repository.list());
  }
  Writer writer(repository, manifest, std::move(stored), step);
  for (const ListedBackup& listed : std::exchange(earlier, {})) {
    const Result<Manifest>& other = listed.manifest;
    if (other.ok() && other->source == manifest.source && other->key_id == manifest.key_id)
      writer.follow(*other);
  }
  EZ_ASSIGN(const ScratchFolder scratch, scratch_for(source));
  EZ_TRY((manifest.of_cluster ? capture_cluster : capture_directory)(source, scratch.path(), writer));
  EZ_TRY(writer.end_page());
  EZ_TRY(step());
  note_outside_files(source.data, repository, manifest.notes);
  manifest.took_ms = (system_clock().monotonic_us() - begun_us) / 1000;
  EZ_TRY(repository.write_manifest(manifest));
  return manifest;
}

}  // namespace

Result<std::string> source_id(const Source& source) {
  if (source.cluster != nullptr) {
    EZ_ASSIGN(const Value charter, parse_json(source.cluster->charter.value));
    return sha256_hex(charter.string_or("salt", "")).substr(0, kSourceIdDigits);
  }
  EZ_ASSIGN(auto names, sorted_names(source.data + "/log"));
  std::erase_if(names, [](const std::string& name) { return !log::format::parse_segment_name(name); });
  if (names.empty()) return Error(Code::DataDirUnusable, source.data + " holds no log of ez");
  EZ_ASSIGN(const auto last,
            log::SegmentReader::open(log::posix_disk(), source.data + "/log/" + names.back()));
  return sha256_hex(std::to_string(last->header().log_id)).substr(0, kSourceIdDigits);
}

Status check_destination(const Repository& repository, const std::string& data, const std::string& bucket,
                         bool store_has_clear_keys) {
  const std::string& place = repository.location().shown;
  if (place.starts_with('/') ? lies_within(place, data) : (place + "/").starts_with(bucket + "/")) {
    return Error(Code::InvalidArgument, "the backup location " + place + " is inside of what is backed up",
                 "Name a folder outside of the data directory, or a prefix outside of --blobs.");
  }
  if (!store_has_clear_keys || !repository.key_id().empty()) return {};
  return Error(Code::InvalidArgument,
               "this cluster has no --cluster-key, so an unencrypted backup would expose its token and keys",
               "Give a backup key: `ez up --backup-key FILE`, or `ez backup --key FILE`.");
}

Result<Manifest> take_backup(const Source& source, const Repository& repository, const BackupOrder& order,
                             const Pace& pace) {
  EZ_TRY(check_destination(repository, source.data, source.cluster ? source.cluster->blobs_shown : "",
                           source.cluster && !source.has_cluster_key));
  auto taken = write_backup(source, repository, order, pace);
  if (!taken.ok()) {
    const Error error = taken.error().in("no backup was written to " + repository.location().shown);
    const bool as_it_is = error.code() == Code::BackupFailed || error.code() == Code::ShuttingDown;
    return as_it_is ? error : Error(Code::BackupFailed, error.message());
  }
  if (order.keep == 0) return taken;
  if (const Status pruned = prune_backups(repository, *taken, order.keep, pace); !pruned.ok()) {
    EZ_LOG(kWarning, "backup", "old backups are not removed", {"error", pruned.error().to_string()});
    taken->notes.push_back("Old backups were not removed: " + printable(pruned.error().message()));
  }
  return taken;
}

}  // namespace ez::backup
