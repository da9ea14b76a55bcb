// Queries as Neo4j gets them.
#pragma once

#include "knowledge/cypher/syntax.h"

namespace ez::knowledge::cypher {

// Written anew from its tree, each node held to the namespace: Neo4j never sees the caller's text, so it
// cannot read it in another way than the parser did. Constants are added to `parameters`.
[[nodiscard]] std::string confined_text(const Query& query, std::string_view name_space, Value& parameters);

// Any Cypher, with similarity(a, b) replaced by Neo4j's vector function. Errors: CYPHER_INVALID.
[[nodiscard]] Result<std::string> native_text(std::string_view source);

}  // namespace ez::knowledge::cypher
