#include "knowledge/store/sqlite_store.h"

#include <map>
#include <mutex>

#include "base/json.h"
#include "knowledge/cypher/executor.h"
#include "knowledge/cypher/values.h"
#include "storage/sqlite.h"

namespace ez::knowledge {
namespace {

using storage::Database;

constexpr char kGraphSchema[] = R"(
CREATE TABLE nodes(number INTEGER PRIMARY KEY, namespace TEXT NOT NULL, label TEXT NOT NULL, id TEXT NOT NULL,
  repository TEXT, properties TEXT NOT NULL, vector BLOB NOT NULL, UNIQUE(namespace, label, id));
CREATE INDEX nodes_by_repository ON nodes(namespace, repository, label, id);
CREATE TABLE relations(number INTEGER PRIMARY KEY, source INTEGER NOT NULL, type TEXT NOT NULL,
  target INTEGER NOT NULL, attempt INTEGER NOT NULL, properties TEXT NOT NULL,
  UNIQUE(source, type, target, attempt));
CREATE INDEX relations_by_target ON relations(target, type, source);
CREATE TABLE marks(name TEXT PRIMARY KEY, value INTEGER NOT NULL);
CREATE VIRTUAL TABLE texts USING fts5(text, tokenize='porter unicode61');
CREATE TRIGGER node_removed AFTER DELETE ON nodes BEGIN
  DELETE FROM relations WHERE source = old.number OR target = old.number;
END;)";

// A connection that keeps its statements.
class SqlSession {
 public:
  using OnRow = std::function<Status(const storage::Statement&)>;

  Status open(const std::string& path, Database::Mode mode) {
    if (database_) return {};
    EZ_ASSIGN(database_, Database::open(path, mode, Code::KnowledgeUnavailable));
    return {};
  }
  Database& database() { return *database_; }

  // Arguments are texts and whole numbers.
  Status run(std::string_view sql, std::initializer_list<Value> arguments, const OnRow& on_row = {}) {
    auto kept = statements_.find(sql);
    if (kept == statements_.end()) {
      EZ_ASSIGN(storage::Statement made, database_->prepare(sql));
      kept = statements_.emplace(sql, std::move(made)).first;
    }
    storage::Statement& statement = kept->second;
    int place = 0;
    for (const Value& argument : arguments)
      argument.is_int() ? statement.bind(++place, argument.as_int())
                        : statement.bind(++place, argument.as_string());
    Status status;
    while (status.ok()) {
      const Result<bool> row = statement.step();
      if (row.ok() && !*row) break;
      status = row.ok() ? on_row(statement) : Status(row.error());
    }
    statement.reset();
    return status;
  }

 private:
  std::unique_ptr<Database> database_;
  std::map<std::string, storage::Statement, std::less<>> statements_;
};

Result<Value> stored_properties(std::string_view json) {
  Result<Value> read = parse_json(json);
  if (read.ok() && read->is_map()) return read;
  return Error(Code::KnowledgeUnavailable, "knowledge.db is damaged: properties are no JSON object");
}

class SqlView final : public cypher::GraphView {
 public:
  SqlView(SqlSession& session, const std::string& name_space) : session_(session), name_space_(name_space) {}

  Result<std::vector<std::int64_t>> nodes(std::string_view label, std::string_view id) override {
    std::vector<std::int64_t> numbers;
    const std::string sql = std::string("SELECT number FROM nodes WHERE namespace = ?1 AND ?2 = ") +
                            (label.empty() ? "''" : "label") + " AND ?3 = " + (id.empty() ? "''" : "id");
    EZ_TRY(session_.run(sql, {name_space_, label, id}, [&](const storage::Statement& row) {
      numbers.push_back(row.integer(0));
      return Status();
    }));
    return numbers;
  }

  Result<std::vector<Edge>> edges(std::int64_t of, std::string_view type, bool outgoing) override {
    std::vector<Edge> found;
    const std::string sql = std::string("SELECT number, source, target FROM relations WHERE ?1 = ") +
                            (outgoing ? "source" : "target") + " AND ?2 = " + (type.empty() ? "''" : "type");
    EZ_TRY(session_.run(sql, {of, type}, [&](const storage::Statement& row) {
      found.push_back({row.integer(0), row.integer(outgoing ? 2 : 1)});
      return Status();
    }));
    return found;
  }

  Result<Value> node(std::int64_t number) override {
    Value found;
    const auto read = [&](const storage::Statement& row) -> Status {
      EZ_ASSIGN(Value properties, stored_properties(row.text(1)));
      found = cypher::node_value(number, row.text(0), std::move(properties), row.blob(2));
      return {};
    };
    EZ_TRY(session_.run("SELECT label, properties, vector FROM nodes WHERE number = ? AND namespace = ?",
                        {number, name_space_}, read));
    return found;
  }

