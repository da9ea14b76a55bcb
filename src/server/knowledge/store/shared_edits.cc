#include "knowledge/store/shared_edits.h"

#include <functional>
#include <map>
#include <mutex>

#include "base/file_replica.h"
#include "base/json.h"
#include "knowledge/graph.h"
#include "storage/sqlite.h"

namespace ez::knowledge {
namespace {

constexpr char kEditsSchema[] = R"(
CREATE TABLE lessons(namespace TEXT NOT NULL, id TEXT NOT NULL, properties TEXT NOT NULL,
  PRIMARY KEY(namespace, id));
CREATE TABLE marks(name TEXT PRIMARY KEY, value INTEGER NOT NULL);)";
// 32 MiB: a write is refused well before the file is too large to be replicated.
constexpr char kEditsSettings[] = "PRAGMA secure_delete=ON; PRAGMA max_page_count=8192";
constexpr char kEditsBegunMark[] = "begun";
constexpr std::size_t kEditedNodesAtOnce = 256;

bool is_mark_of_forgetting(std::string_view name) { return name.starts_with("forgotten/"); }

// Without what Lessons counts, which changes with every task.
std::string as_written(const Node& lesson) {
  Value::Map properties = lesson.properties.as_map();
  std::erase_if(properties, [](const auto& each) {
    return each.first == "given" || each.first == "helped" || each.first == "rank" || each.first == "state";
  });
  return to_json(Value(std::move(properties)));
}

class SharedEdits final : public Store {
 public:
  SharedEdits(std::unique_ptr<Store> graph, std::string path)
      : graph_(std::move(graph)), path_(std::move(path)) {}

  Status prepare() override {
    const std::lock_guard lock(mutex_);
    EZ_TRY(graph_->prepare());
    if (!edits_) {
      EZ_ASSIGN(edits_, storage::Database::open(path_, storage::Database::Mode::kReadWrite,
                                                Code::KnowledgeUnavailable));
    }
    EZ_TRY(edits_->execute(kEditsSettings));
    EZ_TRY(edits_->ensure_schema(1, kEditsSchema));
    Marks shared;
    EZ_TRY(each_row("SELECT name, value FROM marks",
                    [&](const storage::Statement& row) { shared.emplace(row.text(0), row.integer(1)); }));
    EZ_ASSIGN(const Value own, graph_->marks());
    if (shared.erase(kEditsBegunMark) == 0) return begin_from_graph(own);
    std::erase_if(shared, [&own](const auto& mark) { return own.int_or(mark.first, -1) == mark.second; });
    if (!shared.empty()) EZ_TRY(forget_too(shared));
    return restore_lessons();
  }

  Status write(const std::string& name_space, const Change& change) override {
    const std::lock_guard lock(mutex_);
    EZ_ASSIGN(auto transaction, storage::Transaction::begin(*edits_));
    for (const Node& node : change.nodes) EZ_TRY(share_if_written(node));
    for (const NodeKey& key : change.removed) {
      if (key.label == "Lesson")
        EZ_TRY(run("DELETE FROM lessons WHERE namespace = ? AND id = ?", {name_space, key.id}));
    }
    EZ_TRY(transaction.commit());
    return graph_->write(name_space, change);
  }

  Status erase_repository(const std::string& name_space, const std::string& repository) override {
    const std::lock_guard lock(mutex_);
    EZ_TRY(run("DELETE FROM lessons WHERE namespace = ? AND properties->>'repository' = ?",
               {name_space, repository}));
    return graph_->erase_repository(name_space, repository);
  }

  Status scrub() override {
    const std::lock_guard lock(mutex_);
    EZ_TRY(edits_->execute("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)"));
    return graph_->scrub();
  }

  Status set_mark(const std::string& name, std::int64_t value) override {
    const std::lock_guard lock(mutex_);
    if (is_mark_of_forgetting(name)) EZ_TRY(share_mark(name, value));
    return graph_->set_mark(name, value);
  }

  void cancel() override { graph_->cancel(); }
  Result<Value> marks() override { return graph_->marks(); }
  Result<std::vector<std::string>> namespaces() override { return graph_->namespaces(); }
  Result<std::vector<Node>> get(const std::string& name_space, const std::string& label,
                                const std::vector<std::string>& ids) override {
    return graph_->get(name_space, label, ids);
  }
  Result<std::vector<Node>> list(const std::string& name_space, const Listing& listing) override {
    return graph_->list(name_space, listing);
  }
  Result<Table> query(const std::string& name_space, const QueryRequest& request) override {
    return graph_->query(name_space, request);
  }

 private:
  using Marks = std::map<std::string, std::int64_t>;

  Status run(std::string_view sql, std::initializer_list<std::string_view> arguments) {
    EZ_ASSIGN(storage::Statement statement, edits_->prepare(sql));
    int place = 0;
    for (const std::string_view argument : arguments) statement.bind(++place, argument);
    return statement.run();
  }

