// Whether the stores of a data directory belong together, as far as their marks tell: quick enough for a
// start.
#pragma once

#include "datadir/integrity/inventory.h"

namespace ez::datadir {

// `noted` is what read_inventory() gave; `found` has the marks of the logs too. At most one fault a store.
[[nodiscard]] Faults find_mismatches(const std::string& data, const Result<std::optional<Inventory>>& noted,
                                     const Inventory& found, bool server_runs = false);

// The fault of a store of store_kinds() that cannot be used as it is, and is set aside with what depends on
// it.
[[nodiscard]] Fault unusable_store(const std::string& data, std::string_view name, std::string text);

}  // namespace ez::datadir
