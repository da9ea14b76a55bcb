// AuditLog: the audit record in a folder (docs/formats/audit.md). Thread-safe.
//
// Durability. A record is with the kernel when record() returns, so it outlives the process. A thread of its
// own syncs and signs what is new once a second.
//
// Damage is never mended: the chain goes on from where it was last signed, so that a hole stays one.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "base/clock.h"
#include "base/unique_fd.h"
#include "security/audit/chain.h"
#include "security/audit/refusal_limit.h"
#include "security/audit/segments.h"

namespace ez::security {

class AuditReplica;

enum class AuditPart : std::uint8_t { kCurrent, kArchive };

struct AuditOptions {
  std::string folder{};
  std::int64_t keep_ms = 400LL * 24 * 3'600'000;
  std::uint64_t segment_bytes = 16 * 1024 * 1024;
  std::int64_t pack_after_ms = 7LL * 24 * 3'600'000;
  bool archive = true;              // false: what is older than keep_ms is deleted
  AuditReplica* replica = nullptr;  // outlives the log
};

// Copies the records of a member's folder into the chain of its cluster. Thread-safe.
class AuditReplica {
 public:
  virtual ~AuditReplica() = default;
  [[nodiscard]] virtual const std::string& member() const = 0;
  // Neither blocks. `last`: the number of the newest record in the folder.
  virtual void opened(const AuditOptions& options, const Key& key, std::uint64_t last) = 0;
  virtual void recorded(std::uint64_t last) = 0;
  [[nodiscard]] virtual Result<AuditView> view(AuditPart part) = 0;
};

class AuditLog final : public Audit {
 public:
  // `clock` outlives it. Errors: AUDIT_UNAVAILABLE, KEY_INVALID (no private Ed25519 key), IO_FAILED.
  [[nodiscard]] static Result<std::unique_ptr<AuditLog>> open(AuditOptions options, Key key, Clock& clock);
  ~AuditLog() override;

  [[nodiscard]] Status record(const AuditEvent& event) override;
  // All that was recorded is signed and on the disk. Blocks. Errors: AUDIT_UNAVAILABLE.
  [[nodiscard]] Status checkpoint();

  // What readers see, with its key: in a cluster, the cluster's chain. Blocks.
  [[nodiscard]] Result<AuditView> view(AuditPart part = AuditPart::kCurrent) const;

  [[nodiscard]] const std::string& folder() const { return options_.folder; }
  [[nodiscard]] const Key& key() const { return key_; }

 private:
  AuditLog(AuditOptions options, Key key, Clock& clock)
      : options_(std::move(options)), key_(std::move(key)), clock_(clock) {}

  [[nodiscard]] Status recover();
  [[nodiscard]] std::string fields_of(const AuditEvent& event) const;
  // True: it has packed a file, and more may be due.
  [[nodiscard]] bool pack_oldest();
  void keep_signing();
  void record_counted_refusals();
  // With mutex_:
  [[nodiscard]] Status append_record(std::string_view fields);
  [[nodiscard]] Status begin_segment();
  // With sync_mutex_:
  [[nodiscard]] Status write_head(const ChainLink& link, std::uint64_t first);
  [[nodiscard]] Status roll_when_due();
  [[nodiscard]] Status expire();
  [[nodiscard]] std::string checkpoint_line() const;  // with both

  const AuditOptions options_;
  const Key key_;
  Clock& clock_;
  UniqueFd lock_;

  std::mutex sync_mutex_;  // taken before mutex_; guards the next three
  std::optional<ChainLink> head_;
  std::uint64_t first_ = 1;
  std::int64_t segment_begun_ms_ = 0;

  std::mutex mutex_;  // guards the rest
  UniqueFd file_;     // replaced only with both
  ChainLink last_;
  std::optional<Error> sync_failure_;
  RefusalLimit refusals_;
  bool stopping_ = false;
  std::condition_variable stop_;
  std::thread signer_;
};

}  // namespace ez::security