  Status each_row(std::string_view sql, const std::function<void(const storage::Statement&)>& visit) {
    EZ_ASSIGN(storage::Statement statement, edits_->prepare(sql));
    while (true) {
      EZ_ASSIGN(const bool found, statement.step());
      if (!found) return {};
      visit(statement);
    }
  }

  Status each_node(const std::string& label, const std::function<Status(const Node&)>& visit) {
    EZ_ASSIGN(const auto names, graph_->namespaces());
    for (const std::string& name_space : names) {
      for (Listing listing{label, kEditedNodesAtOnce};;) {
        EZ_ASSIGN(const auto nodes, graph_->list(name_space, listing));
        if (nodes.empty()) break;
        for (const Node& node : nodes) EZ_TRY(visit(node));
        listing.after = nodes.back().key.id;
      }
    }
    return {};
  }

  Status share_mark(const std::string& name, std::int64_t value) {
    return run("REPLACE INTO marks VALUES(?, ?)", {name, std::to_string(value)});
  }

  Status share_if_written(const Node& node) {
    if (node.key.label != "Lesson" || !is_of_person(node)) return {};
    return run(
        "INSERT INTO lessons VALUES(?1, ?2, ?3) "
        "ON CONFLICT DO UPDATE SET properties = ?3 WHERE properties <> ?3",
        {node.text("namespace"), node.key.id, as_written(node)});
  }

  // The first leader may have brought the graph of a single server.
  Status begin_from_graph(const Value& own_marks) {
    EZ_ASSIGN(auto transaction, storage::Transaction::begin(*edits_));
    EZ_TRY(each_node("Lesson", [this](const Node& lesson) { return share_if_written(lesson); }));
    for (const auto& [name, value] : own_marks.as_map()) {
      if (is_mark_of_forgetting(name)) EZ_TRY(share_mark(name, value.as_int()));
    }
    EZ_TRY(share_mark(kEditsBegunMark, 1));
    return transaction.commit();
  }

  // Everything in this graph is older than the marks that it has missed.
  Status forget_too(const Marks& missed) {
    const auto forget = [&](const Node& node) -> Status {
      const std::string name_space = node.text("namespace");
      const auto is_marked = [&](const std::string& what) {
        return missed.contains(Graph::forgotten_mark(name_space, what));
      };
      const bool of_agent = node.key.label == "Lesson" && !is_of_person(node);
      if (!is_marked(node.key.id) && !(of_agent && is_marked(node.text("task")))) return {};
      if (node.key.label == "Repository") return graph_->erase_repository(name_space, node.key.id);
      Change change{.removed = {node.key}};
      if (node.key.label == "Task") change.cleared.push_back(node.key.id);
      return graph_->write(name_space, change);
    };
    for (const char* label : {"Repository", "Task", "Lesson"}) EZ_TRY(each_node(label, forget));
    EZ_TRY(graph_->scrub());
    for (const auto& [name, value] : missed) EZ_TRY(graph_->set_mark(name, value));
    return {};
  }

  Status restore_lessons() {
    std::map<std::pair<std::string, std::string>, std::string> lacking;  // by namespace and id
    EZ_TRY(each_row("SELECT namespace, id, properties FROM lessons", [&](const storage::Statement& row) {
      lacking[{std::string(row.text(0)), std::string(row.text(1))}] = row.text(2);
    }));
    std::map<std::string, Change> changes;
    EZ_TRY(each_node("Lesson", [&](const Node& own) {
      const auto shared = lacking.find({own.text("namespace"), own.key.id});
      if (shared == lacking.end()) {
        if (is_of_person(own)) changes[own.text("namespace")].removed.push_back(own.key);
      } else if (shared->second == as_written(own)) {
        lacking.erase(shared);
      }
      return Status();
    }));
    for (const auto& [place, json] : lacking) {
      const Result<Value> properties = parse_json(json);
      if (!properties.ok() || !properties->is_map())
        return Error(Code::KnowledgeUnavailable, path_ + " is damaged: a lesson is no JSON object");
      const Node lesson{{"Lesson", place.second}, *properties};
      changes[place.first].nodes.push_back(lesson);
      add_to_repository(place.first, lesson.text("repository"), lesson.key, changes[place.first]);
    }
    for (const auto& [name_space, change] : changes) EZ_TRY(graph_->write(name_space, change));
    return {};
  }

  const std::unique_ptr<Store> graph_;
  const std::string path_;
  std::mutex mutex_;
  std::unique_ptr<storage::Database> edits_;
};

}  // namespace

std::unique_ptr<Store> with_shared_edits(std::unique_ptr<Store> graph, const std::string& data) {
  std::string path = data + "/knowledge-edits.db";
  if (!file_replica_of(path)) return graph;
  return std::make_unique<SharedEdits>(std::move(graph), std::move(path));
}

}  // namespace ez::knowledge
