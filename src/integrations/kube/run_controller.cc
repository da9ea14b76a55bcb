#include "kube/run_controller.h"

#include "http/url.h"
#include "kube/resources.h"

namespace ez::kube {
namespace {

constexpr const char* kUidLabel = "kubernetes-uid";

std::string in_namespace_of(const Value& object, const std::string& path) {
  return path + "?namespace=" + namespace_of(object);
}

bool is_registered(const Value& workflow) {
  return holds(workflow, "Ready") &&
         at(workflow, "status.observedGeneration") == at(workflow, "metadata.generation");
}

bool is_final_state(const std::string& state) {
  return state == "succeeded" || state == "failed" || state == "cancelled";
}

// Null when it has none. The label tells, not the id: a server with other data gives the same ids to other
// runs. It also finds a run whose start the status never learned of: the oldest, since `ez run --from` copies
// labels.
Result<Value> find_run_of(const Value& run, const CallServer& call_server) {
  if (const std::string id = text_at(run, "status.run"); !id.empty()) {
    auto view =
        call_server(in_namespace_of(run, "/v1/runs/" + http::percent_encode(id)) + "&tasks=false", {});
    if (!view.ok() && view.error().code() != Code::RunNotFound) return view;
    const bool own = view.ok() && text_at(*view, "namespace") == namespace_of(run) &&
                     at(*view, "labels").string_or(kUidLabel, "") == uid_of(run);
    return own ? *view : Value();
  }
  EZ_ASSIGN(
      const Value found,
      call_server(in_namespace_of(run, "/v1/runs") + "&label%5B" + kUidLabel + "%5D=" + uid_of(run), {}));
  return items_at(found, "items").empty() ? Value() : items_at(found, "items").back();
}

Result<Value> start_run_of(const Value& run, Value request, Client& client, const CallServer& call_server) {
  // Applied together with its Workflow, it means that version.
  const auto workflow = client.get(kWorkflow.path(namespace_of(run), text_at(request, "workflow")));
  if (!workflow.ok() && !is_not_found(workflow)) return workflow.error();
  if (workflow.ok() && !is_registered(*workflow) && at(request, "version").is_null())
    return Error(Code::WorkflowNotFound,
                 "spec.workflow: the Workflow " + name_of(*workflow) + " is not ready");
  request.set("idempotency_key", uid_of(run));
  request.set("labels", Value::Map{{kUidLabel, uid_of(run)}});
  EZ_ASSIGN(const Value started, call_server(in_namespace_of(run, "/v1/runs"), request));
  return Value(Value::Map{{"id", at(started, "run")}, {"state", "running"}});
}

Status cancel_run_of(const Value& run, const CallServer& call_server) {
  EZ_ASSIGN(const Value view, find_run_of(run, call_server));
  if (view.is_null() || is_final_state(text_at(view, "state"))) return {};
  EZ_TRY(call_server(in_namespace_of(run, "/v1/runs/" + text_at(view, "id") + "/cancel"),
                     Value::Map{{"comment", "the Run " + key_of(run) + " was deleted"}}));
  return {};
}

Status publish_run_status(Subject& run, const Value& view) {
  const Value& object = run.object();
  const std::string state = text_at(view, "state");
  const bool is_new = state != text_at(object, "status.state");
  const char* reason = state == "succeeded" ? "Succeeded" : is_final_state(state) ? "Failed" : "Running";
  const std::string error = text_at(view, "error.code");
  EZ_TRY(run.set_status(
      Value::Map{{"run", at(view, "id")},
                 {"state", state},
                 {"branch", text_at(view, "branch")},
                 {"costMicroUSD", view.int_or("cost_microusd", 0)},
                 {"conditions",
                  Value::List{make_condition(object, "Ready", true, "Started", ""),
                              make_condition(object, "Finished", is_final_state(state), reason, error),
                              make_condition(object, "Succeeded", state == "succeeded", reason, error)}}}));
  if (is_new) run.event(reason, text_at(view, "id") + " is " + state, state == "failed");
  return {};
}

// No other is started in its place: it may have done its work, and the server's data may come back.
Status publish_run_lost(Subject& run) {
  Value status = at(run.object(), "status");
  const bool is_new = text_at(status, "state") != "unknown";
  const std::string why = "the server no longer knows the run that began as " + text_at(status, "run");
  set_at(status, "state", "unknown");
  set_at(status, "conditions", Value::List{make_condition(run.object(), "Ready", false, "RunLost", why)});
  EZ_TRY(run.set_status(std::move(status)));
  if (is_new) run.event("RunLost", why, true);
  return {};
}

}  // namespace

Result<Again> reconcile_workflow(Subject& workflow, const CallServer& call_server) {
  const Value& object = workflow.object();
  if (is_deleted(object)) return kResync;
  if (const Status valid = check_workflow(object); !valid.ok()) {
    EZ_TRY(workflow.set_not_ready("InvalidSpec", valid.error()));
    return kResync;
  }
  const auto registered =
      call_server(in_namespace_of(object, "/v1/workflows"),
                  Value::Map{{"source", at(object, "spec.source")}, {"namespace", namespace_of(object)}});
  if (!registered.ok()) {
    if (!is_registered(object)) EZ_TRY(workflow.set_not_ready("NotRegistered", registered.error()));
    return registered.error();
  }
  const std::int64_t version = registered->int_or("version", 0);
  if (registered->bool_or("created", false))
    workflow.event("Registered", "version " + std::to_string(version));
  EZ_TRY(workflow.set_status(
      Value::Map{{"version", version},
                 {"conditions", Value::List{make_condition(object, "Ready", true, "Registered", "")}}}));
  return kResync;
}

Result<Again> reconcile_run(Subject& run, Client& client, const CallServer& call_server) {
  const Value& object = run.object();
  if (const bool over = holds(object, "Finished"); over || is_deleted(object)) {
    if (!over && run.has_finalizer()) EZ_TRY(cancel_run_of(object, call_server));
    EZ_TRY(run.set_finalizer(false));
    return kNever;
  }
  const auto request = read_run(object);
  if (!request.ok()) {
    EZ_TRY(run.set_not_ready("InvalidSpec", request.error()));
    return kNever;
  }
  EZ_TRY(run.set_finalizer(true));
  auto view = find_run_of(object, call_server);
  if (view.ok() && view->is_null()) {
    if (!text_at(object, "status.run").empty()) {
      EZ_TRY(publish_run_lost(run));
      return kResync;
    }
    view = start_run_of(object, *request, client, call_server);
  }
  if (!view.ok()) {
    EZ_TRY(run.set_not_ready("Waiting", view.error()));
    return view.error();
  }
  EZ_TRY(publish_run_status(run, *view));
  return kSoon;
}

}  // namespace ez::kube
