// ez knowledge list, show, add, edit, forget, export, import and query.
#include <algorithm>
#include <filesystem>

#include "base/ascii.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/output_file.h"
#include "base/utf8.h"
#include "base/value_members.h"
#include "cli/agents_md.h"
#include "cli/commands/commands.h"
#include "cli/first_use.h"
#include "cli/repository.h"
#include "cli/saved_text.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "config/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxAgentsMdBytes = 2 << 20;
constexpr std::size_t kMaxLessonLine = 1'000;
constexpr std::int64_t kMaxKnowledgeRows = 10'000;
constexpr OptionSpec kKnowledgeJson{"--json", "", "as JSON"};
constexpr OptionSpec kLessonRepository{"--repository", "REPO",
                                       "a folder or an address (default: the one here)"};

// A folder of this machine is named as a run names it; anything else is the server's to read.
Result<std::string> repository_argument(const Arguments& arguments) {
  const std::string given = arguments.text("repository", ".");
  std::error_code failed;
  if (!std::filesystem::is_directory(given, failed)) return given;
  const std::string top = repository_of(given);
  if (top.empty() && given.starts_with('/')) return given;  // a bare one
  if (top.empty())
    return Error(Code::InvalidArgument, given + " is in no git repository", "Name one with --repository.");
  return top;
}

std::string graph_cell(const Value* value) {
  if (value == nullptr) return "-";
  const Value* properties = value->find("properties");
  if (const Value::List& labels = list_at(*value, "labels"); properties != nullptr && !labels.empty())
    return "(:" + graph_cell(&labels[0]) + " " + graph_cell(properties->find("id")) + ")";
  return printable(value->is_string() ? value->as_string() : to_json(*value));
}

void sort_by_rank(Value::List& items) {
  const auto rank = [](const Value& item) {
    const Value* found = item.find("rank");
    return found != nullptr && found->is_double() ? found->as_double() : 0;
  };
  std::stable_sort(items.begin(), items.end(),
                   [&](const Value& a, const Value& b) { return rank(a) > rank(b); });
}

std::string knowledge_table(const std::string& kind, const Value::List& items) {
  std::vector<std::vector<std::string>> rows{{"ID", "STATE", "RANK", "GIVEN", "HELPED", "SOURCE", "TEXT"}};
  if (kind == "tasks") rows[0] = {"ID", "STATE", "AT", "TEXT"};
  if (kind == "repositories") rows[0] = {"REPOSITORY"};
  for (const Value& item : items) {
    rows.emplace_back();
    for (const std::string& head : rows[0])
      rows.back().push_back(
          clipped(graph_cell(item.find(lower(head))), head == "TEXT" ? 100 : kMaxLessonLine));
  }
  return items.empty() ? "No " + kind + ".\n" : table_text(rows);
}

Result<int> list_knowledge(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t limit, arguments.number("limit", 1'000, 1, 100 * kMaxKnowledgeRows));
  const std::string kind = arguments.text("KIND", "lessons");
  std::string target = "/v1/knowledge?kind=" + encode(kind);
  if (arguments.has("search")) target += "&search=" + encode(arguments.text("search"));
  if (arguments.has("repository")) {
    EZ_ASSIGN(const std::string repository, repository_argument(arguments));
    target += "&repository=" + encode(repository);
  }
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(Value::List items, list_all(*api, target, static_cast<std::size_t>(limit)));
  if (!arguments.has("search")) sort_by_rank(items);
  if (std::ssize(items) == limit) session.err << "There may be more: --limit.\n";
  return session.print_answer(arguments, Value::Map{{"items", items}}, knowledge_table(kind, items));
}

Result<int> show_knowledge(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value item, api->get("/v1/knowledge/item?id=" + encode(arguments.text("ID"))));
  const Value* solution = item.find("solution");
  std::vector<std::vector<std::string>> rows;
  for (const char* name :
       {"id", "text", "repository", "state", "at", "rank", "given", "helped", "source", "by", "task",
        "attempt", "outcome", "refusal", "agent", "commit", "outline", "check", "cost_microusd"}) {
    const Value* found = item.find(name);
    if (found == nullptr && solution != nullptr) found = solution->find(name);
    if (found != nullptr && *found != "") rows.push_back({name, graph_cell(found)});
  }
  return session.print_answer(arguments, item, table_text(rows));
}

