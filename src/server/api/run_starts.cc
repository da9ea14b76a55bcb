// POST /v1/run-starts: many runs with one request. Each is checked, permitted and answered by itself.
#include "api/run_starts.h"

#include "base/fields.h"
#include "http/problem.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxStartsAtOnce = 256;

// Answers when the last outcome is in. Each place is written by one thread, before it counts down.
class StartResults {
 public:
  StartResults(DeferredPtr answer, std::string request_id, std::size_t count)
      : answer_(std::move(answer)), request_id_(std::move(request_id)), results_(count), missing_(count) {}

  void set(std::size_t place, const Result<core::Reply>& reply) {
    results_[place] = reply.ok() ? started_json(*reply)
                                 : "{\"error\":" + http::problem_json(reply.error(), request_id_) + "}";
    if (missing_.fetch_sub(1) != 1) return;
    std::string out = "{\"results\":[";
    for (const std::string& result : results_) out.append(result).push_back(',');
    out.back() = ']';
    answer_->json(200, out + "}");
  }

 private:
  const DeferredPtr answer_;
  const std::string request_id_;
  std::vector<std::string> results_;
  std::atomic<std::size_t> missing_;
};

Status start_many_runs(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  if (request.headers.find("idempotency-key"))
    return Error(Code::RequestInvalid, "Idempotency-Key: give each run an idempotency_key of its own");
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const Value::List& runs = fields.list("runs", kMaxStartsAtOnce);
  if (runs.empty()) fields.fail("runs", "must list at least one run");
  for (const Value& run : runs) {
    if (!run.is_map()) fields.fail("runs", "must be a list of objects");
  }
  EZ_TRY(fields.done());
  const auto results = std::make_shared<StartResults>(answer, request.id, runs.size());
  for (std::size_t place = 0; place < runs.size(); ++place) {
    const StartOutcome started = [results, place](const Result<core::Reply>& reply) {
      results->set(place, reply);
    };
    if (const Status begun = begin_start(context, request, runs[place], answer, started); !begun.ok())
      started(begun.error());
  }
  return {};
}

}  // namespace

std::string started_json(const core::Reply& reply) {
  return "{\"created\":" + std::string(reply.created ? "true" : "false") + ",\"run\":\"" +
         to_text(reply.run) + "\"}";
}

void add_run_start_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/run-starts", security::Permission::kRunStart, "Start many runs",
             start_many_runs, 2 * kMaxInputsBytes, BodyMode::kMemory, /*asks_again=*/true});
}

}  // namespace ez::api
