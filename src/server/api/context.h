// What the endpoint families share. Internal to http/api/.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "api/api.h"
#include "api/background.h"
#include "api/http_metrics.h"
#include "api/limits.h"
#include "api/timers.h"
#include "base/cow.h"
#include "core/command.pb.h"
#include "security/permission.h"
#include "telemetry/first_zeros.h"

namespace ez::api {

// Attempts that appended to their log through this server: their logs are closed when their result is
// accepted. When it is full the oldest is forgotten; its log then stays open on disk, which its readers do
// not notice. Thread-safe.
class OpenLogs {
 public:
  void opened(const storage::AttemptId& id);
  // Whether it was there; it is not afterwards.
  [[nodiscard]] bool take(const storage::AttemptId& id);

 private:
  std::mutex mutex_;
  std::set<storage::AttemptId> logs_;
};

class ApplyRunner;
class Batches;
class OverlapBoard;
class KeptAnswers;
class LiveAgents;
class McpCalls;
class McpTrustStore;
class QueueConsumers;
class Revocations;

struct Context {
  explicit Context(Services given)
      : services(std::move(given)),
        started_ms(services.clock.now_ms()),
        timers(services.clock, kMaxTimers),
        renders("ez-render", 1, kRenderQueue, 64),
        transfers("ez-transfer", 2, kTransferQueue, 1),
        model_calls("ez-models", 1, kModelQueue, 1) {}

  Services services;
  const std::int64_t started_ms;
  OpenLogs open_logs;
  std::atomic<std::size_t> followers{0};  // open event streams
  std::atomic<std::size_t> run_feeds{0};  // those of them that follow all runs
  std::mutex server_mutex;
  const Server* server = nullptr;  // guarded by server_mutex
  std::unique_ptr<HttpMetrics> http_metrics;
  std::vector<telemetry::CollectHandle> collected;
  telemetry::FirstZeros first_zeros;
  std::shared_ptr<Batches> batches;
  std::shared_ptr<OverlapBoard> overlaps;
  std::shared_ptr<KeptAnswers> kept_answers;
  std::shared_ptr<LiveAgents> live_agents;
  std::shared_ptr<McpTrustStore> mcp_trust;
  std::shared_ptr<QueueConsumers> queue_consumers;  // null without a queue
  std::shared_ptr<Revocations> revocations;         // null without Services::identity
  // Last, so that their threads end before the rest goes.
  Timers timers;
  Background renders;                 // views as JSON: short tasks
  Background transfers;               // blobs and logs: wait for the disk
  Background model_calls;             // large requests to models that have to be read
  std::unique_ptr<Background> plans;  // wait for a model; null without Services::plan_types
  // Anybody can ask to sign in, so that work has threads of its own. Null without Services::identity.
  std::unique_ptr<Background> password_checks;
  std::unique_ptr<Background> provider_calls;
  std::unique_ptr<Background> oauth_calls;
  std::shared_ptr<McpCalls> mcp_calls;  // null without Api::add_mcp_routes()
  std::shared_ptr<ApplyRunner> applies;
};

// The right to answer, shared by the callbacks on the way to the answer. When all of them are dropped,
// because the engine stopped, it answers with the reason. One thread at a time, as a Responder.
class Deferred {
 public:
  Deferred(Context& context, const Request& request, Responder responder);
  ~Deferred();
  Deferred(const Deferred&) = delete;
  Deferred& operator=(const Deferred&) = delete;

  [[nodiscard]] Responder& responder() { return responder_; }
  bool json(int status, std::string body) { return responder_.json(status, std::move(body)); }
  bool json(int status, const Value& value);
  void problem(const Error& error) { responder_.problem(error); }
  // The value with that status, or the error.
  void result(int status, const Result<Value>& value);
  // {"items": […], "next_cursor": …}; null for an empty cursor.
  bool list(const Value::List& items, const std::string& next_cursor);