  Result<Value> relation(std::int64_t number) override {
    Value found;
    const auto read = [&](const storage::Statement& row) -> Status {
      EZ_ASSIGN(Value properties, stored_properties(row.text(1)));
      found = cypher::relation_value(number, row.text(0), std::move(properties));
      return {};
    };
    EZ_TRY(session_.run("SELECT type, properties FROM relations WHERE number = ?", {number}, read));
    return found;
  }

 private:
  SqlSession& session_;
  const Value name_space_;
};

class SqliteStore final : public Store {
 public:
  explicit SqliteStore(std::string path) : path_(std::move(path)) {}

  Status prepare() override {
    const std::scoped_lock lock(writing_, reading_);
    EZ_TRY(writer_.open(path_, Database::Mode::kReadWrite));
    EZ_TRY(writer_.database().execute("PRAGMA secure_delete=ON; PRAGMA temp_store=MEMORY"));
    EZ_TRY(writer_.database().ensure_schema(1, kGraphSchema));
    return reader_.open(path_, Database::Mode::kReadOnly);
  }

  void cancel() override { cancel_.cancel(); }

  Status write(const std::string& name_space, const Change& change) override {
    const std::lock_guard lock(writing_);
    EZ_ASSIGN(auto transaction, storage::Transaction::begin(writer_.database()));
    for (const std::string& id : change.cleared) EZ_TRY(clear_task(name_space, id));
    for (const Node& node : change.nodes) {
      EZ_TRY(
          writer_.run("INSERT INTO nodes VALUES(NULL, ?1, ?2, ?3, ?4->>'repository', ?4, CAST(?5 AS BLOB)) "
                      "ON CONFLICT DO UPDATE SET properties = ?4, vector = excluded.vector "
                      "WHERE properties <> ?4 OR vector <> excluded.vector",
                      {name_space, node.key.label, node.key.id, to_json(node.properties), node.vector}));
      if (node.properties.find("text") == nullptr) continue;
      EZ_TRY(
          writer_.run("REPLACE INTO texts(rowid, text) SELECT number, ?4 FROM nodes "
                      "WHERE (namespace, label, id) = (?1, ?2, ?3) "
                      "AND ?4 IS NOT (SELECT text FROM texts WHERE rowid = number)",
                      {name_space, node.key.label, node.key.id, node.text("text")}));
    }
    for (const std::string& id : change.unlinked) {
      EZ_TRY(writer_.run(
          "WITH task AS (SELECT number FROM nodes WHERE (namespace, label, id) = (?, 'Task', ?)) "
          "DELETE FROM relations WHERE type = 'SIMILAR_TO' AND (source IN task OR target IN task)",
          {name_space, id}));
    }
    for (const Relation& each : change.relations) {
      EZ_TRY(writer_.run(
          "REPLACE INTO relations SELECT NULL, a.number, ?4, b.number, ?7, ?8 FROM nodes a, nodes b "
          "WHERE (a.namespace, a.label, a.id, b.namespace, b.label, b.id) = (?1, ?2, ?3, ?1, ?5, ?6)",
          {name_space, each.from.label, each.from.id, each.type, each.to.label, each.to.id,
           each.properties.int_or("attempt", 0), to_json(each.properties)}));
    }
    for (const NodeKey& key : change.removed) {
      EZ_TRY(
          writer_.run("DELETE FROM texts WHERE rowid = (SELECT number FROM nodes "
                      "WHERE (namespace, label, id) = (?, ?, ?))",
                      {name_space, key.label, key.id}));
      EZ_TRY(writer_.run("DELETE FROM nodes WHERE (namespace, label, id) = (?, ?, ?)",
                         {name_space, key.label, key.id}));
    }
    return transaction.commit();
  }

  Status erase_repository(const std::string& name_space, const std::string& repository) override {
    const std::lock_guard lock(writing_);
    EZ_ASSIGN(auto transaction, storage::Transaction::begin(writer_.database()));
    EZ_TRY(writer_.run("DELETE FROM nodes WHERE namespace = ? AND repository = ?", {name_space, repository}));
    EZ_TRY(
        writer_.run("DELETE FROM nodes WHERE namespace = ? AND label = 'Agent' AND "
                    "NOT EXISTS(SELECT 1 FROM relations WHERE source = nodes.number)",
                    {name_space}));
    EZ_TRY(writer_.database().execute("DELETE FROM texts WHERE rowid NOT IN (SELECT number FROM nodes)"));
    return transaction.commit();
  }

  // Deleted words stay in the text index, in the gaps of pages and in the write-ahead log.
  Status scrub() override {
    const std::lock_guard lock(writing_);
    EZ_TRY(writer_.database().execute("INSERT INTO texts(texts) VALUES('rebuild')"));
    return writer_.database().execute(
        "PRAGMA temp_store=FILE; VACUUM; PRAGMA temp_store=MEMORY; PRAGMA wal_checkpoint(TRUNCATE)");
  }

  Status set_mark(const std::string& name, std::int64_t value) override {
    const std::lock_guard lock(writing_);
    return writer_.run("REPLACE INTO marks VALUES(?, ?)", {name, value});
  }

