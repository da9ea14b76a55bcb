// `ez recover`: makes a data directory that has lost something whole again, with what it still has.
//
// What is in the way is moved into <data>/set-aside/TIME, not removed. After a crash it is simply run again.
#pragma once

#include <string>

#include "base/result.h"
#include "storage/data_finding.h"

namespace ez::datadir {

// Without `apply` it only says what is lost. Errors: DATA_DIR_LOCKED, DATA_MISMATCH (it cannot help),
// CLUSTER_MISMATCH, those of the stores.
[[nodiscard]] Result<storage::Recovery> recover_data(const std::string& data,
                                                     const std::string& security_file, bool apply);

}  // namespace ez::datadir
