#include "api/backups.h"

#include "api/context.h"
#include "base/fields.h"
#include "config/backup_command.h"

namespace ez::api {
namespace {

Result<Backups*> backups_of(const Context& context) {
  if (context.services.backups != nullptr) return context.services.backups;
  return Error(Code::WrongState, "no server runs", "Name the location of the backups.");
}

Status list_backups(Context& context, Request&, const DeferredPtr& answer) {
  EZ_ASSIGN(const Backups* backups, backups_of(context));
  answer->json(200, backups->status());
  return {};
}

Status start_backup(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const BackupRequest wish{fields.line("location", 4096), fields.line("key", 4096),
                           fields.number("keep", 0, 1, config::kMaxKeptBackups), fields.flag("full", false)};
  if (!wish.key.empty() && wish.key.size() < config::kShortestBackupKey)
    fields.fail("key", "has fewer than 32 characters");
  EZ_TRY(fields.done());
  // Whoever chooses these can carry off the master key, or destroy the backups.
  if ((!wish.location.empty() || !wish.key.empty() || wish.keep > 0) &&
      answer->principal() != "token:local") {
    security::AuditEvent refusal = answer->audit_event();
    refusal.action = "backup.start";
    refusal.allowed = false;
    refusal.reason = "only the server's own token may choose a backup's location, key or retention";
    EZ_TRY(context.services.authorizer->audit().record(refusal));
    return Error(Code::PermissionDenied, refusal.reason,
                 "Run `ez backup` without them, or on the server's machine.");
  }
  EZ_ASSIGN(Backups* const backups, backups_of(context));
  transfer(context, answer, [answer, backups, wish] {
    answer->result(202, backups->request(wish, [&answer](const std::string& id, const std::string& location) {
      return answer->record("backup.start", "backup/" + id, Value::Map{{"location", location}});
    }));
  });
  return {};
}

}  // namespace

void add_backup_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/backups", security::Permission::kAdminRead, "The backups of the server",
       list_backups},
      {Method::kPost, "/v1/backups", security::Permission::kAdminWrite, "Start a backup", start_backup}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