  Result<Value> marks() override {
    const std::lock_guard lock(reading_);
    Value::Map all;
    EZ_TRY(reader_.run("SELECT name, value FROM marks", {}, [&](const storage::Statement& row) {
      all.emplace_back(row.text(0), row.integer(1));
      return Status();
    }));
    return Value(std::move(all));
  }

  Result<std::vector<std::string>> namespaces() override {
    const std::lock_guard lock(reading_);
    std::vector<std::string> names;
    EZ_TRY(reader_.run("SELECT DISTINCT namespace FROM nodes", {}, [&](const storage::Statement& row) {
      names.emplace_back(row.text(0));
      return Status();
    }));
    return names;
  }

  Result<std::vector<Node>> get(const std::string& name_space, const std::string& label,
                                const std::vector<std::string>& ids) override {
    std::vector<Node> nodes;
    if (ids.empty()) return nodes;
    EZ_TRY(
        read_nodes("(SELECT key AS place, value AS wanted FROM json_each(?3)) CROSS JOIN nodes "
                   "WHERE namespace = ?1 AND label = ?2 AND id = wanted ORDER BY place",
                   {name_space, label, to_json(Value::List(ids.begin(), ids.end()))}, nodes));
    return nodes;
  }

  Result<std::vector<Node>> list(const std::string& name_space, const Listing& listing) override {
    const bool searches = !listing.words.empty();
    std::string from =
        searches ? "texts(?4) CROSS JOIN nodes ON number = texts.rowid WHERE" : "nodes WHERE id > ?4 AND";
    from += listing.repository ? " repository = ?3 AND" : "";
    from +=
        std::string(" namespace = ?1 AND label = ?2 ORDER BY ") + (searches ? "rank" : "id") + " LIMIT ?5";
    std::vector<Node> nodes;
    EZ_TRY(read_nodes(
        from,
        {name_space, listing.label, listing.repository.value_or(""),
         searches ? any_of_words(listing) : listing.after, static_cast<std::int64_t>(listing.limit)},
        nodes));
    return nodes;
  }

  Result<Table> query(const std::string& name_space, const QueryRequest& request) override {
    if (request.native) {
      return Error(Code::CypherUnsupported, "native queries and queries that write need Neo4j",
                   "Change the embedded graph with `ez knowledge add`, `edit` and `forget`.");
    }
    EZ_ASSIGN(const cypher::Query parsed, cypher::parse_query(request.text, request.parameters));
    SqlSession session;  // its own, so that a slow query holds nobody up
    EZ_TRY(session.open(path_, Database::Mode::kReadOnly));
    EZ_TRY(session.database().execute("BEGIN"));
    SqlView view(session, name_space);
    cypher::Evaluator evaluator(request.timeout_ms, cancel_);
    Table table;
    EZ_ASSIGN(table.rows, cypher::execute(parsed, view, evaluator, request.max_rows + 1));
    for (const cypher::Column& column : parsed.clauses.back().columns)
      table.columns.emplace_back(column.name);
    return table;
  }

 private:
  Status clear_task(const std::string& name_space, const std::string& id) {
    std::vector<std::int64_t> others;
    const auto note = [&others](const storage::Statement& row) {
      others.push_back(row.integer(0));
      return Status();
    };
    const std::string task = "(SELECT number FROM nodes WHERE (namespace, label, id) = (?, 'Task', ?))";
    EZ_TRY(
        writer_.run("DELETE FROM relations WHERE type = 'TOUCHED' AND source = " + task + " RETURNING target",
                    {name_space, id}, note));
    EZ_TRY(writer_.run("DELETE FROM relations WHERE type IN ('SOLVED', 'FAILED', 'OF') AND target = " + task +
                           " RETURNING source",
                       {name_space, id}, note));
    for (const std::int64_t number : others) {
      EZ_TRY(
          writer_.run("DELETE FROM nodes WHERE number = ?1 "
                      "AND NOT EXISTS(SELECT 1 FROM relations WHERE target = ?1) "
                      "AND NOT EXISTS(SELECT 1 FROM relations WHERE source = ?1 AND type <> 'IN')",
                      {number}));
    }
    return {};
  }

  Status read_nodes(const std::string& from, std::initializer_list<Value> arguments,
                    std::vector<Node>& nodes) {
    const auto read = [&nodes](const storage::Statement& row) -> Status {
      EZ_ASSIGN(Value properties, stored_properties(row.text(2)));
      nodes.push_back({{std::string(row.text(0)), std::string(row.text(1))},
                       std::move(properties),
                       std::string(row.blob(3))});
      return {};
    };
    const std::lock_guard lock(reading_);
    return reader_.run("SELECT label, id, properties, vector FROM " + from, arguments, read);
  }

  const std::string path_;
  Cancellation cancel_;
  std::mutex writing_, reading_;
  SqlSession writer_, reader_;
};

}  // namespace

std::unique_ptr<Store> sqlite_store(std::string path) {
  return std::make_unique<SqliteStore>(std::move(path));
}

}  // namespace ez::knowledge
