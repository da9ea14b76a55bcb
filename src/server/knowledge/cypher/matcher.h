// MATCH: finds the patterns of a clause, depth first, from the node that narrows the search most.
#pragma once

#include <functional>

#include "knowledge/cypher/evaluator.h"

namespace ez::knowledge::cypher {

// One namespace of a graph, as it was at one moment. Nodes and relations go by numbers above 0.
class GraphView {
 public:
  struct Edge {
    std::int64_t relation = 0;
    std::int64_t other = 0;
  };
  virtual ~GraphView() = default;
  // An empty label, id or type is any.
  [[nodiscard]] virtual Result<std::vector<std::int64_t>> nodes(std::string_view label,
                                                                std::string_view id) = 0;
  [[nodiscard]] virtual Result<std::vector<Edge>> edges(std::int64_t node, std::string_view type,
                                                        bool outgoing) = 0;
  // As values.h makes them.
  [[nodiscard]] virtual Result<Value> node(std::int64_t number) = 0;
  [[nodiscard]] virtual Result<Value> relation(std::int64_t number) = 0;
};

// Calls `found` with the row filled for each match. False, also of `found`: no more rows are wanted.
[[nodiscard]] bool match_patterns(const Clause& clause, GraphView& graph, Evaluator& evaluator, Row& row,
                                  const std::function<bool()>& found);

}  // namespace ez::knowledge::cypher
