// Secrets in Vault's key/value engine, version 2: at <mount>/<prefix>/<namespace>/<name>. Nothing is cached.
#pragma once

#include "secrets/store.h"
#include "secrets/vault.h"

namespace ez::secrets {

// The client outlives it.
[[nodiscard]] std::unique_ptr<Store> vault_store(Vault& vault, std::string mount, std::string prefix);

}  // namespace ez::secrets
