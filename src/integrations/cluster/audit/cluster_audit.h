// ClusterAudit: copies each record of this member's audit folder into the cluster's chain, exactly once, and
// packs and expires that chain while the member leads. Threads of its own do both. Thread-safe.
//
// Flow control. The folder is the queue: recording never waits for the store. The cursor lies in the store
// and moves with the chain, so what a failover of the store loses is copied again.
#pragma once

#include "cluster/audit/journal_reader.h"
#include "cluster/audit/stored_chain.h"
#include "cluster/member/member.h"

namespace ez::cluster {

class ClusterAudit final : public security::AuditReplica {
 public:
  // The references outlive it.
  ClusterAudit(const Backing& backing, const Member& membership, std::string name);
  ~ClusterAudit() override;

  const std::string& member() const override { return name_; }
  void opened(const security::AuditOptions& options, const security::Key& key, std::uint64_t last) override;
  void recorded(std::uint64_t last) override;
  Result<security::AuditView> view(security::AuditPart part) override;

  // Waits until the store has what was recorded before the call. False: not in that time, or copying fails.
  bool flush(std::chrono::milliseconds patience);

 private:
  struct OwnFolder {
    security::AuditOptions options;
    security::Key key;
  };
  class Copier;

  [[nodiscard]] std::shared_ptr<const OwnFolder> own_folder();
  void keep_copying();
  void keep_packing();

  const Backing& backing_;
  const Member& membership_;
  const std::string name_;

  std::mutex mutex_;
  std::condition_variable work_, progress_;
  std::shared_ptr<const OwnFolder> folder_;  // null until the first opened()
  std::uint64_t recorded_ = 0, copied_ = 0, awaited_ = 0;
  bool failing_ = false;

  Cancellation stop_;
  std::jthread copier_, packer_;
};

}  // namespace ez::cluster
