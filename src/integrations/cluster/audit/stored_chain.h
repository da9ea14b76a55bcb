// The audit chain of a cluster (docs/formats/audit.md). Any member appends a signed batch to the Store, on
// the condition that the head has not moved. Batches are later packed into segments, which are objects.
//
// One thread at a time; several instances may share a store. Errors: those of the stores.
#pragma once

#include "cluster/member/backing.h"
#include "security/audit/audit_log.h"

namespace ez::cluster {

class StoredChain {
 public:
  // `own_key` becomes the cluster's when that has none yet.
  StoredChain(const Backing& backing, security::Key own_key)
      : backing_(backing), store_(*backing.store), key_(std::move(own_key)) {}

  // `records`: the fields of each. False: the head has moved, or a condition of `also` does not hold.
  [[nodiscard]] Result<bool> append(const std::vector<std::string>& records, Transaction also);
  // Its segments load from the backing, and do not need this object.
  [[nodiscard]] Result<security::AuditView> view(security::AuditPart part);

  // Each does one segment when it is due. True: call it again.
  [[nodiscard]] Result<bool> pack(std::int64_t now_ms);
  [[nodiscard]] Result<bool> expire(std::int64_t before_ms, bool archive);

 private:
  [[nodiscard]] Status load_key();
  [[nodiscard]] Status load_head();
  [[nodiscard]] Status find_end();

  const Backing& backing_;
  Store& store_;
  security::Key key_;
  std::string head_line_;  // as stored
  security::Seal head_;
  bool current_ = false;  // the two above, as far as is known
  bool end_found_ = false, damaged_ = false;
};

}  // namespace ez::cluster
