#include "api/monitoring.h"

#include "api/own_worker.h"
#include "api/run_filter.h"
#include "base/read_integer.h"
#include "cluster/member/member.h"
#include "core/snapshot.h"
#include "observability/observer.h"
#include "observability/report.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::int64_t kLongestSilenceS = 90 * 86'400;
constexpr std::int64_t kMaxReportRuns = 100'000;
constexpr std::size_t kMaxWorkerLines = 1'000;
constexpr std::uint64_t kWorkerLogBodyBytes = 512 * 1024;

// Answers with what `work` gives, on a thread that may wait for the disk.
Status with_telemetry(Context& context, const DeferredPtr& answer,
                      std::function<Result<Value>(observability::Store&)> work) {
  if (context.services.telemetry_store == nullptr)
    return Error(Code::WrongState, "telemetry is switched off on this server",
                 "See `enabled` in telemetry.yaml.");
  transfer(context, answer, [&context, answer, task = std::move(work)] {
    if (context.services.observer != nullptr) context.services.observer->catch_up();
    answer->result(200, task(*context.services.telemetry_store));
  });
  return {};
}

Status list_alerts(Context& context, Request&, const DeferredPtr& answer) {
  EZ_TRY(answer->permit(Permission::kMetricsRead, "*"));  // their labels name what is in every namespace
  return with_telemetry(context, answer, [&services = context.services](observability::Store& store) {
    return Value(
        Value::Map{{"alerts", services.observer != nullptr ? services.observer->alerts() : Value::List()},
                   {"silences", store.silences(services.clock.now_ms())}});
  });
}

Status add_silence(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const Value labels = fields.map("labels");
  if (labels.as_map().empty() ||
      !std::ranges::all_of(labels.as_map(), [](const auto& label) { return label.second.is_string(); }))
    fields.fail("labels", "must have at least one name, and texts as values");
  const std::int64_t now_ms = context.services.clock.now_ms();
  const std::int64_t until_ms = now_ms + 1000 * fields.number("duration_s", 3'600, 1, kLongestSilenceS);
  Value silence(Value::Map{{"labels", labels},
                           {"until", format_time(until_ms)},
                           {"by", answer->principal()},
                           {"comment", fields.line("comment", 500)}});
  EZ_TRY(fields.done());
  return with_telemetry(context, answer,
                        [silence, now_ms, until_ms](observability::Store& store) mutable -> Result<Value> {
                          EZ_ASSIGN(const std::int64_t id, store.add_silence(silence, until_ms, now_ms));
                          silence.set("id", id);
                          return silence;
                        });
}

Status remove_silence(Context& context, Request& request, const DeferredPtr& answer) {
  const std::string& text = request.parameter("silence");
  const auto id = leading_integer<std::int64_t>(text);
  if (std::to_string(id) != text) return Error(Code::RequestInvalid, "silence: must be a number");
  return with_telemetry(context, answer, [id](observability::Store& store) -> Result<Value> {
    EZ_ASSIGN(const bool removed, store.remove_silence(id));
    return Value(Value::Map{{"removed", removed}});
  });
}

Status search_server_log(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "search", "run", "limit"}));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  const auto parameter = [&](std::string_view name) {
    const std::string* given = request.query.find(name);
    return given != nullptr ? *given : "";
  };
  return with_telemetry(context, answer,
                        [text = parameter("search"), run = parameter("run"),
                         limit](observability::Store& store) -> Result<Value> {
                          EZ_ASSIGN(Value::List lines,
                                    store.find_lines(text, run, static_cast<std::int64_t>(limit)));
                          return Value(Value::Map{{"lines", std::move(lines)}});
                        });
}

Status take_worker_log(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body, "", false);
  const std::string worker = fields.need_line("worker", 256);
  const Value lines = fields.list("lines", kMaxWorkerLines);
  const auto dropped = static_cast<std::size_t>(fields.number("dropped", 0, 0, INT32_MAX));
  EZ_TRY(fields.done());
  const auto take = [observer = context.services.observer, answer, worker, lines, dropped] {
    const std::size_t taken =
        observer == nullptr ? 0
                            : observer->worker_logged(worker, answer->principal(), lines.as_list(), dropped);
    answer->json(200, Value(Value::Map{{"taken", static_cast<std::int64_t>(taken)}}));
  };
  as_own_worker(context, answer, {.name = worker},
                [&context, answer, take] { transfer(context, answer, take); });
  return {};
}

