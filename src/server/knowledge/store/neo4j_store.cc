#include "knowledge/store/neo4j_store.h"

#include <map>

#include "base/ascii.h"
#include "knowledge/bolt/driver.h"
#include "knowledge/cypher/printer.h"
#include "knowledge/text.h"

namespace ez::knowledge {
namespace {

constexpr const char* kNodeLabels[] = {"Agent", "Task", "Solution", "Lesson", "File", "Repository"};

std::string keyed_node(const std::string& variable, const std::string& label, const std::string& id) {
  return "(" + variable + ":" + label + " {namespace: $namespace, id: " + id + "})";
}

Value with_vector(const Node& node) {
  Value vector;
  for (const char byte : node.vector) vector.push(int{static_cast<std::int8_t>(byte)});
  Value properties = node.properties;
  properties.set("vector", std::move(vector));
  return properties;
}

// Statements by the name of what they make.
std::map<std::string, std::string> neo4j_schema() {
  std::map<std::string, std::string> all;
  const auto add = [&all](const std::string& what, const std::string& name, const std::string& rest) {
    all[name] = "CREATE " + what + " " + name + " IF NOT EXISTS FOR " + rest;
  };
  for (const std::string label : kNodeLabels)
    add("CONSTRAINT", "ez_" + lower(label), "(n:" + label + ") REQUIRE (n.namespace, n.id) IS UNIQUE");
  add("CONSTRAINT", "ez_mark", "(n:EzMark) REQUIRE n.name IS UNIQUE");
  add("INDEX", "ez_task_id", "(n:Task) ON (n.id)");
  add("FULLTEXT INDEX", "ez_text",
      "(n:Task|Lesson) ON EACH [n.text] OPTIONS {indexConfig: {`fulltext.analyzer`: 'english'}}");
  return all;
}

class Neo4jStore final : public Store {
 public:
  explicit Neo4jStore(bolt::Options options) : driver_(std::move(options)) {}

  // As a writer, whose bookmark makes every reader wait for all that was committed before.
  Status prepare() override {
    auto missing = neo4j_schema();
    EZ_ASSIGN(const Value::List there, column("SHOW INDEXES YIELD name", {}, true));
    for (const Value& name : there) missing.erase(name.is_string() ? name.as_string() : "");
    for (const auto& [name, statement] : missing) EZ_TRY(column(statement, {}, true));
    return {};
  }

  void cancel() override { driver_.cancel(); }

  Status write(const std::string& name_space, const Change& change) override {
    std::map<std::pair<int, std::string>, Value> batches;  // rows by step and statement
    const std::string clearing =
        "MATCH " + keyed_node("n", "Task", "row") +
        "-[r:SOLVED|FAILED|TOUCHED|OF]-(other) DELETE r WITH collect(DISTINCT other) AS others "
        "UNWIND others AS other WITH other WHERE NOT (other)-[:SOLVED|FAILED|TOUCHED]-() DETACH DELETE other";
    for (const std::string& id : change.cleared) batches[{-1, clearing}].push(id);
    for (const Node& node : change.nodes)
      batches[{0, "MERGE " + keyed_node("n", node.key.label, "row.id") + " SET n = row"}].push(
          with_vector(node));
    for (const std::string& id : change.unlinked)
      batches[{1, "MATCH " + keyed_node("n", "Task", "row") + "-[r:SIMILAR_TO]-() DELETE r"}].push(id);
    for (const Relation& each : change.relations) {
      const std::string statement =
          "MATCH " + keyed_node("a", each.from.label, "row[0]") + " MATCH " +
          keyed_node("b", each.to.label, "row[1]") + " MERGE (a)-[r:" + each.type +
          (each.properties.find("attempt") != nullptr ? " {attempt: row[2].attempt}" : "") +
          "]->(b) SET r = row[2]";
      batches[{2, statement}].push(Value::List{each.from.id, each.to.id, each.properties});
    }
    for (const NodeKey& key : change.removed)
      batches[{3, "MATCH " + keyed_node("n", key.label, "row") + " DETACH DELETE n"}].push(key.id);
    bolt::Transaction transaction{{}, true};
    for (const auto& [step, rows] : batches) {
      transaction.statements.push_back(
          {"UNWIND $rows AS row " + step.second, Value::Map{{"namespace", name_space}, {"rows", rows}}});
    }
    EZ_TRY(driver_.run(transaction));
    return {};
  }

  Status erase_repository(const std::string& name_space, const std::string& repository) override {
    constexpr int kAtOnce = 1'000;
    const Value::Map given{{"namespace", name_space}, {"repository", repository}, {"limit", kAtOnce}};
    for (const std::string label : kNodeLabels) {
      const std::string statement = "MATCH (n:" + label +
                                    " {namespace: $namespace, repository: $repository}) "
                                    "WITH n LIMIT $limit DETACH DELETE n RETURN 1";
      for (bool more = true; more;) {
        EZ_ASSIGN(const Value::List gone, column(statement, given, true));
        more = gone.size() == kAtOnce;
      }
    }
    EZ_TRY(column("MATCH (n:Agent {namespace: $namespace}) WHERE NOT (n)--() DELETE n", given, true));
    return {};
  }

