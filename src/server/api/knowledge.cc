// The knowledge graph: queries, lessons, forgetting, and what attempts ask of it.
#include "api/knowledge.h"

#include "api/context.h"
#include "base/fields.h"
#include "base/json.h"
#include "config/repository_source.h"
#include "knowledge/run_facts.h"
#include "knowledge/service.h"
#include "knowledge/text.h"
#include "observability/observer.h"
#include "security/lease_keys.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxCypherBytes = 32 * 1024;
constexpr std::size_t kMaxGraphAnswerBytes = 2'000'000;
constexpr std::size_t kMaxGraphPage = 200;
constexpr std::uint64_t kLessonsBody = 2 << 20;

Status post_to_knowledge(Context& context, const DeferredPtr& answer, Background KnowledgeServices::*threads,
                         const std::function<Result<Value>(knowledge::Service&)>& work) {
  KnowledgeServices* services = context.services.knowledge;
  if (services == nullptr)
    return Error(Code::WrongState, "the knowledge graph is off",
                 "Write `enabled: true` into knowledge.yaml.");
  const bool taken =
      (services->*threads).post([services, answer, work] { answer->result(200, work(*services->service)); });
  return taken ? Status() : overloaded("too many requests wait for the knowledge graph");
}

using GraphWork = std::function<Result<Value>(knowledge::Graph&, const knowledge::Editor&)>;

Status with_graph(Context& context, const Request& request, const DeferredPtr& answer,
                  const GraphWork& work) {
  const knowledge::Editor editor{std::string(request.name_space()), answer->principal(),
                                 context.services.clock.now_ms()};
  return post_to_knowledge(context, answer, &KnowledgeServices::people,
                           [editor, work](knowledge::Service& service) -> Result<Value> {
                             EZ_ASSIGN(knowledge::Graph* const graph, service.current());
                             return work(*graph, editor);
                           });
}

// Empty stands for tasks without a repository.
Result<std::string> named_repository(const std::string& given) {
  if (!given.empty()) EZ_TRY(config::parse_repository_sources(given));
  return knowledge::repository_name(given);
}

Value graph_page(const std::vector<knowledge::Node>& nodes, bool more) {
  Value::List items;
  for (const knowledge::Node& node : nodes) items.push_back(node.properties);
  return Value::Map{{"items", items}, {"next_cursor", more ? Value(nodes.back().key.id) : Value()}};
}

Value table_view(const knowledge::Table& table, std::size_t max_rows) {
  Value::List rows;
  std::size_t bytes = 0;
  for (const Value& row : table.rows) {
    bytes += to_json(row).size();
    if (rows.size() == max_rows || bytes > kMaxGraphAnswerBytes) break;
    rows.push_back(row);
  }
  return Value::Map{
      {"columns", table.columns}, {"rows", rows}, {"truncated", rows.size() < table.rows.size()}};
}

Status query_knowledge(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  knowledge::QueryRequest query{fields.text("query", kMaxCypherBytes), fields.map("parameters")};
  if (query.text.empty()) fields.fail("query", "is needed");
  query.max_rows = fields.number("limit", query.max_rows, 1, 10'000);
  query.timeout_ms = fields.number("timeout_ms", query.timeout_ms, 1, 30'000);
  query.write = fields.flag("write", false);
  query.native = fields.flag("native", false) || query.write;
  EZ_TRY(fields.done());
  if (query.native) EZ_TRY(answer->permit(Permission::kAdminWrite, "*"));
  return with_graph(
      context, request, answer,
      [answer, query](knowledge::Graph& graph, const knowledge::Editor& editor) -> Result<Value> {
        if (query.native) {
          const Value details =
              Value::Map{{"query", knowledge::single_line(knowledge::without_secrets(query.text), 1'000)},
                         {"write", query.write}};
          EZ_TRY(answer->record("knowledge.query", "knowledge", details));
        }
        const Result<knowledge::Table> table = graph.store().query(editor.name_space, query);
        if (query.write) graph.unload();
        if (!table.ok()) return table.error();
        return table_view(*table, query.max_rows);
      });
}

Status list_knowledge(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "kind", "repository", "search", "limit", "cursor"}));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  knowledge::Listing listing{"Lesson", std::min(limit, kMaxGraphPage)};
  if (const std::string* kind = request.query.find("kind"); kind != nullptr && *kind != "lessons") {
    if (*kind != "tasks" && *kind != "repositories")
      return Error(Code::RequestInvalid, "kind: must be lessons, tasks or repositories");
    listing.label = *kind == "tasks" ? "Task" : "Repository";
  }
  if (const std::string* cursor = request.query.find("cursor")) listing.after = *cursor;
  if (const std::string* repository = request.query.find("repository")) {
    EZ_ASSIGN(listing.repository, named_repository(*repository));
  }
  if (const std::string* search = request.query.find("search")) {
    listing.words = knowledge::words_of(*search);
    if (listing.words.empty())
      return Error(Code::RequestInvalid, "search: has no word that tells texts apart");
  }
  return with_graph(context, request, answer,
                    [listing](knowledge::Graph& graph, const knowledge::Editor& editor) -> Result<Value> {
                      EZ_ASSIGN(const auto nodes, graph.store().list(editor.name_space, listing));
                      return graph_page(nodes, nodes.size() == listing.limit && listing.words.empty());
                    });
}

Status show_knowledge(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "id"}));
  const std::string* named = request.query.find("id");
  if (named == nullptr) return Error(Code::RequestInvalid, "id: is needed");
  return with_graph(context, request, answer,
                    [id = *named](knowledge::Graph& graph, const knowledge::Editor& editor) -> Result<Value> {
                      EZ_ASSIGN(knowledge::Node node, graph.item(editor.name_space, id));
                      EZ_ASSIGN(const auto solutions, graph.store().get(editor.name_space, "Solution", {id}));
                      if (!solutions.empty()) node.properties.set("solution", solutions[0].properties);
                      return node.properties;
                    });
}

