#include "cluster/audit/cluster_audit.h"

#include <algorithm>
#include <utility>

#include "base/random.h"
#include "base/thread_name.h"
#include "security/crypto/private_file.h"
#include "telemetry/log.h"

namespace ez::cluster {
namespace {

constexpr std::chrono::milliseconds kAuditFlushPatience{3'000}, kAfterFailedCopy{250}, kAuditUpkeep{2'000};
// After a burst of batches they come at this pace, which leaves the store to the log.
constexpr std::chrono::milliseconds kAuditBatchPace{50};
constexpr int kAuditBatchBurst = 20;
constexpr int kAuditAppendTries = 20;

}  // namespace

class ClusterAudit::Copier {
 public:
  Copier(const Backing& backing, const OwnFolder& own, const std::string& member)
      : backing_(backing),
        folder_(own.options.folder),
        public_key_(own.key.public_pem()),
        chain_(backing, own.key),
        reader_(folder_, own.key, member) {}

  [[nodiscard]] bool reads(const OwnFolder& own) const {
    return folder_ == own.options.folder && public_key_ == own.key.public_pem();
  }
  // The folder was opened again, and may have changed in between.
  void reposition() { positioned_ = false; }

  // One batch nearer to that record. Gives the last one that the store has.
  Result<std::uint64_t> copy(std::uint64_t wanted) {
    if (positioned_ && reader_.last() >= wanted) {  // an idle member looks whether the store still has all
      EZ_ASSIGN(const std::string stored, backing_.store->get(cursor_.key));
      positioned_ = stored == cursor_.value;
    }
    if (!std::exchange(positioned_, false)) EZ_TRY(position());
    if (reader_.last() < wanted) {
      EZ_ASSIGN(const auto records, reader_.next());
      EZ_TRY(append(records));
    }
    positioned_ = true;
    return reader_.last();
  }

 private:
  Status position() {
    // It belongs to the folder, which may outlive the member's name and data directory.
    const std::string id_file = folder_ + "/id";
    if (security::is_absent(id_file))
      EZ_TRY(security::replace_private_file(id_file, sortable(system_random().next()) + "\n"));
    EZ_ASSIGN(const std::string id, security::read_private_file(id_file));
    const std::string key = "audit/from/" + sortable(leading_number(id));
    EZ_ASSIGN(const std::string stored, backing_.store->get(key));
    if (key == cursor_.key && leading_number(stored) < leading_number(cursor_.value))
      backing_.witness->note_lost_write(confirmed_us_);
    cursor_ = {key, stored};
    return reader_.seek(stored);
  }

  Status append(const std::vector<std::string>& records) {
    const Entry moved{cursor_.key, reader_.cursor()};
    for (int i = 0; i < kAuditAppendTries; ++i) {
      EZ_ASSIGN(const bool done, chain_.append(records, {.conditions = {cursor_}, .puts = {moved}}));
      if (done) {
        cursor_ = moved;
        confirmed_us_ = system_clock().monotonic_us();
        return {};
      }
      EZ_ASSIGN(const std::string stored, backing_.store->get(cursor_.key));
      if (stored != cursor_.value) return position();
    }
    return Error(Code::ClusterUnreachable, "the head of the audit chain keeps moving");
  }

  const Backing& backing_;
  const std::string folder_, public_key_;
  StoredChain chain_;
  JournalReader reader_;
  Entry cursor_;
  std::int64_t confirmed_us_ = 0;
  bool positioned_ = false;
};

ClusterAudit::ClusterAudit(const Backing& backing, const Member& membership, std::string name)
    : backing_(backing),
      membership_(membership),
      name_(std::move(name)),
      copier_([this] { keep_copying(); }),
      packer_([this] { keep_packing(); }) {}

ClusterAudit::~ClusterAudit() {
  flush(kAuditFlushPatience);  // otherwise the next start copies it
  const std::lock_guard lock(mutex_);
  stop_.cancel();
  work_.notify_one();
}

void ClusterAudit::opened(const security::AuditOptions& options, const security::Key& key,
                          std::uint64_t last) {
  const std::lock_guard lock(mutex_);
  folder_ = std::make_shared<const OwnFolder>(OwnFolder{options, key});
  recorded_ = last;
  copied_ = awaited_ = 0;
  work_.notify_one();
}

void ClusterAudit::recorded(std::uint64_t last) {
  const std::lock_guard lock(mutex_);
  if (std::exchange(recorded_, last) <= copied_) work_.notify_one();
}

std::shared_ptr<const ClusterAudit::OwnFolder> ClusterAudit::own_folder() {
  const std::lock_guard lock(mutex_);
  return folder_;
}

bool ClusterAudit::flush(std::chrono::milliseconds patience) {
  std::unique_lock lock(mutex_);
  const std::uint64_t wanted = awaited_ = recorded_;
  work_.notify_one();
  progress_.wait_for(lock, patience, [&] { return copied_ >= wanted || failing_; });
  return copied_ >= wanted;
}

Result<security::AuditView> ClusterAudit::view(security::AuditPart part) {
  const bool whole = flush(kAuditFlushPatience);
  EZ_ASSIGN(security::AuditView found, StoredChain(backing_, own_folder()->key).view(part));
  EZ_ASSIGN(found.missing_members, membership_.older_members());
  if (!whole) found.missing_members.push_back(name_);
  return found;
}

void ClusterAudit::keep_copying() {
  name_thread("ez-audit-copy");
  std::shared_ptr<const OwnFolder> own;
  std::optional<Copier> copier;
  std::chrono::steady_clock::time_point due;
  std::unique_lock lock(mutex_);
  while (true) {
    work_.wait_for(lock, kAuditUpkeep, [this] { return stop_.cancelled() || recorded_ > copied_; });
    work_.wait_until(lock, due, [this] { return stop_.cancelled() || (awaited_ > copied_ && !failing_); });
    if (stop_.cancelled()) return;
    if (!folder_) continue;
    if (!copier || (own != folder_ && !copier->reads(*folder_))) copier.emplace(backing_, *folder_, name_);
    if (std::exchange(own, folder_) != folder_) copier->reposition();
    const std::uint64_t wanted = recorded_;
    lock.unlock();
    const auto reached = copier->copy(wanted);
    lock.lock();
    const auto now = std::chrono::steady_clock::now();
    if (!reached.ok()) {
      if (!failing_)
        EZ_LOG(kWarning, "cluster", "audit records wait on this member",
               {"error", reached.error().to_string()});
      due = now + kAfterFailedCopy;
    } else if (own == folder_) {
      copied_ = *reached;
      if (copied_ >= wanted)
        due = std::clamp(due, now - kAuditBatchBurst * kAuditBatchPace, now) + kAuditBatchPace;
    }
    failing_ = !reached.ok();
    progress_.notify_all();
  }
}

void ClusterAudit::keep_packing() {
  name_thread("ez-audit-pack");
  bool failed = false;
  for (bool more = false; !stop_.wait_for(more ? kAuditBatchPace : kAuditUpkeep);) {
    const auto own = own_folder();
    more = false;
    if (!own || !membership_.leader().self) continue;
    StoredChain chain(backing_, own->key);
    const std::int64_t now_ms = system_clock().now_ms();
    Result<bool> done = chain.pack(now_ms);
    if (done.ok() && !*done) done = chain.expire(now_ms - own->options.keep_ms, own->options.archive);
    if (!std::exchange(failed, !done.ok()) && !done.ok())
      EZ_LOG(kWarning, "cluster", "the audit chain is not packed", {"error", done.error().to_string()});
    more = done.ok() && *done;
  }
}

}  // namespace ez::cluster
