#include "serving/cluster/history_archive.h"

#include "cluster/store/fields.h"
#include "engine/projector.h"
#include "engine/run_blobs.h"
#include "security/crypto/sealed_stream.h"
#include "storage/zstd_stream.h"
#include "telemetry/log.h"

namespace ez::serving {
namespace {

// "history/POSITION-UNIQUE" is the key and the object; no run in it finished after that record.
constexpr char kSegmentKeys[] = "history/";
constexpr std::size_t kSegmentBytes = 4 * 1024 * 1024;
constexpr std::size_t kMaxUnarchivedRuns = 200'000;
constexpr int kPausesAfterFailedSegment = 100;  // the engine tries again at once

std::uint64_t segment_position(const std::string& key) {
  return cluster::leading_number(key.substr(sizeof kSegmentKeys - 1));
}

template <typename Number, typename Text>
void each_row_field(storage::HistoryRow& row, Number number, Text text) {
  number(row.id.value);
  for (auto* field : {&row.created_ms, &row.started_ms, &row.finished_ms, &row.cost_microusd}) number(*field);
  storage::TaskCounts& tasks = row.tasks;
  for (auto* field :
       {&row.version, &tasks.total, &tasks.succeeded, &tasks.failed, &tasks.skipped, &tasks.cancelled})
    number(*field);
  for (auto* field : {&row.namespace_name, &row.workflow, &row.state, &row.priority, &row.started_by,
                      &row.error_code, &row.record})
    text(*field);
}

std::string encode_archived(const core::Run& run) {
  storage::HistoryRow row = engine::history_row(run);
  cluster::FieldWriter out, labels, blobs;
  each_row_field(
      row, [&out](auto field) { out.number(field); }, [&out](const std::string& field) { out.text(field); });
  for (const auto& [name, value] : row.labels) labels.text(name).text(value);
  for (const std::string& sha256 : engine::blobs_of(run)) blobs.text(sha256);
  return out.text(labels.bytes).text(blobs.bytes).text(row.digest).bytes;
}

Result<storage::HistoryRow> restore_archived(cluster::FieldReader in, storage::BlobStore& store) {
  storage::HistoryRow row;
  each_row_field(
      row, [&in](auto& field) { field = in.number(); }, [&in](std::string& field) { field = in.text(); });
  for (cluster::FieldReader labels(in.text()); labels.more();)
    row.labels.push_back({std::string(labels.text()), std::string(labels.text())});
  std::vector<std::string> hashes;
  for (cluster::FieldReader blobs(in.text()); blobs.more();) hashes.emplace_back(blobs.text());
  if (in.more()) row.digest = in.text();
  if (in.failed()) return Error(Code::SnapshotDamaged, "a run of the cluster's history is damaged");
  if (!hashes.empty()) EZ_TRY(store.add_refs("run/" + to_text(row.id), hashes));
  return row;
}

Result<std::string> read_segment(cluster::Backing& backing, const security::Keyring* keys,
                                 const std::string& name) {
  EZ_ASSIGN(std::string bytes, backing.objects->get(name));
  if (security::Keyring::version_of(bytes)) {
    if (keys == nullptr) return security::keys_missing(name);
    EZ_ASSIGN(bytes, keys->unseal(bytes, name));
  }
  return storage::zstd_unpack(bytes, 2 * storage::kMaxRecordBytes, Code::SnapshotDamaged);
}

}  // namespace

Status catch_up_history(cluster::Backing& backing, datadir::Stores& stores) {
  const LogIndex position = stores.history->position();
  if (position > stores.log->last_index()) {
    EZ_ASSIGN(const storage::HistoryPage newest, stores.history->list({}, 1, ""));
    if (!newest.rows.empty())
      backing.witness->note(cluster::NextNumbers{.run = newest.rows.front().id.value + 1});
    backing.witness->note(cluster::RecordMark{.index = position.value});
    return Error(Code::ClusterUnreachable, "this member's history is ahead of the cluster's log");
  }
  EZ_ASSIGN(const auto snapshot, stores.log->newest_snapshot());
  if (!snapshot || position > snapshot->index()) return {};
  EZ_ASSIGN(const auto segments, backing.store->list(kSegmentKeys));
  for (const cluster::Entry& segment : segments) {
    if (segment_position(segment.key) < position.value) continue;
    EZ_ASSIGN(const std::string runs, read_segment(backing, stores.keys.get(), segment.key));
    std::vector<storage::HistoryRow> rows;
    for (cluster::FieldReader in(runs); in.more();) {
      EZ_ASSIGN(rows.emplace_back(), restore_archived(cluster::FieldReader(in.text()), *stores.blobs));
    }
    EZ_TRY(stores.history->append(rows, position));
  }
  return stores.history->append({}, snapshot->index());
}

void HistoryArchive::finished(const Cow<core::Run>& run) {
  const std::lock_guard lock(mutex_);
  waiting_.emplace_back(log_.applied().value + 1, run);
}

bool HistoryArchive::full() const {
  const std::lock_guard lock(mutex_);
  return waiting_.size() >= kMaxUnarchivedRuns;
}

Status HistoryArchive::flush() {
  std::unique_lock lock(mutex_);
  const auto due = waiting_;
  lock.unlock();
  for (auto next = due.begin(); next != due.end();) {
    cluster::FieldWriter runs;
    const auto first = next;
    for (; next != due.end() && runs.bytes.size() < kSegmentBytes; ++next)
      runs.text(encode_archived(*next->second));
    if (Status written = write_segment(std::prev(next)->first, runs.bytes); !written.ok()) {
      EZ_LOG(kWarning, "cluster", "history is not archived: the log is not trimmed",
             {"error", written.error().to_string()});
      term_.rest(kPausesAfterFailedSegment);
      return written;
    }
    const std::lock_guard erasing(mutex_);
    waiting_.erase(waiting_.begin(), waiting_.begin() + (next - first));
  }
  return {};
}

Status HistoryArchive::write_segment(std::uint64_t position, const std::string& runs,
                                     cluster::Transaction also) {
  const std::string name = kSegmentKeys + cluster::sortable(position) + "-" + term_.unique_name();
  const std::string packed = storage::zstd_pack(runs);
  EZ_TRY(backing_.objects->put(name, keys_ != nullptr ? keys_->seal(packed, name) : packed));
  return term_.advance(name, "", std::to_string(runs.size()), std::move(also));
}

Status HistoryArchive::prune() {
  cluster::KeyRange rest = cluster::KeyRange::below(kSegmentKeys);
  if (!pruned_.empty()) rest.from = cluster::KeyRange::only(pruned_).to;
  EZ_ASSIGN(const auto next, backing_.store->range(rest, 1));
  pruned_ = next.empty() ? "" : next.front().key;
  // Runs at history's position and behind it may not have been written here yet.
  if (next.empty() || segment_position(pruned_) >= history_.position().value) return {};
  EZ_ASSIGN(const std::string runs, read_segment(backing_, keys_, pruned_));
  cluster::FieldWriter kept;
  for (cluster::FieldReader in(runs); in.more();) {
    const std::string_view run = in.text();
    const auto row = history_.get(RunId{cluster::FieldReader(run).number()});
    if (row.ok() || row.error().code() != Code::RunNotFound) kept.text(run);
  }
  if (kept.bytes.size() == runs.size()) return {};
  const cluster::Transaction erase{.erases = {cluster::KeyRange::only(pruned_)}};
  if (kept.bytes.empty()) {
    EZ_ASSIGN(const std::string last, backing_.store->get("pruned"));
    EZ_TRY(term_.advance("pruned", last, term_.unique_name(), erase));
  } else {
    EZ_TRY(write_segment(segment_position(pruned_), kept.bytes, erase));
  }
  EZ_LOG(kInfo, "cluster", "runs that retention removed have left the archive", {"segment", pruned_});
  return backing_.objects->remove(pruned_);
}

}  // namespace ez::serving
