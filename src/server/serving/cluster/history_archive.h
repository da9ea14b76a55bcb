// The history of a cluster behind its trimmed log. Before each snapshot the leader uploads the runs that have
// finished since the last one, as segments; a key of the store names each. A member whose history is older
// than the snapshot reads the segments that it lacks.
#pragma once

#include <deque>
#include <mutex>

#include "cluster/log/replicated_log.h"
#include "cluster/member/backing.h"
#include "datadir/stores.h"
#include "serving/cluster/number_witness.h"

namespace ez::serving {

// Brings history and the references to blobs up to the log's newest snapshot.
// CLUSTER_UNREACHABLE: history is ahead of the log, which the witness then knows.
[[nodiscard]] Status catch_up_history(cluster::Backing& backing, datadir::Stores& stores);

class HistoryArchive final : public NumberWitness {
 public:
  HistoryArchive(cluster::Backing& backing, cluster::Term& term, const cluster::ReplicatedLog& log,
                 const datadir::Stores& stores)
      : NumberWitness(*backing.witness),
        backing_(backing),
        term_(term),
        log_(log),
        history_(*stores.history),
        keys_(stores.keys.get()) {}

  void finished(const Cow<core::Run>& run) override;
  bool full() const override;
  Status flush() override;

  // Takes the runs that retention has removed out of the next segment. One thread at a time.
  [[nodiscard]] Status prune();

 private:
  [[nodiscard]] Status write_segment(std::uint64_t position, const std::string& runs,
                                     cluster::Transaction also = {});

  cluster::Backing& backing_;
  cluster::Term& term_;
  const cluster::ReplicatedLog& log_;
  storage::History& history_;
  const security::Keyring* const keys_;
  std::string pruned_;  // the key of the segment that was looked at last
  mutable std::mutex mutex_;
  std::deque<std::pair<std::uint64_t, Cow<core::Run>>> waiting_;  // with the record that finished each
};

}  // namespace ez::serving
