// Runs a query. Rows stream from clause to clause; only aggregates, DISTINCT and ORDER BY keep some.
#pragma once

#include "knowledge/cypher/matcher.h"

namespace ez::knowledge::cypher {

// At most `max_rows` lists of shown values. Errors: CYPHER_INVALID, CYPHER_LIMIT, those of the graph.
[[nodiscard]] Result<Value::List> execute(const Query& query, GraphView& graph, Evaluator& evaluator,
                                          std::size_t max_rows);

}  // namespace ez::knowledge::cypher
