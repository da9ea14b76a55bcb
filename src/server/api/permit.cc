// What handlers ask the Authorizer, and tell the audit.
#include "api/context.h"
#include "orchestration/own_workflows.h"

namespace ez::api {
namespace {

// Longer than it takes to find a run in the history and to record the refusal.
constexpr std::int64_t kNoRunAnswerUs = 25'000;

}  // namespace

security::Object object_of(const core::Run& run) {
  if (orchestration::is_derived_workflow(run.definition().name)) {
    const std::string* origin = orchestration::find_label(run.get_labels(), orchestration::kDerivedFromLabel);
    if (origin != nullptr) return {*origin, run.principal};
  }
  if (!run.definition().job.is_preview()) return {run.definition().name, run.principal};
  // Its log is for those who may read the run that it shows.
  return {run.inputs.string_or("workflow", ""), run.inputs.string_or("started_by", "")};
}

security::Question Deferred::question(security::Permission permission, std::string_view name_space) const {
  return {*principal_, permission, name_space, http::method_name(method_), path_, address_, request_id_};
}

Status Deferred::permit(security::Permission permission, std::string_view name_space,
                        std::optional<security::Object> object, std::string_view role) const {
  security::Question asked = question(permission, name_space);
  asked.object = object;
  asked.role = role;
  return context_.services.authorizer->authorize(asked);
}

bool Deferred::may(security::Permission permission, std::string_view name_space,
                   std::optional<security::Object> object) const {
  security::Question asked = question(permission, name_space);
  asked.object = object;
  return context_.services.authorizer->decide(asked).allowed;
}

security::AuditEvent Deferred::audit_event() const {
  Value details;
  if (principal_ && !principal_->client.empty()) details.set("client", principal_->client);
  return {.principal = principal_ ? principal_->id : "",
          .name_space = name_space_,
          .address = address_,
          .request_id = request_id_,
          .details = std::move(details)};
}

Status Deferred::record(std::string action, std::string resource, Value details) const {
  security::AuditEvent event = audit_event();
  event.action = std::move(action);
  event.resource = std::move(resource);
  if (const Value* client = event.details.find("client")) details.set("client", *client);
  event.details = std::move(details);
  return context_.services.authorizer->audit().record(event);
}

// Whoever may not see every run gets the answer a fixed time after the request, so that its delay tells
// nothing.
void Deferred::answer_no_run(RunId id) {
  const Error error(Code::RunNotFound, "no run " + to_text(id) + " in the history");
  const std::int64_t left_us = received_us_ + kNoRunAnswerUs - context_.services.clock.monotonic_us();
  const auto responder = std::make_shared<Responder>(std::move(responder_));
  const auto send = [responder, error] { responder->problem(error); };
  const bool at_once = left_us <= 0 || may(security::Permission::kRunRead, "*");
  if (at_once || context_.timers.after(std::chrono::microseconds(left_us), send) == 0) send();
}

bool Deferred::admit_run(RunId id, const Result<Cow<core::Run>>& found, security::Permission permission) {
  if (!found.ok()) {
    if (found.error().code() == Code::RunNotFound) {
      answer_no_run(id);
    } else {
      problem(found.error());
    }
    return false;
  }
  if (admitted_ == std::pair(id, permission)) return true;
  const std::string& name_space = (*found)->workflow->namespace_name;
  const security::Object object = object_of(**found);
  const Status status = permit(permission, name_space, object);
  if (status.ok()) {
    admitted_.emplace(id, permission);
  } else if (status.error().code() != Code::PermissionDenied ||
             may(security::Permission::kRunRead, name_space, object)) {
    problem(status.error());
  } else {
    answer_no_run(id);
  }
  return status.ok();
}

}  // namespace ez::api
