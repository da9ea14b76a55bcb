#include "security/audit/audit_log.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/thread_name.h"
#include "security/audit/archive.h"
#include "security/crypto/private_file.h"

namespace ez::security {
namespace {

constexpr std::int64_t kSegmentAgeMs = 24 * 3'600'000;

Error audit_failure(const std::string& what, int number = errno) {
  return system_error(Code::AuditUnavailable, Code::AuditUnavailable, what, number);
}

Status drop_last_bytes(int fd, std::size_t bytes) {
  if (::ftruncate(fd, ::lseek(fd, 0, SEEK_END) - static_cast<off_t>(bytes)) == 0) return {};
  return audit_failure("removing half a line of the audit record");
}

// All of it or nothing.
Status append_whole(int fd, std::string_view line) {
  for (std::size_t done = 0; done < line.size();) {
    const ssize_t written = ::write(fd, line.data() + done, line.size() - done);
    if (written >= 0) {
      done += static_cast<std::size_t>(written);
    } else if (const int number = errno; number != EINTR) {
      if (done > 0) EZ_TRY(drop_last_bytes(fd, done));
      return audit_failure("writing the audit record", number);
    }
  }
  return {};
}

Status sync_audit_file(const UniqueFd& file) {
  if (::fdatasync(file.get()) != 0) return audit_failure("syncing the audit record");
  return {};
}

Result<UniqueFd> open_audit_file(const std::string& path, int flags) {
  UniqueFd file(::open(path.c_str(), flags | O_CLOEXEC, 0600));
  if (const int number = errno; !file.valid()) return audit_failure("opening " + path, number);
  return file;
}

Result<UniqueFd> open_audit_folder(const std::string& folder) {
  (void)::mkdir(folder.c_str(), 0700);  // what is wrong shows when it is opened
  return open_audit_file(folder, O_RDONLY | O_DIRECTORY);
}

std::optional<Seal> first_seal(const std::string& path, SealKind kind, const Key& key) {
  return signed_seal(first_audit_line(path), kind, key);
}

struct AuditEnd {
  ChainLink last;
  bool reaches_head = false;
  std::size_t torn_bytes = 0;
};

Result<AuditEnd> find_audit_end(const std::vector<AuditSegment>& segments, const ChainLink& head) {
  AuditEnd end;
  const auto visit = [&](std::string_view line) {
    if (const auto record = parse_record_line(line)) {
      end.last.seq = record->seq;
      end.last.hash = record->hash;
    } else if (const auto seal = parse_seal_line(line)) {
      end.last = seal->link;
      end.reaches_head = end.reaches_head || seal->link == head;
    }
    return true;
  };
  for (std::size_t i = 0; i < segments.size(); ++i) {
    if (i + 1 < segments.size() && segments[i + 1].first <= head.seq) continue;
    EZ_ASSIGN(end.torn_bytes, read_audit_lines(segments[i].path, visit));
  }
  return end;
}

}  // namespace

Result<std::unique_ptr<AuditLog>> AuditLog::open(AuditOptions options, Key key, Clock& clock) {
  if (!key.is_private() || key.type() != KeyType::kEd25519)
    return Error(Code::KeyInvalid, "the key of the audit record must be a private Ed25519 key");
  std::unique_ptr<AuditLog> log(new AuditLog(std::move(options), std::move(key), clock));
  EZ_ASSIGN(log->lock_, open_audit_folder(log->folder()));
  if (::flock(log->lock_.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    return Error(Code::AuditUnavailable, "another server writes to " + log->folder(),
                 "Give each server an audit folder of its own.");
  }
  EZ_TRY(log->recover());
  EZ_TRY(log->expire());  // before anything is appended: it may be what makes room
  EZ_TRY(log->checkpoint());
  (void)log->pack_oldest();
  if (AuditReplica* replica = log->options_.replica)
    replica->opened(log->options_, log->key_, log->last_.seq);
  log->signer_ = std::thread(&AuditLog::keep_signing, log.get());
  return log;
}

AuditLog::~AuditLog() {
  if (!signer_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  stop_.notify_one();
  signer_.join();
  record_counted_refusals();
  (void)checkpoint();  // otherwise the next start signs it
}

Status AuditLog::recover() {
  EZ_ASSIGN(const std::vector<AuditSegment> segments, list_audit_segments(folder()));
  if (const auto head = first_seal(audit_head_path(folder()), SealKind::kHead, key_)) {
    head_ = head->link;
    first_ = head->first;
  }
  const ChainLink promised = head_.value_or(ChainLink{});
  EZ_ASSIGN(const AuditEnd end, find_audit_end(segments, promised));
  const bool whole = head_ ? end.reaches_head : end.last.seq == 0;
  last_ = end.last.seq > promised.seq ? end.last : promised;
  if (segments.empty() || segments.back().path.ends_with(kPackedAuditSuffix)) {
    EZ_TRY(begin_segment());
  } else {
    const AuditSegment& newest = segments.back();
    EZ_ASSIGN(file_, open_audit_file(newest.path, O_WRONLY | O_APPEND));
    // Half a line behind all that was signed is what a crash leaves; any other is evidence.
    if (end.torn_bytes > 0)
      EZ_TRY(whole ? drop_last_bytes(file_.get(), end.torn_bytes) : append_whole(file_.get(), "\n"));
    if (newest.bytes == end.torn_bytes) EZ_TRY(append_whole(file_.get(), checkpoint_line()));
    segment_begun_ms_ = first_seal(newest.path, SealKind::kCheckpoint, key_).value_or(Seal{}).at_ms;
  }
  if (whole) return {};
  return record({.principal = "ez",
                 .action = "audit.damaged",
                 .reason = head_ ? "the checkpoint of record " + std::to_string(promised.seq) + " was missing"
                                 : "the head was missing, or not signed with this key"});
}

Result<AuditView> AuditLog::view(AuditPart part) const {
  if (options_.replica != nullptr) return options_.replica->view(part);
  const std::string path = part == AuditPart::kArchive ? audit_archive_path(folder()) : folder();
  AuditView found;
  if (part == AuditPart::kCurrent || !is_absent(path)) {
    EZ_ASSIGN(found, view_audit_folder(path));
  }
  found.key = key_;
  return found;
}

std::string AuditLog::fields_of(const AuditEvent& event) const {
  return record_fields(event, clock_.now_ms(),
                       options_.replica != nullptr ? options_.replica->member() : std::string_view());
}

Status AuditLog::record(const AuditEvent& event) {
  const std::string fields = fields_of(event);
  const std::lock_guard lock(mutex_);
  if (sync_failure_) return *sync_failure_;
  if (!event.allowed && !refusals_.admit(event)) return {};
  return append_record(fields);
}

Status AuditLog::append_record(std::string_view fields) {
  ChainLink link = next_link(last_, fields);
  EZ_TRY(append_whole(file_.get(), record_line(link, fields)));
  last_ = std::move(link);
  if (options_.replica != nullptr) options_.replica->recorded(last_.seq);
  return {};
}

void AuditLog::record_counted_refusals() {
  const std::lock_guard lock(mutex_);
  for (const AuditEvent& event : refusals_.close_minute()) (void)append_record(fields_of(event));
}

std::string AuditLog::checkpoint_line() const {
  return seal_line({SealKind::kCheckpoint, last_, first_, clock_.now_ms()}, key_);
}

Status AuditLog::checkpoint() {
  const std::lock_guard syncing(sync_mutex_);
  std::unique_lock lock(mutex_);
  if (head_ == last_) return {};
  const ChainLink link = last_;
  if (link.seq > 0) EZ_TRY(append_whole(file_.get(), checkpoint_line()));  // the first file begins with one
  lock.unlock();
  Status status = sync_audit_file(file_);
  if (status.ok()) status = write_head(link, first_);
  lock.lock();
  sync_failure_ = status.ok() ? std::nullopt : std::optional(status.error());
  lock.unlock();
  return status.ok() ? roll_when_due() : status;
}

// In place and within one sector: whole or not at all, and it needs no room on a full disk.
Status AuditLog::write_head(const ChainLink& link, std::uint64_t first) {
  const std::string line = seal_line({SealKind::kHead, link, first, clock_.now_ms()}, key_);
  EZ_ASSIGN(const UniqueFd parent, open_audit_folder(folder()));
  EZ_ASSIGN(const UniqueFd file, open_audit_file(audit_head_path(folder()), O_WRONLY | O_CREAT));
  const auto size = static_cast<ssize_t>(line.size());
  if (::write(file.get(), line.data(), line.size()) != size || ::ftruncate(file.get(), size) != 0)
    return audit_failure("writing the head of the audit record");
  EZ_TRY(sync_audit_file(file));
  if (!head_) EZ_TRY(sync_audit_file(parent));
  head_ = link;
  first_ = first;
  return {};
}

Status AuditLog::begin_segment() {
  const std::string path = audit_segment_path(folder(), last_.seq + 1);
  EZ_ASSIGN(const UniqueFd parent, open_audit_folder(folder()));
  EZ_ASSIGN(UniqueFd next, open_audit_file(path, O_WRONLY | O_APPEND | O_CREAT | O_EXCL));
  Status status = append_whole(next.get(), checkpoint_line());
  if (status.ok()) status = sync_audit_file(parent);
  if (!status.ok()) {
    (void)::unlink(path.c_str());
    return status;
  }
  file_ = std::move(next);
  segment_begun_ms_ = clock_.now_ms();
  return {};
}

Status AuditLog::roll_when_due() {
  struct stat facts {};
  if (::fstat(file_.get(), &facts) != 0) return audit_failure("looking at the audit record");
  const bool due = facts.st_nlink == 0 ||
                   static_cast<std::uint64_t>(facts.st_size) >= options_.segment_bytes ||
                   clock_.now_ms() - segment_begun_ms_ >= kSegmentAgeMs;
  if (!due) return {};
  {
    const std::lock_guard lock(mutex_);
    if (::access(audit_segment_path(folder(), last_.seq + 1).c_str(), F_OK) == 0)
      return {};                     // holds no record
    EZ_TRY(sync_audit_file(file_));  // a newer file must not outlive the end of an older one
    EZ_TRY(begin_segment());
  }
  return expire();
}

// A file goes when the one after it was begun longer ago than records are kept. The head says so first.
Status AuditLog::expire() {
  if (!head_) return {};
  EZ_ASSIGN(const std::vector<AuditSegment> segments, list_audit_segments(folder()));
  std::size_t old = 0;
  for (; old + 1 < segments.size(); ++old) {
    const auto next = first_seal(segments[old + 1].path, SealKind::kCheckpoint, key_);
    if (!next || next->link.seq + 1 != segments[old + 1].first || next->link.seq > head_->seq ||
        next->at_ms > clock_.now_ms() - options_.keep_ms)
      break;
    // What cannot be archived stays where it is.
    if (options_.archive && !archive_audit_segment(folder(), segments[old], *next, key_).ok()) break;
  }
  if (old == 0) return {};
  EZ_TRY(write_head(*head_, segments[old].first));
  for (std::size_t i = 0; i < old; ++i) {
    if (::unlink(segments[i].path.c_str()) != 0) return audit_failure("removing an old audit file");
  }
  AuditEvent event = expiry_event(first_, options_.archive);
  if (options_.replica != nullptr) event.resource = "member/" + options_.replica->member();
  return record(event);
}

bool AuditLog::pack_oldest() {
  const std::lock_guard syncing(sync_mutex_);
  const auto segments = list_audit_segments(folder());
  for (std::size_t i = 1; segments.ok() && i < segments->size(); ++i) {
    const AuditSegment& closed = (*segments)[i - 1];
    if (closed.path.ends_with(kPackedAuditSuffix)) continue;
    const auto next = first_seal((*segments)[i].path, SealKind::kCheckpoint, key_);
    if (next)
      return next->at_ms <= clock_.now_ms() - options_.pack_after_ms && pack_audit_segment(closed).ok();
  }
  return false;
}

void AuditLog::keep_signing() {
  name_thread("ez-audit");
  bool packing = true;
  for (std::uint64_t second = 1;; ++second) {
    {
      std::unique_lock lock(mutex_);
      if (stop_.wait_for(lock, std::chrono::seconds(1), [this] { return stopping_; })) return;
    }
    if (second % 60 == 0) record_counted_refusals();
    (void)checkpoint();  // tried again in a second; meanwhile record() tells what is wrong
    if (packing || second % 60 == 0) packing = pack_oldest();
  }
}

}  // namespace ez::security
