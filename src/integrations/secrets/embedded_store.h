// The store that needs nothing else: secrets as sealed records of the data directory.
#pragma once

#include "secrets/sealed_records.h"

namespace ez::secrets {

// The records outlive it.
[[nodiscard]] std::unique_ptr<Store> embedded_store(SealedRecords& records);

}  // namespace ez::secrets
