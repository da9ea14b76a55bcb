#include "api/mcp_trust.h"

#include "api/mcp_trust_store.h"
#include "base/fields.h"
#include "config/mcp_file.h"
#include "config/repository_source.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxTrustedRepositoryBytes = 4096;

// The same for all spellings and branches. It is itself such a spelling. Links are not followed: a record
// must not move to where one leads later.
Result<std::string> trusted_repository_name(const std::string& repository) {
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(repository));
  const config::RepositorySource& source = sources.front();
  if (!source.name.empty()) return Error(Code::RepositoryInvalid, "trust is given to one repository");
  if (source.is_address()) return source.identity() + (source.folder.empty() ? "" : "#:" + source.folder);
  return (std::filesystem::path(source.path) / "").lexically_normal().parent_path().string();
}

// In order of repository; the cursor is the last one itself.
Status list_mcp_trust(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "limit", "cursor"}));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  EZ_ASSIGN(const Value records, context.mcp_trust->of(std::string(request.name_space())));
  const std::string* cursor = request.query.find("cursor");
  Value::List items;
  std::string next;
  for (const auto& [repository, record] : records.as_map()) {
    if (cursor != nullptr && repository <= *cursor) continue;
    if (items.size() == limit) {
      next = items.back().string_or("repository", "");
      break;
    }
    items.push_back(record);
  }
  answer->list(items, next);
  return {};
}

void change_mcp_trust(Context& context, const DeferredPtr& answer, const std::string& name_space,
                      const Value& record, bool trusts) {
  transfer(context, answer, [&context, answer, name_space, record, trusts] {
    const std::string repository(record.string_or("repository", ""));
    Status done = answer->record(trusts ? "mcp.trust" : "mcp.untrust", "repository/" + repository, record);
    if (done.ok()) done = context.mcp_trust->set(name_space, repository, trusts ? record : Value());
    if (!done.ok()) return answer->problem(done.error());
    answer->json(200, record);
  });
}

Status give_mcp_trust(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string given = fields.need_line("repository", kMaxTrustedRepositoryBytes);
  const std::string content = fields.text("content", config::kMaxMcpFileBytes);
  EZ_TRY(fields.done());
  EZ_ASSIGN(const std::string repository, trusted_repository_name(given));
  if (answer->caller().kind != security::PrincipalKind::kPerson) {
    security::AuditEvent event = answer->audit_event();
    event.action = "mcp.trust";
    event.resource = "repository/" + repository;
    event.allowed = false;
    event.reason = "only a person can trust the MCP servers of a repository";
    EZ_TRY(context.services.authorizer->audit().record(event));
    return Error(Code::PermissionDenied, event.reason, "Ask a maintainer to run `ez mcp trust`.");
  }
  EZ_ASSIGN(const config::McpFile file, config::parse_mcp_file(content));
  const std::vector<std::string> names = file.names();
  if (names.empty()) return Error(Code::InputInvalid, "content has no MCP server that ez would start");
  change_mcp_trust(context, answer, std::string(request.name_space()),
                   Value::Map{{"repository", repository},
                              {"sha256", file.sha256()},
                              {"servers", Value::List(names.begin(), names.end())},
                              {"trusted_by", answer->principal()},
                              {"trusted_at", format_time(context.services.clock.now_ms())}},
                   true);
  return {};
}

Status revoke_mcp_trust(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "repository"}));
  const std::string* given = request.query.find("repository");
  if (given == nullptr) return Error(Code::RequestInvalid, "repository must be given");
  EZ_ASSIGN(const std::string repository, trusted_repository_name(*given));
  const std::string name_space(request.name_space());
  EZ_ASSIGN(const Value records, context.mcp_trust->of(name_space));
  const Value* record = records.find(repository);
  if (record == nullptr)
    return Error(Code::WrongState, repository + " is not trusted", "`ez mcp trusted` lists those that are.");
  change_mcp_trust(context, answer, name_space, *record, false);
  return {};
}

}  // namespace

void add_mcp_trust(const Context& context, protocol::WorkItem& item) {
  if (item.kind != protocol::WorkKind::kExecute || item.workspace.repository.empty() ||
      (!item.prompt.given() && !item.goal))
    return;
  const auto repository = trusted_repository_name(item.workspace.repository);
  if (!repository.ok()) return;
  const auto records = context.mcp_trust->of(item.namespace_name);
  const Value* record = records.ok() ? records->find(*repository) : nullptr;
  item.instructions.set("mcp_trust",
                        Value::Map{{"repository", *repository},
                                   {"sha256", record == nullptr ? "" : record->string_or("sha256", "")}});
}

void add_mcp_trust_routes(Router& router, Context& context) {
  context.mcp_trust = std::make_shared<McpTrustStore>(context.services.data_dir.string());
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/mcp-trust", Permission::kWorkflowRead,
       "List the repositories whose .mcp.json is trusted", list_mcp_trust},
      {Method::kPost, "/v1/mcp-trust", Permission::kSecretWrite, "Trust the .mcp.json of a repository",
       give_mcp_trust, 4 * config::kMaxMcpFileBytes},
      {Method::kDelete, "/v1/mcp-trust", Permission::kSecretWrite,
       "Revoke the trust in a repository's .mcp.json", revoke_mcp_trust}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
