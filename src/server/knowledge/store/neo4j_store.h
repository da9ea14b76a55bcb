// The graph in a Neo4j, 5.18 or later.
#pragma once

#include "knowledge/bolt/options.h"
#include "knowledge/store/store.h"

namespace ez::knowledge {

[[nodiscard]] std::unique_ptr<Store> neo4j_store(bolt::Options options);

}  // namespace ez::knowledge