  [[nodiscard]] const std::string& principal() const { return principal_->id; }
  [[nodiscard]] const security::Principal& caller() const { return *principal_; }
  [[nodiscard]] const std::string& name_space() const { return name_space_; }
  // The caller's shell (api/shells.h); empty: the server's own.
  [[nodiscard]] const std::string& shell() const { return shell_; }
  void bind_to_shell(RunId run) const;
  // Asks the Authorizer about a namespace, or a run or workflow in it, that the handler learned of.
  [[nodiscard]] Status permit(security::Permission permission, std::string_view name_space,
                              std::optional<security::Object> object = {}, std::string_view role = {}) const;
  // The same without a record: for what a list shows.
  [[nodiscard]] bool may(security::Permission permission, std::string_view name_space,
                         std::optional<security::Object> object = {}) const;
  // An act of the caller, for the audit. Errors: AUDIT_UNAVAILABLE; the act is refused then.
  [[nodiscard]] Status record(std::string action, std::string resource, Value details = {}) const;
  // Who asks, from where, about which namespace.
  [[nodiscard]] security::AuditEvent audit_event() const;
  [[nodiscard]] security::Question question(security::Permission permission,
                                            std::string_view name_space) const;

  // Whether the run was found and the caller has the permission for it; otherwise the request is answered. A
  // run that the caller may not read looks like one that does not exist.
  [[nodiscard]] bool admit_run(RunId id, const Result<Cow<core::Run>>& found,
                               security::Permission permission);

 private:
  void answer_no_run(RunId id);

