// Previews: people open, list and stop them; the worker that runs one claims it and opens its tunnels.
#include "previews/previews.h"

#include "api/changes.h"
#include "api/context.h"
#include "base/fields.h"
#include "protocol/repository_calls.h"
#include "security/lease_keys.h"

namespace ez::api {
namespace {

using previews::Source;
using security::Permission;

constexpr std::size_t kMaxPreviewTaskBytes = 128;

Result<previews::Previews*> previews_of(const Context& context, const Request& request) {
  EZ_TRY(request.query.only({"namespace"}));
  if (context.services.previews != nullptr) return context.services.previews;
  return Error(Code::WrongState, "previews need a server that runs", "Run `ez up`.");
}

Status open_preview(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(previews::Previews* const all, previews_of(context, request));
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string task = fields.line("task", kMaxPreviewTaskBytes);
  const bool start = fields.flag("start", false);
  EZ_TRY(fields.done());
  EZ_ASSIGN(const std::string url,
            all->settings().url_for(request.headers.find("host").value_or(""), request.secure));
  http::Admission by;
  http::Gate::remember(request, by);
  const auto open = [=, &context](const core::Run& found) -> Result<Value> {
    const auto unmerged = [&](const core::Task& one) {
      return unmerged_commit(context.services, found, one);
    };
    EZ_ASSIGN(Source source, previews::source_of(found, task, all->settings(), unmerged));
    EZ_TRY(answer->record("preview.open", "run/" + to_text(run),
                          Value::Map{{"task", task}, {"commit", source.commit}}));
    return all->open(std::move(source), url, by, start);
  };
  with_run(context, answer, run, Permission::kRunRead, [&context, answer, open](const Cow<core::Run>& found) {
    transfer(context, answer, [answer, open, found] { answer->result(200, open(*found)); });
  });
  return {};
}

Status list_previews(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(previews::Previews* const all, previews_of(context, request));
  const auto visible = [&](const Source& source) {
    return (request.name_space() == "*" || request.name_space() == source.name_space) &&
           answer->may(Permission::kRunRead, source.name_space, source.object());
  };
  answer->list(all->list(visible), "");
  return {};
}

Status list_previews_of_run(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(previews::Previews* const all, previews_of(context, request));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_run(context, answer, run, Permission::kRunRead, [answer, all, run](const Cow<core::Run>&) {
    answer->list(all->list([run](const Source& source) { return source.run == run; }), "");
  });
  return {};
}

Status stop_previews(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(previews::Previews* const all, previews_of(context, request));
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string task = fields.line("task", kMaxPreviewTaskBytes);
  EZ_TRY(fields.done());
  with_run(context, answer, run, Permission::kRunControl, [answer, all, run, task](const Cow<core::Run>&) {
    const auto named = [&](const Source& source) {
      return source.run == run && (task.empty() || source.task == task);
    };
    answer->list(all->close(named), "");
  });
  return {};
}

// Goes on, on the engine's loop, when the request has the key of a lease that a preview needs.
Status with_preview_lease(Context& context, const Request& request, const DeferredPtr& answer,
                          const std::function<void(previews::Previews&, RunId)>& step) {
  EZ_ASSIGN(previews::Previews* const all, previews_of(context, request));
  const auto& keys = context.services.lease_keys;
  const auto key =
      keys ? keys->read(request.headers.find(protocol::kLeaseKeyHeader).value_or("")) : std::nullopt;
  if (!key) return Error(Code::LeaseStale, "the header Ez-Lease-Key does not have the key of a lease");
  context.services.engine.read([answer, all, step, key = *key](const core::State& state) {
    if (state.leases.contains(key.fence) && all->claim(key.run)) return step(*all, key.run);
    answer->problem(Error(Code::LeaseStale, "no preview needs this lease"));
  });
  return {};
}

Status claim_preview(Context& context, Request& request, const DeferredPtr& answer) {
  return with_preview_lease(context, request, answer, [answer](previews::Previews& all, RunId run) {
    answer->responder().header(http::kPreviewHostHeader, all.host_of(run));
    answer->responder().empty(204);
  });
}

Status open_preview_tunnel(Context& context, Request& request, const DeferredPtr& answer) {
  if (request.headers.find("upgrade") != http::kTunnelProtocol)
    return Error(Code::RequestInvalid, "Upgrade: must be ez-tunnel; a proxy on the way has to pass it on");
  const std::string own_host(request.headers.find(http::kProductHostHeader).value_or(""));
  return with_preview_lease(context, request, answer, [answer, own_host](previews::Previews& all, RunId run) {
    answer->responder().switch_protocols(http::kTunnelProtocol, [&all, run, own_host](http::Wire wire) {
      all.offer(run, http::Tunnel(std::move(wire)), own_host);
    });
  });
}

}  // namespace

void add_preview_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/previews", Permission::kRunRead, "List previews", list_previews},
      {Method::kGet, "/v1/runs/{run}/previews", Permission::kRunRead, "List the previews of a run",
       list_previews_of_run},
      {Method::kPost, "/v1/runs/{run}/previews", Permission::kRunRead,
       "Open a preview of a run or a task, and get a ticket for it", open_preview},
      {Method::kPost, "/v1/runs/{run}/previews/stop", Permission::kRunControl, "End the previews of a run",
       stop_previews},
      {Method::kPost, "/v1/work/preview", Permission::kAgentWork, "Claim the preview of a lease",
       claim_preview},
      {Method::kGet, "/v1/work/preview/tunnel", Permission::kAgentWork,
       "Open a tunnel to a preview's product", open_preview_tunnel}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
