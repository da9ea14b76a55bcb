// A cluster's Store in one local file, for one process and without durability. Its leases never end.
#pragma once

#include <memory>

#include "cluster/store/store.h"

namespace ez::backup {

// IO_FAILED, DISK_FULL.
[[nodiscard]] Result<std::unique_ptr<cluster::Store>> open_scratch_store(const std::string& path);

// In small pages, because values may be large.
[[nodiscard]] Status each_entry(cluster::Store& store, cluster::KeyRange keys,
                                const std::function<Status(const cluster::Entry&)>& visit);

}  // namespace ez::backup
