// The embedded store in a cluster. Each member learns its graph from history, which lacks what people wrote
// and forgot. That goes first into a small database which the cluster replicates, and prepare() brings the
// member's graph up to it.
#pragma once

#include <memory>
#include <string>

#include "knowledge/store/store.h"

namespace ez::knowledge {

// `graph` itself, unless this server leads a cluster from that data directory.
[[nodiscard]] std::unique_ptr<Store> with_shared_edits(std::unique_ptr<Store> graph, const std::string& data);

}  // namespace ez::knowledge
