// Encryption at rest for any provider of the log: records and snapshots are sealed above it, so its
// checksums, recovery and inspection need no key. What was written before there were keys stays readable.
#pragma once

#include <memory>
#include <string>

#include "log/log.h"
#include "security/crypto/keyring.h"

namespace ez::datadir {

// The keys outlive the log; null: nothing is sealed. `name` keeps the records of two logs apart. A record
// that does not open fails the log with DECRYPTION_FAILED.
[[nodiscard]] std::unique_ptr<log::Log> encrypted_log(std::unique_ptr<log::Log> inner,
                                                      const security::Keyring* keys, std::string name);

}  // namespace ez::datadir