Result<int> send_lessons(Session& session, const Arguments& arguments,
                         const std::vector<std::string>& texts) {
  for (const std::string& text : texts) {
    if (text.size() > kMaxLessonLine)
      return Error(Code::InvalidArgument, "\"" + clipped(text, 60) + "\" has more than 1000 bytes",
                   "Split it; nothing was added.");
  }
  EZ_ASSIGN(const std::string repository, repository_argument(arguments));
  EZ_TRY(create_data_directory(session, arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const Value body =
      Value::Map{{"repository", repository}, {"texts", Value::List(texts.begin(), texts.end())}};
  EZ_ASSIGN(const Value answer, api->post("/v1/knowledge/lessons", body));
  const Value::List& items = list_at(answer, "items");
  return session.print_answer(arguments, answer,
                              knowledge_table("lessons", Value::List(items.begin(), items.end())));
}

Result<int> add_lesson(Session& session, const Arguments& arguments) {
  return send_lessons(session, arguments, {printable(arguments.text("TEXT"))});
}

Status check_saved_as_utf8(const std::string& file, std::string_view text) {
  for (std::size_t line = 1; !text.empty();) {
    const std::size_t length = utf8_sequence_length(text);
    if (length == 0 || text[0] == '\0')
      return Error(Code::InvalidArgument, file + ":" + std::to_string(line) + ": this is not UTF-8",
                   "Save the file as UTF-8; nothing was added.");
    if (text[0] == '\n') ++line;
    text.remove_prefix(length);
  }
  return {};
}

Result<int> import_lessons(Session& session, const Arguments& arguments) {
  const std::string file = arguments.text("FILE");
  EZ_ASSIGN(std::string bytes, read_input_file(file, kMaxAgentsMdBytes, Code::PayloadTooLarge));
  const std::string text = as_text(std::move(bytes));
  EZ_TRY(check_saved_as_utf8(file, text));
  std::vector<std::string> texts;
  if (const Result<Value> exported = parse_json(text); exported.ok()) {
    for (const Value& item : list_at(*exported, "items"))
      texts.push_back(printable(item.string_or("text", "")));
  } else if (strip(text).starts_with('{') || file.ends_with(".json")) {
    return exported.error().in(file);
  } else {
    texts = lessons_in_markdown(text);
  }
  if (texts.empty()) return Error(Code::InvalidArgument, file + " has no lessons", "Give an AGENTS.md.");
  return send_lessons(session, arguments, texts);
}

Result<int> export_lessons(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string repository, repository_argument(arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(Value::List items,
            list_all(*api, "/v1/knowledge?repository=" + encode(repository), kMaxKnowledgeRows));
  // Agents obey that file: what only a model has said stays out of it until outcomes speak for it.
  const std::size_t left_out = std::erase_if(items, [&](const Value& item) {
    return !arguments.has("all") && item.string_or("source", "") != "person" &&
           item.string_or("state", "") != "confirmed";
  });
  if (left_out > 0) session.err << "Not confirmed, and left out without --all: " << left_out << ".\n";
  sort_by_rank(items);
  std::vector<std::string> texts;
  for (const Value& item : items) texts.emplace_back(item.string_or("text", ""));
  const std::string file = arguments.text("FILE");
  std::string before;
  if (std::error_code failed; std::filesystem::exists(file, failed)) {
    EZ_ASSIGN(before, read_input_file(file, kMaxAgentsMdBytes, Code::PayloadTooLarge));
  }
  const Result<std::string> after = with_lessons(before, texts);
  if (!after.ok()) return after.error().in(file);
  if (!file.empty()) {
    EZ_TRY(write_output_file(file, *after));
  }
  return session.print_answer(
      arguments, Value::Map{{"items", items}},
      file.empty() ? *after : "Wrote " + printable(file) + ". Read it before you commit it.\n");
}

Result<int> edit_lesson(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value lesson, api->post("/v1/knowledge/lessons/" + encode(arguments.text("ID")),
                                          Value::Map{{"text", printable(arguments.text("TEXT"))}}));
  return session.print_answer(arguments, lesson, knowledge_table("lessons", Value::List(1, lesson)));
}

Result<int> forget_knowledge(Session& session, const Arguments& arguments) {
  if (arguments.has("ID") == arguments.has("repository"))
    return Error(Code::InvalidArgument, "name either an ID or a --repository");
  Value body = Value::Map{{"id", arguments.text("ID")}};
  if (arguments.has("repository")) {
    EZ_ASSIGN(const std::string repository, repository_argument(arguments));
    body.set("repository", repository);
  }
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->post("/v1/knowledge/forget", body));
  return session.print_answer(arguments, answer, graph_cell(answer.find("forgotten")) + " is forgotten.\n");
}

Result<Value> cypher_request(const Arguments& arguments) {
  EZ_ASSIGN(const GivenText query, read_given(arguments.text("CYPHER"), kMaxAgentsMdBytes));
  EZ_ASSIGN(const std::int64_t limit, arguments.number("limit", 1'000, 1, kMaxKnowledgeRows));
  const std::int64_t timeout_ms = config::parse_duration_ms(arguments.text("timeout", "5s")).value_or(0);
  if (timeout_ms < 1 || timeout_ms > 30'000)
    return Error(Code::InvalidArgument, "--timeout is from 1ms to 30s");
  Value parameters = Value::Map{};
  for (const std::string& given : arguments.all("param")) {
    const std::size_t sign = given.find('=');
    if (sign == 0 || sign == std::string::npos)
      return Error(Code::InvalidArgument, "--param takes NAME=VALUE");
    const Result<Value> json = parse_json(given.substr(sign + 1));
    parameters.set(given.substr(0, sign), json.ok() ? *json : Value(given.substr(sign + 1)));
  }
  return Value(Value::Map{{"query", query.text},
                          {"parameters", parameters},
                          {"limit", limit},
                          {"timeout_ms", timeout_ms},
                          {"native", arguments.has("native")},
                          {"write", arguments.has("write")}});
}

Result<int> query_knowledge(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value request, cypher_request(arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value table, api->post("/v1/knowledge/query", request));
  std::vector<std::vector<std::string>> rows;
  const auto add_row = [&rows](std::span<const Value> cells) {
    rows.emplace_back();
    for (const Value& cell : cells) rows.back().push_back(clipped(graph_cell(&cell), 200));
  };
  add_row(list_at(table, "columns"));
  for (const Value& row : list_at(table, "rows")) {
    if (row.is_list()) add_row(row.as_list());
  }
  if (table.bool_or("truncated", false)) session.err << "There are more rows than --limit or 2 MB allow.\n";
  return session.print_answer(arguments, table, rows[0].empty() ? "Done.\n" : table_text(rows));
}

}  // namespace

std::vector<Command> knowledge_commands() {
  return {
      {"knowledge list",
       "List lessons, or the tasks or repositories of the graph",
       "  ez knowledge list --repository .\n  ez knowledge list tasks --search 'time zone'\n",
       {{"--repository", "REPO", "only of this folder or address"},
        {"--search", "WORDS", "those with any of these words, the best first"},
        {"--limit", "N", "at most so many (default 1000)"},
        kKnowledgeJson},
       {{"KIND", "lessons (default), tasks or repositories", false}},
       true,
       list_knowledge,
       WhenIdle::kStart},
      {"knowledge show",
       "Show a lesson with its evidence, or a task with its solution",
       "  ez knowledge show l3f2a9c01b7de\n  ez knowledge show r12/fix\n",
       {kKnowledgeJson},
       {{"ID", "of a lesson, or RUN/TASK"}},
       true,
       show_knowledge,
       WhenIdle::kStart},
      {"knowledge add",
       "Add a lesson for the agents of a repository",
       "  ez knowledge add 'Run make generate after changing a .proto file.'\n",
       {kLessonRepository, kKnowledgeJson},
       {{"TEXT", "at most 1000 bytes"}},
       true,
       add_lesson,
       WhenIdle::kStart},
      {"knowledge edit",
       "Replace the text of a lesson",
       "  ez knowledge edit l3f2a9c01b7de 'Tests need TZ=UTC.'\n",
       {kKnowledgeJson},
       {{"ID", "of the lesson"}, {"TEXT", "at most 1000 bytes"}},
       true,
       edit_lesson,
       WhenIdle::kStart},
      {"knowledge forget",
       "Delete a lesson, a task, or all that is known of a repository",
       "  ez knowledge forget l3f2a9c01b7de\n  ez knowledge forget --repository .\n",
       {{"--repository", "REPO", "all of this folder or address"}, kKnowledgeJson},
       {{"ID", "of a lesson, or RUN/TASK", false}},
       true,
       forget_knowledge,
       WhenIdle::kStart},
      {"knowledge export",
       "Write the lessons of a repository into an AGENTS.md",
       "  ez knowledge export AGENTS.md\n",
       {kLessonRepository, {"--all", "", "also lessons of agents that are not confirmed"}, kKnowledgeJson},
       {{"FILE", "its other text is kept (default: standard output)", false}},
       true,
       export_lessons,
       WhenIdle::kStart},
      {"knowledge import",
       "Make a lesson of each item and paragraph of an AGENTS.md",
       "  ez knowledge import AGENTS.md\n",
       {kLessonRepository, kKnowledgeJson},
       {{"FILE", "Markdown, or what export --json printed"}},
       true,
       import_lessons,
       WhenIdle::kStart},
      {"knowledge query",
       "Ask the knowledge graph in Cypher",
       "  ez knowledge query 'MATCH (a:Agent)-[:SOLVED]->(t) RETURN a.id, count(t)'\n",
       {{"--param", "NAME=VALUE", "a parameter: JSON, or else a text", true},
        {"--limit", "N", "at most so many rows (default 1000)"},
        {"--timeout", "TIME", "cut it off after that (default 5s, at most 30s)"},
        {"--native", "", "all of Neo4j's Cypher, over all namespaces; for admins"},
        {"--write", "", "like --native, and it may write"},
        kKnowledgeJson},
       {{"CYPHER", "the query, or @FILE"}},
       true,
       query_knowledge,
       WhenIdle::kStart},
  };
}

}  // namespace ez::cli