Status add_lessons(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string given = fields.line("repository", kMaxCypherBytes);
  const auto texts = fields.lines("texts", knowledge::kMaxLessons, knowledge::kMaxLessonBytes);
  if (texts.empty()) fields.fail("texts", "is needed");
  EZ_TRY(fields.done());
  EZ_ASSIGN(const std::string repository, named_repository(given));
  return with_graph(
      context, request, answer,
      [answer, repository, texts](knowledge::Graph& graph, const knowledge::Editor& editor) -> Result<Value> {
        EZ_TRY(answer->record("knowledge.add", "knowledge/" + repository));
        EZ_ASSIGN(const auto lessons, graph.add_lessons(editor, repository, texts));
        return graph_page(lessons, false);
      });
}

Status edit_lesson(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string text = fields.need_line("text", knowledge::kMaxLessonBytes);
  EZ_TRY(fields.done());
  const std::string id = request.parameter("id");
  return with_graph(
      context, request, answer,
      [answer, id, text](knowledge::Graph& graph, const knowledge::Editor& editor) -> Result<Value> {
        EZ_TRY(graph.item(editor.name_space, id));
        EZ_TRY(answer->record("knowledge.edit", "knowledge/" + id));
        EZ_ASSIGN(const knowledge::Node lesson, graph.edit_lesson(editor, id, text));
        return lesson.properties;
      });
}

Status forget_knowledge(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string id = fields.line("id", 256);
  const std::string given = fields.line("repository", kMaxCypherBytes);
  if (id.empty() == given.empty()) fields.fail("id", "or repository must be given, not both");
  EZ_TRY(fields.done());
  EZ_ASSIGN(const std::string repository, named_repository(given));
  return with_graph(
      context, request, answer,
      [answer, id, repository](knowledge::Graph& graph, const knowledge::Editor& editor) -> Result<Value> {
        EZ_TRY(answer->record("knowledge.forget", "knowledge/" + id + repository));
        EZ_TRY(id.empty() ? graph.forget_repository(editor, repository) : graph.forget(editor, id));
        return Value(Value::Map{{"forgotten", id + repository}});
      });
}

// Namespace and repository are those of the lease, never the caller's choice.
Status brief_attempt(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string key = fields.need_line("key", 256);
  const std::string search = fields.line("search", 16);
  const std::string text = fields.text("text", knowledge::kMaxTaskTextBytes);
  auto kind = search == "lessons" ? knowledge::Search::kLessons : knowledge::Search::kBriefing;
  if (search == "solutions") kind = knowledge::Search::kSolutions;
  if (kind == knowledge::Search::kBriefing && !search.empty())
    fields.fail("search", "must be solutions or lessons");
  EZ_TRY(fields.done());
  return post_to_knowledge(
      context, answer, &KnowledgeServices::attempts,
      [&context, key, kind, text](knowledge::Service& service) -> Result<Value> {
        const auto lease = context.services.lease_keys->read(key);
        if (!lease) return Error(Code::LeaseStale, "that is not the key of a lease");
        EZ_ASSIGN(const knowledge::Briefing briefing, service.tell(lease->fence, kind, text));
        return Value(
            Value::Map{{"text", briefing.text}, {"given", briefing.given}, {"blank", briefing.is_blank}});
      });
}

}  // namespace

Result<std::unique_ptr<KnowledgeServices>> KnowledgeServices::open(const std::string& data, bool encrypted,
                                                                   engine::Engine& engine,
                                                                   models::Gateway& gateway) {
  EZ_ASSIGN(knowledge::Config config, knowledge::load_config(data + "/knowledge.yaml"));
  if (!config.enabled.value_or(!encrypted || config.neo4j)) return std::unique_ptr<KnowledgeServices>();
  auto made = std::make_unique<KnowledgeServices>();
  made->service = std::make_shared<knowledge::Service>(std::move(config), data, engine, gateway);
  return made;
}

void KnowledgeServices::start(observability::Observer* observer) const {
  if (observer == nullptr) return service->start();
  service->start(std::bind_front(&observability::Observer::graph_updated, observer));
}

void KnowledgeServices::stop() {
  service->stop();
  people.stop();
  attempts.stop();
}

std::string_view KnowledgeServices::mode_of(const engine::WorkTask& task) const {
  const orchestration::Task& definition = task.run->definition_of(task.run->tasks[task.lease.task]);
  if (task.lease.merge || !knowledge::uses_knowledge(definition)) return "";
  // One wrong lesson would mislead all voters alike.
  return definition.quorum.is_null() ? service->mode() : "report";
}

void add_knowledge_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/knowledge", Permission::kRunRead, "List lessons, tasks or repositories",
       list_knowledge},
      {Method::kGet, "/v1/knowledge/item", Permission::kRunRead, "Show a lesson or a task", show_knowledge},
      {Method::kPost, "/v1/knowledge/query", Permission::kRunRead, "Query the knowledge graph",
       query_knowledge},
      {Method::kPost, "/v1/knowledge/lessons", Permission::kWorkflowWrite, "Add lessons", add_lessons,
       kLessonsBody},
      {Method::kPost, "/v1/knowledge/lessons/{id}", Permission::kWorkflowWrite, "Edit a lesson", edit_lesson},
      {Method::kPost, "/v1/knowledge/forget", Permission::kWorkflowWrite,
       "Forget a lesson, a task or a repository", forget_knowledge},
      {Method::kPost, "/v1/work/knowledge", Permission::kAgentWork, "Get what helps an attempt",
       brief_attempt}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
