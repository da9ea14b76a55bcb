// The master key of a data directory: a file, a passphrase or a key of Vault's transit engine.
#pragma once

#include <memory>
#include <string>

#include "security/crypto/keyring.h"
#include "security/security_file.h"

namespace ez::secrets {

// By the section `master_key`; without one it is <data>/master.key, made when something is first wrapped.
// What `master_key.previous` has wrapped is unwrapped too. Nothing is read or called before it is used.
// Errors: SECURITY_CONFIG_INVALID; in use MASTER_KEY_INVALID and those of Vault.
[[nodiscard]] Result<std::shared_ptr<const security::MasterKey>> open_master_key(
    const security::SecurityFile& file, const std::string& data);

}  // namespace ez::secrets
