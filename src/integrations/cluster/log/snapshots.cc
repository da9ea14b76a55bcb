#include "cluster/log/snapshots.h"

#include "cluster/store/fields.h"
#include "storage/zstd_stream.h"
#include "telemetry/log.h"

namespace ez::cluster {
namespace {
constexpr std::size_t kSnapshotPieceBytes = 8 * 1024 * 1024;
constexpr int kPausesAfterFailedSnapshot = 100;  // its owner tries again at once
}  // namespace

class Snapshots::Reader final : public log::SnapshotReader {
 public:
  Reader(storage::ObjectStore& objects, Kept kept) : objects_(objects), kept_(std::move(kept)) {}
  LogIndex index() const override { return LogIndex{kept_.index}; }
  Epoch epoch() const override { return kept_.epoch; }

  Result<std::string> read(std::size_t limit) override {
    if (offset_ == piece_.size() && next_ < kept_.pieces) {
      const auto packed = objects_.get(kept_.prefix + std::to_string(next_));
      if (!packed.ok()) return packed.error().in("the snapshot at record " + std::to_string(kept_.index));
      EZ_ASSIGN(piece_, storage::zstd_unpack(*packed, kSnapshotPieceBytes, Code::SnapshotDamaged));
      offset_ = 0;
      ++next_;
    }
    std::string bytes = piece_.substr(offset_, limit);
    offset_ += bytes.size();
    return bytes;
  }

 private:
  storage::ObjectStore& objects_;
  const Kept kept_;
  std::string piece_;
  std::size_t offset_ = 0;
  std::uint64_t next_ = 0;
};

class Snapshots::Writer final : public log::SnapshotWriter {
 public:
  Writer(Snapshots& owner, Term& term, Kept kept) : owner_(owner), term_(term), kept_(std::move(kept)) {}
  ~Writer() override { owner_.writing_ = false; }

  Status write(std::string_view bytes) override {
    while (!bytes.empty()) {
      const std::string_view fits = bytes.substr(0, kSnapshotPieceBytes - piece_.size());
      bytes.remove_prefix(fits.size());
      if (piece_.append(fits).size() == kSnapshotPieceBytes) EZ_TRY(upload());
    }
    return {};
  }

  Status commit() override {
    if (!piece_.empty()) EZ_TRY(upload());
    return told(owner_.publish(kept_, term_));
  }

 private:
  Status upload() {
    const std::string name = kept_.prefix + std::to_string(kept_.pieces++);
    return told(owner_.objects_.put(name, storage::zstd_pack(std::exchange(piece_, {}))));
  }

  Status told(Status status) {
    if (status.ok()) return status;
    EZ_LOG(kWarning, "cluster", "no snapshot: the log is not trimmed", {"error", status.error().to_string()});
    term_.rest(kPausesAfterFailedSnapshot);
    return status;
  }

  Snapshots& owner_;
  Term& term_;
  Kept kept_;
  std::string piece_;
};

Status Snapshots::load(Store& store) {
  EZ_ASSIGN(stored_, store.get(key_));
  if (stored_.empty()) return {};
  FieldReader in(stored_);
  for (Kept* kept : {&oldest_, &newest_})
    *kept = {in.number(), Epoch{in.number()}, std::string(in.text()), in.number()};
  if (in.failed())
    return Error(Code::SnapshotDamaged, "the entry " + key_ + " of the cluster's store is damaged");
  return {};
}

Snapshots::Kept Snapshots::newest() const {
  const std::lock_guard lock(mutex_);
  return newest_;
}

Snapshots::Kept Snapshots::oldest() const {
  const std::lock_guard lock(mutex_);
  return oldest_;
}

std::unique_ptr<log::SnapshotReader> Snapshots::read(Kept kept) const {
  return kept.index == 0 ? nullptr : std::make_unique<Reader>(objects_, std::move(kept));
}

Result<std::unique_ptr<log::SnapshotWriter>> Snapshots::begin(LogIndex index, Epoch epoch, Term& term,
                                                              std::optional<Transaction> leap) {
  if (writing_.exchange(true)) return Error(Code::Overloaded, "another snapshot is being written");
  leap_ = std::move(leap);
  const std::string prefix = key_ + "/" + sortable(index.value) + "-" + term.unique_name() + ".";
  std::unique_ptr<log::SnapshotWriter> writer =
      std::make_unique<Writer>(*this, term, Kept{index.value, epoch, prefix, 0});
  if (index.value <= newest().index)
    return Error(Code::InvalidArgument, "there is a snapshot as new as that");
  return writer;
}

Status Snapshots::publish(const Kept& added, Term& term) {
  const Kept previous = stored_.empty() || leap_ ? added : newest();
  FieldWriter out;
  for (const Kept* kept : {&previous, &added})
    out.number(kept->index).number(kept->epoch.value).text(kept->prefix).number(kept->pieces);
  EZ_TRY(term.advance(key_, stored_, out.bytes, leap_.value_or(Transaction{})));
  stored_ = out.bytes;
  {
    const std::lock_guard lock(mutex_);
    oldest_ = previous;
    newest_ = added;
  }
  (void)remove_outdated();  // or the next one does
  return {};
}

// Names sort by index: what a later leader writes is never among these.
Status Snapshots::remove_outdated() {
  EZ_ASSIGN(const auto objects, objects_.list(key_ + "/", ""));
  for (const storage::ObjectInfo& object : objects) {
    if (object.name < key_ + "/" + sortable(oldest().index)) EZ_TRY(objects_.remove(object.name));
  }
  return {};
}

}  // namespace ez::cluster