Status set_log_level(Context&, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string name = fields.need_line("level", 16);
  telemetry::Level level{};
  if (!telemetry::parse_level(name, level))
    fields.fail("level", "must be debug, info, warning, error or off");
  EZ_TRY(fields.done());
  telemetry::Logger& logger = telemetry::process_logger();
  // Whatever the levels before and after are.
  logger.write(telemetry::Level::kInfo, "up", "log level changed",
               {{"to", name}, {"by", answer->principal()}});
  logger.set_level(level);
  answer->json(200, Value(Value::Map{{"level", name}}));
  return {};
}

// `known`: a state with the workflows, which the records of runs refer to.
Result<Value> make_report(const Services& services, const Deferred& answer, const RunFilter& filter,
                          std::int64_t limit, const core::State& known, std::int64_t now_ms) {
  EZ_TRY(services.engine.projector().flush(LogIndex{}));  // runs that have just ended
  observability::Report report(*services.telemetry_store, filter.finished_from_ms.value_or(0),
                               std::min(now_ms, filter.finished_before_ms.value_or(now_ms)));
  if (services.member != nullptr) {
    EZ_ASSIGN(auto spans, services.member->service_times());
    report.use_leader_times(std::move(spans));
  }
  storage::HistoryPage page;
  for (bool more = filter.wants_finished(); more && limit > 0; more = !page.next_cursor.empty()) {
    EZ_ASSIGN(page, services.history.list(filter.of_history(),
                                          std::min(static_cast<std::size_t>(limit), storage::kMaxListLimit),
                                          page.next_cursor));
    limit -= std::ssize(page.rows);
    for (const storage::HistoryRow& listed : page.rows) {
      if (filter.hides(listed.workflow)) continue;
      const auto row = services.history.get(listed.id);
      if (!row.ok() && row.error().code() == Code::RunNotFound) continue;  // its retention has just ended
      if (!row.ok()) return row.error();
      EZ_ASSIGN(const core::Run run, core::decode_run(row->record, known));
      if (answer.may(Permission::kRunRead, listed.namespace_name, object_of(run))) report.add(run);
    }
  }
  Value view = report.view();
  view.set("more_runs", !page.next_cursor.empty());
  return view;
}

Status show_report(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunFilter filter, read_run_filter(request, {"limit"}));
  EZ_ASSIGN(const std::int64_t limit, request.query.number("limit", kMaxReportRuns, 1, kMaxReportRuns));
  context.services.engine.read([&context, answer, filter, limit](const core::State& state) {
    const auto known = std::make_shared<core::State>();
    known->workflows = state.workflows;
    const Status begun =
        with_telemetry(context, answer,
                       [&context, answer, filter, limit, known,
                        now_ms = context.services.clock.now_ms()](observability::Store&) {
                         return make_report(context.services, *answer, filter, limit, *known, now_ms);
                       });
    if (!begun.ok()) answer->problem(begun.error());
  });
  return {};
}

}  // namespace

void add_monitoring_status(Context& context, const Deferred& answer, Value& status) {
  observability::Observer* observer = context.services.observer;
  if (observer == nullptr || !answer.may(Permission::kMetricsRead, "*")) return;
  status.set("alerts", observer->alerts());
  status.set("telemetry", observer->backends());
}

void add_monitoring_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/alerts", Permission::kMetricsRead, "Alerts and silences", list_alerts},
      {Method::kPost, "/v1/silences", Permission::kAdminWrite, "Silence alerts for a time", add_silence,
       4'096},
      {Method::kDelete, "/v1/silences/{silence}", Permission::kAdminWrite, "End a silence", remove_silence},
      {Method::kGet, "/v1/server-log", Permission::kAdminRead, "Search the server's log", search_server_log},
      {Method::kPost, "/v1/server-log/level", Permission::kAdminWrite, "Change the level of the server's log",
       set_log_level},
      {Method::kPost, "/v1/work/log", Permission::kAgentWork, "Add a worker's own lines to the server's log",
       take_worker_log, kWorkerLogBodyBytes},
      {Method::kGet, "/v1/report", Permission::kRunRead, "Figures over finished runs", show_report}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