  Context& context_;
  Responder responder_;
  std::shared_ptr<const security::Principal> principal_;
  const Method method_;
  const std::string path_, name_space_, address_, request_id_, shell_;
  const std::int64_t received_us_;
  std::optional<std::pair<RunId, security::Permission>> admitted_;  // decided and recorded once
};
using DeferredPtr = std::shared_ptr<Deferred>;

// A handler from a function whose failed Status is the answer.
using Endpoint = std::function<Status(Request&, const DeferredPtr&)>;
[[nodiscard]] Handler handler(Context& context, Endpoint endpoint);

// The body limit of routes whose body is a few fields.
inline constexpr std::uint64_t kSmallBody = 64 * 1024;

// An endpoint as it is declared: what it is called with, who may, and what answers. Its route, the check of
// its permission and its part of the OpenAPI document (openapi.h) follow from it.
struct EndpointSpec {
  Method method;
  std::string_view path;
  security::Permission permission;
  std::string_view summary;
  Status (*answer)(Context&, Request&, const DeferredPtr&);
  std::uint64_t body_limit = kSmallBody;
  BodyMode body_mode = BodyMode::kMemory;
  bool asks_again = false;  // see Route; what people call below /v1/runs/{run} always does, by admit_run()
};
void add_route(Router& router, Context& context, const EndpointSpec& endpoint);
void add_endpoints(Router& router, Context& context, std::span<const EndpointSpec> endpoints);

// Path parameters. Errors: RUN_NOT_FOUND, AGENT_NOT_FOUND, ATTEMPT_NOT_FOUND: what is no id names nothing.
[[nodiscard]] Result<RunId> run_of(const Request& request);
[[nodiscard]] Result<AgentId> agent_of(const Request& request);
[[nodiscard]] Result<std::uint32_t> attempt_of(const Request& request);

[[nodiscard]] security::Object object_of(const core::Run& run);

// Finds the run wherever it is, asks for the permission in its namespace, and goes on with `found` on the
// render thread. What fails on the way is answered.
void with_run(Context& context, const DeferredPtr& answer, RunId run, security::Permission permission,
              std::function<void(const Cow<core::Run>&)> found);

// Proposes; an error is answered, otherwise `done` goes on, on the engine's loop.
void propose(Context& context, const DeferredPtr& answer, core::pb::Command command,
             std::function<void(const core::Reply&)> done);

// Runs it on the render thread, or answers OVERLOADED.
void render(Context& context, const DeferredPtr& answer, Background::Task task);
// The same for what takes longer or waits for the disk.
void transfer(Context& context, const DeferredPtr& answer, Background::Task task);

[[nodiscard]] Error overloaded(std::string_view what);
// "r4 is over: it was cancelled".
[[nodiscard]] std::string over_text(RunId run, core::RunState state);

// Cursors: a letter for the list and numbers. Opaque to callers. Errors: REQUEST_INVALID.
[[nodiscard]] std::string make_cursor(char list, std::initializer_list<std::uint64_t> numbers);
[[nodiscard]] Result<std::vector<std::uint64_t>> read_cursor(char list, const Request& request,
                                                             std::size_t count);
[[nodiscard]] Result<std::size_t> list_limit(const Request& request);

// Live runs that match, newest first, from below `before` on (invalid: from the newest), at most `limit`. The
// loop looks at a bounded number of runs at a time. `done` runs on the loop.
void scan_live(Context& context, RunId before, std::size_t limit,
               std::function<bool(const core::Run&)> matches,
               std::function<void(std::vector<Cow<core::Run>>)> done);

void add_workflow_routes(Router& router, Context& context);
void add_run_routes(Router& router, Context& context);
void add_check_routes(Router& router, Context& context);
void add_proof_routes(Router& router, Context& context);
void add_forge_routes(Router& router, Context& context);
void add_answer_link_routes(Router& router, Context& context);
void add_change_routes(Router& router, Context& context);
void add_preview_routes(Router& router, Context& context);
void add_batch_routes(Router& router, Context& context);
void add_export_routes(Router& router, Context& context);
void add_budget_routes(Router& router, Context& context);
void add_spending_limit_routes(Router& router, Context& context);
void add_usage_report_routes(Router& router, Context& context);
void add_outage_routes(Router& router, Context& context);
void add_signal_routes(Router& router, Context& context);
void add_conversation_routes(Router& router, Context& context);
void add_query_routes(Router& router, Context& context);
void add_task_routes(Router& router, Context& context);
void add_approval_routes(Router& router, Context& context);
void add_authorization_routes(Router& router, Context& context);
void add_audit_routes(Router& router, Context& context);
void add_why_routes(Router& router, Context& context);
void add_auction_routes(Router& router, Context& context);
void add_collaboration_routes(Router& router, Context& context);
void add_pause_routes(Router& router, Context& context);
void add_goal_routes(Router& router, Context& context);
void add_job_routes(Router& router, Context& context);
void add_job_list_routes(Router& router, Context& context);
void add_migrate_routes(Router& router, Context& context);
void add_schedule_routes(Router& router, Context& context);
void add_namespace_routes(Router& router, Context& context);
void add_identity_routes(Router& router, Context& context);
void add_agent_routes(Router& router, Context& context);
void add_health_routes(Router& router, Context& context);
void add_work_routes(Router& router, Context& context);
void add_artifact_routes(Router& router, Context& context);
void add_log_routes(Router& router, Context& context);
void add_event_routes(Router& router, Context& context);
void add_run_feed_routes(Router& router, Context& context);
void add_run_start_routes(Router& router, Context& context);
void add_model_routes(Router& router, Context& context);
void add_plan_routes(Router& router, Context& context);
void add_provider_routes(Router& router, Context& context);
void add_shell_routes(Router& router, Context& context);
void add_cost_routes(Router& router, Context& context);
void add_tls_routes(Router& router, Context& context);
void add_cluster_routes(Router& router, Context& context);
void add_encryption_routes(Router& router, Context& context);
void add_status_routes(Router& router, Context& context);
// Last: it describes the routes from that number on.
void add_openapi_routes(Router& router, Context& context, std::size_t first_route);
void add_queue_routes(Router& router, Context& context);
void add_queue_consumer_routes(Router& router, Context& context);
void add_queue_tail_routes(Router& router, Context& context);
void add_dead_letter_routes(Router& router, Context& context);
void add_queue_backend_routes(Router& router, Context& context);
void add_queue_migration_routes(Router& router, Context& context);
void add_trigger_routes(Router& router, Context& context);

// Metrics that are read when they are asked for.
void collect_metrics(Context& context);
void collect_queue_metrics(Context& context);

}  // namespace ez::api
