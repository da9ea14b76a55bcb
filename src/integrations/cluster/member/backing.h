// Backing: the stores that a cluster stands on, opened and checked to belong to one cluster, and to the same
// as the data directory. The first server founds the cluster; it writes only after every check has passed.
#pragma once

#include <memory>

#include "cluster/log/witness.h"
#include "cluster/store/store.h"
#include "storage/object_store.h"

namespace ez::cluster {

class ChangeTap;

inline constexpr char kRestoringEntry[] = "restoring";  // the id of a backup, until the charter is there

// In the data directory of a member.
inline constexpr char kMemberFile[] = "/cluster.json";

struct BackingOptions {
  std::string store_url, blobs_url, key_file, data;
  std::uint32_t semantics = 0;  // the newest that this ez knows
};

struct Backing {
  // Errors: INVALID_ARGUMENT, CLUSTER_MISMATCH, CLUSTER_REFUSED, CLUSTER_UNREACHABLE, IO_FAILED.
  [[nodiscard]] static Result<Backing> open(const BackingOptions& options);
  // Its first step: only connects, and neither checks nor founds a cluster.
  [[nodiscard]] static Result<Backing> connect(const BackingOptions& options);

  std::unique_ptr<Store> store;
  std::unique_ptr<storage::ObjectStore> objects;
  std::shared_ptr<ChangeTap> tap;
  std::string store_shown, blobs_shown;
  std::vector<std::string> warnings;
  std::chrono::seconds lease{0};
  std::uint64_t snapshot_bytes = 0;
  std::uint32_t semantics = 0;  // that this member offers
  bool stops_on_loss = false;
  std::unique_ptr<Witness> witness = std::make_unique<Witness>();

  std::string cluster_id, directory_id;
  Entry charter;       // never changes: a store without it is not this cluster's any more
  std::string secret;  // of the members
};

// Backing::secret for that --cluster-key, which may be empty, and the charter's salt.
[[nodiscard]] Result<std::string> secret_of_cluster(const std::string& key_file, std::string_view salt);

// Takes them out of the environment, which the workers that this process starts inherit.
void unset_store_credentials();

}  // namespace ez::cluster
