#include "serving/cluster/member_stores.h"

#include <unistd.h>

#include "datadir/format/encrypted_log.h"
#include "security/crypto/private_file.h"
#include "serving/cluster/history_archive.h"

namespace ez::serving {

Result<cluster::ReplicatedLog*> open_member_stores(const std::string& data, cluster::Backing& backing,
                                                   const std::shared_ptr<cluster::Term>& term,
                                                   datadir::Stores& stores) {
  const auto open_log = [&](const char* name) {
    return cluster::ReplicatedLog::open(*backing.store, *backing.objects, system_clock(), name, term);
  };
  // References come back with history; without them a leader would take blobs for unused.
  if (security::is_absent(data + "/blobs.db")) {
    for (const char* file : {"/history.db-wal", "/history.db-shm", "/history.db"})
      ::unlink((data + file).c_str());
  }
  EZ_TRY(datadir::open_projections(data, system_clock(), stores));
  stores.blobs->share_with(*backing.objects);
  stores.logs->share_with(*backing.objects);
  EZ_ASSIGN(auto commands, open_log("commands"));
  cluster::ReplicatedLog* const provider = commands.get();
  provider->report_to(*backing.witness);
  stores.log = datadir::encrypted_log(std::move(commands), stores.keys.get(), "log");
  EZ_TRY(catch_up_history(backing, stores));
  if (!stores.blobs->references_trusted()) EZ_TRY(stores.blobs->trust_references());
  if (!term) return provider;
  queue::EmbeddedOptions small;
  small.snapshot_bytes = backing.snapshot_bytes;
  small.move_bytes = 8 * backing.snapshot_bytes;
  EZ_ASSIGN(auto messages, open_log("queue"));
  EZ_ASSIGN(stores.queue,
            queue::EmbeddedBus::open(datadir::encrypted_log(std::move(messages), stores.keys.get(), "queue"),
                                     small));
  EZ_TRY(datadir::empty_uploads(data));
  return provider;
}

}  // namespace ez::serving
