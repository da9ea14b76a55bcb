#include "identity/realm.h"

namespace ez::identity {
namespace {

security::AuditEvent audit_event(const Caller& caller, std::string action, std::string resource) {
  return {.principal = caller.principal,
          .action = std::move(action),
          .resource = std::move(resource),
          .address = caller.address,
          .request_id = caller.request_id};
}

}  // namespace

Status Realm::record(const Caller& caller, std::string action, std::string resource, Value details) const {
  security::AuditEvent event = audit_event(caller, std::move(action), std::move(resource));
  event.details = std::move(details);
  return authorizer.audit().record(event);
}

void Realm::record_refusal(const Caller& caller, std::string action, std::string resource,
                           const Error& why) const {
  security::AuditEvent event = audit_event(caller, std::move(action), std::move(resource));
  event.allowed = false;
  event.reason = why.message();
  (void)authorizer.audit().record(event);  // it is refused either way
}

}  // namespace ez::identity
