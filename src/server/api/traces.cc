// The trace of a run, and the OTLP endpoint at which agents add to it.
#include "api/traces.h"

#include "api/merge_queue.h"
#include "observability/export/otlp_reader.h"
#include "observability/observer.h"
#include "observability/traces/trace_view.h"
#include "security/lease_keys.h"

namespace ez::api {
namespace {

using observability::Reported;
using security::Permission;

constexpr std::uint64_t kOtlpBodyBytes = 4 * 1024 * 1024;
constexpr std::string_view kProtobufType = "application/x-protobuf";

observability::Trace trace_of_run(const Services& services, const core::Run& run) {
  if (services.observer != nullptr) return services.observer->trace(run);
  const std::int64_t now_ms = services.clock.now_ms();
  if (services.telemetry_store != nullptr) return services.telemetry_store->trace(run, now_ms);
  return observability::run_trace(run, {}, {}, now_ms);
}

Status show_trace(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId id, run_of(request));
  with_run(context, answer, id, Permission::kRunRead, [&context, answer](const Cow<core::Run>& run) {
    with_merge_queue(context, answer, run,
                     [&context, answer](const Cow<core::Run>& seen, const Value& queue) {
                       transfer(context, answer, [&context, answer, seen, queue] {
                         Value view = observability::trace_view(*seen, trace_of_run(context.services, *seen));
                         view.set("merge_queue", queue);
                         answer->json(200, view);
                       });
                     });
  });
  return {};
}

struct OtlpUpload {
  bool json = false;
  std::string body;
  Reported report;
  bool has_secrets = false;  // only the task's worker knows all that would have to be cut out
};

Status take_upload(Context& context, OtlpUpload& upload, const DeferredPtr& answer) {
  const auto encoding = upload.json ? observability::Encoding::kJson : observability::Encoding::kProtobuf;
  std::vector<observability::Span>& spans = upload.report.spans;
  EZ_ASSIGN(spans, observability::read_otlp_spans(encoding, upload.body));
  const std::size_t given = spans.size();
  if (upload.has_secrets) spans.clear();
  observability::clean_agent_spans(
      spans, context.services.lease_keys->make(upload.report.run, answer->caller().lease));
  const std::size_t rejected = given - spans.size();
  context.services.observer->count_dropped_spans(rejected);
  context.services.observer->report(std::move(upload.report));
  answer->responder().bytes(
      200, upload.json ? "application/json" : kProtobufType,
      observability::otlp_answer(encoding, rejected,
                                 upload.has_secrets ? "the task has secrets" : "too many at once"));
  return {};
}

Status receive_spans(Context& context, Request& request, const DeferredPtr& answer) {
  if (!takes_agent_spans(context) || !answer->caller().lease.valid()) {
    return Error(Code::WrongState, "spans are taken with the key of an attempt, where that is switched on",
                 "Write `traces: {agents: true}` into telemetry.yaml.");
  }
  const auto upload = std::make_shared<OtlpUpload>();
  const std::string_view type = request.headers.find("content-type").value_or("");
  upload->json = type.starts_with("application/json");
  if ((!upload->json && !type.starts_with(kProtobufType)) ||
      request.headers.find("content-encoding").value_or("identity") != "identity")
    return Error(Code::RequestInvalid,
                 "the body must be application/x-protobuf or application/json, not packed");
  upload->body = std::move(request.body);
  context.services.engine.read([&context, answer, upload](const core::State& state) {
    const auto found = state.leases.find(answer->caller().lease);
    const core::Run* run =
        found == state.leases.end() || found->second.cancelled ? nullptr : state.find_run(found->second.run);
    if (run == nullptr)
      return answer->problem(Error(Code::LeaseStale, "the attempt that this key was for is over"));
    const core::Lease& lease = found->second;
    upload->report = {Reported::Source::kAgent, lease.run, lease.task_key, lease.attempt, lease.merge,
                      lease.granted_ms,         {}};
    upload->has_secrets = !run->definition_of(run->tasks[lease.task]).secrets.empty();
    transfer(context, answer, [&context, answer, upload] {
      if (const Status taken = take_upload(context, *upload, answer); !taken.ok())
        answer->problem(taken.error());
    });
  });
  return {};
}

std::string_view operation_of(models::Endpoint endpoint) {
  if (endpoint == models::Endpoint::kEmbeddings) return "embeddings";
  if (endpoint == models::Endpoint::kCountTokens) return "count_tokens";
  return endpoint == models::Endpoint::kGemini ? "generate_content" : "chat";
}

}  // namespace

bool takes_agent_spans(const Context& context) {
  const observability::Observer* observer = context.services.observer;
  return observer != nullptr && observer->config().traces.agents;
}

void trace_steps(Context& context, const std::vector<WorkBody::Steps>& steps) {
  if (context.services.observer == nullptr) return;
  for (const WorkBody::Steps& of : steps) {
    context.services.observer->report({Reported::Source::kWorker, of.attempt.run, of.attempt.task,
                                       of.attempt.attempt, of.merge, context.services.clock.now_ms(),
                                       observability::worker_spans(of.spans)});
  }
}

void trace_call(Context& context, const Request& request, models::CallRequest& call) {
  if (context.services.observer == nullptr) return;
  const auto caller = parse_traceparent(request.headers.find("traceparent").value_or(""));
  call.on_end = [observer = context.services.observer, endpoint = call.endpoint,
                 caller_span = caller ? caller->span : 0](const models::CallSummary& end) {
    observer->model_called({.run = end.lease.run,
                            .caller_span = caller_span,
                            .task = end.lease.task,
                            .name_space = end.lease.name_space,
                            .agent_type = end.lease.agent_type,
                            .operation = operation_of(endpoint),
                            .provider = end.provider,
                            .asked_model = end.asked_model,
                            .model = end.model,
                            .error = end.outcome == "ok" || end.outcome == "replayed" ? "" : end.outcome,
                            .duration_us = end.duration_us,
                            .input_tokens = end.usage.input_tokens,
                            .cache_read_tokens = end.usage.cache_read_tokens,
                            .cache_write_tokens = end.usage.cache_write_tokens,
                            .output_tokens = end.usage.output_tokens,
                            .microusd = end.usage.microusd});
  };
}

void add_trace_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/runs/{run}/trace", Permission::kRunRead,
             "The trace of a run, with its critical path", show_trace});
  add_route(router, context,
            {Method::kPost, "/v1/traces", Permission::kModelCall,
             "Add an agent's own spans to its attempt, by OTLP", receive_spans, kOtlpBodyBytes});
}

}  // namespace ez::api
