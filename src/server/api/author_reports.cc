#include "api/author_reports.h"

#include <algorithm>

#include "security/lease_keys.h"

namespace ez::api {
namespace {

constexpr std::int64_t kAuthorRecordMs = 3'600'000;
constexpr std::int64_t kAuthorSweepMs = 60'000;

Status take_author_report(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body, "", false);  // a newer worker may say more
  const std::string key = fields.need_line("key", 256);
  const protocol::AuthorReport report = protocol::read_author_report(fields);
  EZ_TRY(fields.done());
  const Error stale(Code::LeaseStale, "the lease of this key has ended");
  const auto& keys = context.services.lease_keys;
  const auto named = keys ? keys->read(key) : std::nullopt;
  if (!named) return stale;
  context.services.engine.read(
      [&context, answer, report, stale, fence = named->fence](const core::State& state) {
        const auto found = state.leases.find(fence);
        if (found == state.leases.end() || found->second.cancelled) return answer->problem(stale);
        const core::Lease& lease = found->second;
        context.services.authors->renew(lease.run, lease.task, lease.attempt, report);
        answer->json(200, Value(Value::Map{}));
      });
  return {};
}

}  // namespace

void AuthorReports::renew(RunId run, std::uint32_t task, std::uint32_t attempt,
                          protocol::AuthorReport report) {
  const std::lock_guard lock(mutex_);
  const std::int64_t now = clock_.now_ms();
  if (now - swept_ms_ > kAuthorSweepMs) {
    swept_ms_ = now;
    std::erase_if(records_, [now](const auto& each) { return now - each.second.seen_ms > kAuthorRecordMs; });
  }
  Record& record = records_[{run, task}];
  if (record.attempt != attempt || record.report.stage != report.stage) {
    if (record.report.stage == protocol::AuthorStage::kTesting)
      record.longest_tests_ms = std::max(
          record.longest_tests_ms, (record.attempt == attempt ? now : record.seen_ms) - record.since_ms);
    record.since_ms = now;
  }
  record.report = std::move(report);
  record.attempt = attempt;
  record.seen_ms = now;
}

std::optional<AuthorReports::Record> AuthorReports::find(const core::Run& run, std::uint32_t task) const {
  const std::lock_guard lock(mutex_);
  const auto found = records_.find({run.id, task});
  if (found == records_.end() || found->second.attempt != run.tasks[task].attempt) return std::nullopt;
  return found->second;
}

void add_author_report_routes(Router& router, Context& context) {
  context.services.authors = std::make_shared<AuthorReports>(context.services.clock);
  add_route(router, context,
            {Method::kPost, "/v1/work/progress", security::Permission::kAgentWork,
             "Report what the author of a job is doing", take_author_report});
}

}  // namespace ez::api
