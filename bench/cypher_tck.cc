// The embedded store as cypher_tck.py drives it: a line {setup, query, parameters} in, a line with its table
// or its error out. The setup has the patterns of CREATE written as MATCH.
#include <iostream>
#include <map>

#include "base/json.h"
#include "knowledge/cypher/evaluator.h"
#include "knowledge/store/sqlite_store.h"
#include "storage/test_support.h"

namespace ez::knowledge {
namespace {

// Nothing when it takes more than patterns, or is no graph that the store can hold.
std::optional<Change> graph_of_setup(const std::string& setup) {
  const auto parsed = cypher::parse_query(setup + " RETURN 1", {});
  if (!parsed.ok()) return std::nullopt;
  const Cancellation never;
  cypher::Evaluator evaluator(60'000, never);
  cypher::Row row(parsed->slots);
  std::map<std::size_t, NodeKey> keys;
  std::map<std::string, int> parallel;
  Change change;
  for (const cypher::Clause& clause : parsed->clauses) {
    if (clause.where || (clause.patterns.empty() && clause.kind != cypher::Clause::kReturn))
      return std::nullopt;
    for (const cypher::Pattern& pattern : clause.patterns) {
      for (std::size_t i = 0; i < pattern.size(); i += 2) {
        const cypher::Element& node = pattern[i];
        if (node.names.size() > 1) return std::nullopt;
        const Value properties = evaluator.value_of(node.properties, row);
        const NodeKey key{node.names.empty() ? "" : node.names[0],
                          std::string(properties.string_or("id", std::to_string(1000 + node.slot)))};
        if (keys.emplace(node.slot, key).second) change.nodes.push_back({key, properties});
        if (i == 0) continue;
        const cypher::Element& between = pattern[i - 1];
        Relation made{keys[pattern[i - 2].slot], between.names.at(0), keys[node.slot],
                      evaluator.value_of(between.properties, row)};
        if (between.direction == cypher::Element::kLeft) std::swap(made.from, made.to);
        if (++parallel[made.from.id + made.type + made.to.id] > 1) return std::nullopt;
        change.relations.push_back(std::move(made));
      }
    }
  }
  return change;
}

Value play_scenario(Store& store, const std::string& name_space, const Value& scenario) {
  const auto graph = graph_of_setup(std::string(scenario.string_or("setup", "")));
  if (!graph) return Value::Map{{"error", "SETUP"}};
  EZ_CHECK(store.write(name_space, *graph).ok(), "the store cannot be written");
  const auto table = store.query(name_space, {std::string(scenario.string_or("query", "")),
                                              *scenario.find("parameters"), 10'000, 30'000});
  if (!table.ok()) return Value::Map{{"error", table.error().name()}, {"message", table.error().message()}};
  return Value::Map{{"columns", table->columns}, {"rows", table->rows}};
}

}  // namespace
}  // namespace ez::knowledge

int main() {
  const ez::storage::TemporaryFolder folder;
  const auto store = ez::knowledge::sqlite_store(folder / "knowledge.db");
  EZ_CHECK(store->prepare().ok(), "the store cannot be made");
  int number = 0;
  for (std::string line; std::getline(std::cin, line);)
    std::cout << to_json(
                     ez::knowledge::play_scenario(*store, std::to_string(++number), *ez::parse_json(line)))
              << "\n";
}
