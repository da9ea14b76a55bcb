// The secrets that a process which runs sandboxes can read itself (sandbox/known_secrets.h).
#pragma once

#include <string>

namespace ez::cli {

// Keeps them out of all that this process lends: keys and tokens in its environment, the stored keys and
// sign-ins of agents' programs, registry logins, and the token of the data directory `data`.
void guard_own_secrets(const std::string& data);

}  // namespace ez::cli
