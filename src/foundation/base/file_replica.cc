#include "base/file_replica.h"

#include <mutex>

namespace ez {
namespace {

std::mutex process_replica_mutex;
std::shared_ptr<FileReplica> process_replica;

}  // namespace

void set_file_replica(std::shared_ptr<FileReplica> replica) {
  const std::lock_guard lock(process_replica_mutex);
  process_replica.swap(replica);
}

std::shared_ptr<FileReplica> file_replica_of(const std::string& path) {
  const std::lock_guard lock(process_replica_mutex);
  return process_replica && process_replica->covers(path) ? process_replica : nullptr;
}

}  // namespace ez
