// A Store behind a CallGuard, which bounds its calls and shows it in `ez health`. What keeps a lease goes
// past the guard: a slow call of somebody else must not cost a leader its term.
#pragma once

#include <memory>
#include <string>

#include "base/clock.h"
#include "cluster/store/store.h"

namespace ez::cluster {

// `kind` and `name` are shown. The clock outlives it.
[[nodiscard]] std::unique_ptr<Store> guarded_store(std::unique_ptr<Store> store, std::string kind,
                                                   std::string name, Clock& clock);

}  // namespace ez::cluster