  Status set_mark(const std::string& name, std::int64_t value) override {
    EZ_TRY(column("MERGE (n:EzMark {name: $name}) SET n.value = $value", {{"name", name}, {"value", value}},
                  true));
    return {};
  }

  Result<Value> marks() override {
    EZ_ASSIGN(const Value::List found, column("MATCH (n:EzMark) RETURN properties(n)", {}));
    Value::Map all;
    for (const Value& mark : found) all.emplace_back(mark.string_or("name", ""), mark.int_or("value", 0));
    return Value(std::move(all));
  }

  Result<std::vector<std::string>> namespaces() override {
    EZ_ASSIGN(const Value::List found, column("MATCH (n:Task|Lesson) RETURN DISTINCT n.namespace", {}));
    std::vector<std::string> names;
    for (const Value& name : found) {
      if (name.is_string()) names.push_back(name.as_string());
    }
    return names;
  }

  Result<std::vector<Node>> get(const std::string& name_space, const std::string& label,
                                const std::vector<std::string>& ids) override {
    if (ids.empty()) return std::vector<Node>();
    return read_nodes(label,
                      "UNWIND range(0, size($ids) - 1) AS i MATCH " + keyed_node("n", label, "$ids[i]") +
                          " RETURN properties(n) ORDER BY i",
                      {{"namespace", name_space}, {"ids", Value::List(ids.begin(), ids.end())}});
  }

  Result<std::vector<Node>> list(const std::string& name_space, const Listing& listing) override {
    const bool searches = !listing.words.empty();
    std::string statement =
        searches ? "CALL db.index.fulltext.queryNodes('ez_text', $from) YIELD node AS n, score WHERE"
                 : "MATCH (n) WHERE n.id > $from AND";
    statement += listing.repository ? " n.repository = $repository AND" : "";
    statement += " n:" + listing.label + " AND n.namespace = $namespace RETURN properties(n) ORDER BY " +
                 (searches ? "score DESC" : "n.namespace, n.id") + " LIMIT $limit";
    return read_nodes(listing.label, statement,
                      {{"namespace", name_space},
                       {"repository", listing.repository.value_or("")},
                       {"from", searches ? any_of_words(listing) : listing.after},
                       {"limit", static_cast<std::int64_t>(listing.limit)}});
  }

  Result<Table> query(const std::string& name_space, const QueryRequest& request) override {
    bolt::Transaction transaction{{},
                                  request.native && request.write,
                                  static_cast<std::int64_t>(request.max_rows) + 1,
                                  request.timeout_ms};
    bolt::Statement& statement = transaction.statements.emplace_back();
    if (request.native) {
      EZ_ASSIGN(statement.text, cypher::native_text(request.text));
      statement.parameters = request.parameters;
      return driver_.run(transaction);
    }
    EZ_ASSIGN(const cypher::Query parsed, cypher::parse_query(request.text, request.parameters));
    statement.text = cypher::confined_text(parsed, name_space, statement.parameters);
    EZ_ASSIGN(Table table, driver_.run(transaction));
    table.columns.clear();
    for (const cypher::Column& each : parsed.clauses.back().columns) table.columns.emplace_back(each.name);
    return table;
  }

 private:
  // The first one of the answer.
  Result<Value::List> column(const std::string& statement, Value::Map parameters, bool writes = false) {
    bolt::Transaction transaction{{}, writes};
    transaction.statements.push_back({statement, std::move(parameters)});
    EZ_ASSIGN(const Table table, driver_.run(transaction));
    Value::List values;
    for (const Value& row : table.rows) values.push_back(row.as_list()[0]);
    return values;
  }

  Result<std::vector<Node>> read_nodes(const std::string& label, const std::string& statement,
                                       Value::Map parameters) {
    EZ_ASSIGN(const Value::List found, column(statement, std::move(parameters)));
    std::vector<Node> nodes;
    for (const Value& stored : found) {
      if (!stored.is_map()) return Error(Code::KnowledgeUnavailable, "Neo4j gave properties that are no map");
      Value::Map properties = stored.as_map();
      std::erase_if(properties, [](const auto& member) { return member.first == "vector"; });
      nodes.push_back({{label, std::string(stored.string_or("id", ""))}, std::move(properties)});
      for (const Value& part : list_at(stored, "vector"))
        nodes.back().vector += static_cast<char>(part.is_int() ? part.as_int() : 0);
    }
    return nodes;
  }

  bolt::Driver driver_;
};

}  // namespace

std::unique_ptr<Store> neo4j_store(bolt::Options options) {
  return std::make_unique<Neo4jStore>(std::move(options));
}

}  // namespace ez::knowledge
