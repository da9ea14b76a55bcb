// The stores into which the backup of a cluster is restored. The charter is written last, so no member joins
// half a cluster; it has a new id, so no member joins with a data directory from before.
#pragma once

#include "backup/restore/restoration.h"
#include "cluster/member/backing.h"

namespace ez::backup {

class ClusterTarget {
 public:
  explicit ClusterTarget(Restoration& work) : work_(work) {}

  // In this order. CLUSTER_MISMATCH: the command's stores are not empty, or its cluster key is another.
  // False: an earlier restore has filled the data directory and opened these stores, so members may use them.
  [[nodiscard]] Result<bool> claim(bool was_filled);
  [[nodiscard]] Status fill(const std::string& data);
  [[nodiscard]] Status open_for_members();

  // Instead: restores into a store in that folder, and opens it as a leader would.
  [[nodiscard]] Status rehearse(const std::string& data);

 private:
  [[nodiscard]] Status read_charter();
  [[nodiscard]] Result<std::string> contents(const Item& item) const;
  [[nodiscard]] Status put_entry(const Item& item);
  [[nodiscard]] Status put_object(const Item& item, const std::string& file);

  Restoration& work_;
  cluster::Backing backing_;
  Value charter_;
};

// Takes the lead of a scratch store and reads all that it holds. An error means damage, unless it is that of
// the master key or the disk.
[[nodiscard]] Status examine_cluster(Restoration& work, cluster::Backing& backing, const std::string& data);

}  // namespace ez::backup
