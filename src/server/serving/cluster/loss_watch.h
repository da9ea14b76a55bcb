// LossWatch: notices that the cluster's store has lost what this member saw, tells the other members, and
// sets the local copies aside (docs/operate/cluster.md). The witness outlives the process in
// seen.json. One thread.
#pragma once

#include "cluster/member/member.h"

namespace ez::serving {

class LossWatch {
 public:
  LossWatch(cluster::Backing& backing, std::string data, std::string member);

  // Before the member follows or leads, while its history is closed.
  // Errors besides the store's: CLUSTER_MISMATCH (with on_loss=stop, until `ez cluster recover`).
  [[nodiscard]] Status admit();
  // The member has to give up its role and be admitted again. Does not ask the store.
  [[nodiscard]] bool alarmed(const cluster::Member& member) const;
  // Writes the witness when it has changed.
  void save();

 private:
  [[nodiscard]] Status report(const cluster::StoreLoss& loss, const std::string& stored);
  [[nodiscard]] Status set_history_aside(std::int64_t loss_ms) const;

  cluster::Backing& backing_;
  cluster::Witness& witness_;
  const std::string data_, member_;
  std::int64_t known_loss_ms_ = 0;
  Value saved_;
};

}  // namespace ez::serving
