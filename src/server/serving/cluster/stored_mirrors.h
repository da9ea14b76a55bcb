// The MirrorStore of a term: manifests in the cluster's store, objects in pieces in its object store.
#pragma once

#include <memory>

#include "cluster/log/term.h"
#include "cluster/member/backing.h"
#include "git/mirror/mirror_store.h"
#include "security/crypto/keyring.h"

namespace ez::serving {

// All outlive its calls. `keys`: null when data is not encrypted.
[[nodiscard]] std::unique_ptr<agents::MirrorStore> open_mirror_store(cluster::Backing& backing,
                                                                     cluster::Term& term,
                                                                     const security::Keyring* keys,
                                                                     const Cancellation& stopping);

}  // namespace ez::serving
