// The audit record: search, verify, export, report.
#include "api/audit.h"

#include <algorithm>

#include "base/rfc3339.h"
#include "config/text.h"
#include "core/snapshot.pb.h"
#include "security/audit/audit_log.h"
#include "security/audit/report.h"
#include "security/audit/search.h"
#include "security/audit/segments.h"
#include "security/audit/verify.h"
#include "storage/swap_file.h"
#include "storage/zstd_stream.h"

namespace ez::api {
namespace {

using security::AuditLog;
using security::Permission;

constexpr std::int64_t kUsualReportMs = 30LL * 24 * 3'600'000;
constexpr std::size_t kMaxReportedRuns = 50'000;

Result<AuditLog*> audit_log_of(Context& context) {
  if (context.services.audit_log != nullptr) return context.services.audit_log;
  return Error(Code::WrongState, "this server keeps no audit record",
               "Remove audit.enabled from security.yaml, and start the server again.");
}

Result<security::AuditFilter> audit_filter_of(Context& context, const Request& request) {
  EZ_TRY(request.query.only({"principal", "action", "resource", "namespace", "decision", "address",
                             "request_id", "text", "from", "to", "after", "limit", "cursor"}));
  const auto given = [&](std::string_view name) {
    const std::string* text = request.query.find(name);
    return text == nullptr ? std::string() : *text;
  };
  security::AuditFilter filter{given("principal"), given("action"),  given("resource"),   given("namespace"),
                               given("decision"),  given("address"), given("request_id"), given("text")};
  if (!filter.decision.empty() && filter.decision != "allow" && filter.decision != "deny")
    return Error(Code::RequestInvalid, "decision: must be allow or deny");
  EZ_ASSIGN(filter.from_ms, moment_of(context, request, "from", filter.from_ms));
  EZ_ASSIGN(filter.to_ms, moment_of(context, request, "to", filter.to_ms));
  EZ_ASSIGN(const std::int64_t after, request.query.number("after", 0, 0, INT64_MAX));
  EZ_ASSIGN(const std::vector<std::uint64_t> cursor, read_cursor('u', request, 1));
  filter.after = static_cast<std::uint64_t>(after);
  if (!cursor.empty()) filter.before = cursor[0];
  return filter;
}

Status list_audit_records(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const security::AuditFilter filter, audit_filter_of(context, request));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  EZ_ASSIGN(AuditLog* const audit, audit_log_of(context));
  transfer(context, answer, [answer, audit, filter, limit] {
    const auto view = audit->view();
    if (!view.ok()) return answer->problem(view.error());
    const auto page = security::search_audit(*view, filter, limit);
    if (!page.ok()) return answer->problem(page.error());
    answer->list(page->records, page->next_before == 0 ? "" : make_cursor('u', {page->next_before}));
  });
  return {};
}

Result<Value> verification_of(AuditLog& audit, const std::optional<security::ChainLink>& noted) {
  (void)audit.checkpoint();  // on a full disk the newest records stay unsigned, which the answer shows
  EZ_ASSIGN(const security::AuditView view, audit.view());
  const security::Key key = view.key.value_or(audit.key());
  EZ_ASSIGN(const security::AuditVerdict verdict, security::verify_audit(view, key, noted));
  Value shown = security::verdict_view(verdict, key);
  if (const auto& missing = view.missing_members; !missing.empty())
    shown.set("missing_members", Value::List(missing.begin(), missing.end()));
  return shown;
}

Status verify_audit_record(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "checkpoint"}));
  std::optional<security::ChainLink> noted;
  if (const std::string* given = request.query.find("checkpoint")) {
    noted = security::parse_link(*given);
    if (!noted) return Error(Code::RequestInvalid, "checkpoint: must be NUMBER:HASH of an earlier answer");
  }
  return read_whole_audit(context, answer,
                          [noted](AuditLog& audit) { return verification_of(audit, noted); });
}

// The head, then each segment. A line that is just being written is left out.
class AuditExport {
 public:
  explicit AuditExport(security::AuditView view) : view_(std::move(view)), lines_(view_.head) {}

  Result<std::string> read(std::size_t limit) {
    while (offset_ == lines_.size() && next_ < view_.segments.size()) {
      EZ_ASSIGN(lines_, security::read_audit_segment(view_.segments[next_]));
      if (++next_ == view_.segments.size()) lines_.erase(lines_.rfind('\n') + 1);
      offset_ = 0;
    }
    std::string piece = lines_.substr(offset_, limit);
    offset_ += piece.size();
    return piece;
  }

 private:
  const security::AuditView view_;
  std::string lines_;
  std::size_t next_ = 0, offset_ = 0;
};

// An answer's source must not wait for the network, so a cluster's segments come to this disk first.
Status fetch_audit_segments(security::AuditView& view, const std::string& folder) {
  const auto file = std::make_shared<storage::SwapFile>(folder);
  for (security::AuditSegment& segment : view.segments) {
    if (!segment.load) continue;
    EZ_ASSIGN(const std::string lines, segment.load());
    const std::string packed = storage::zstd_pack(lines);
    EZ_ASSIGN(const std::uint64_t place, file->append(packed));
    segment.load = [file, place, size = packed.size()]() -> Result<std::string> {
      EZ_ASSIGN(const std::string frame, file->read(place, size));
      return storage::zstd_unpack(frame, security::kMaxAuditSegmentBytes, Code::IoFailed);
    };
  }
  return {};
}

Status export_audit_record(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "part"}));
  const std::string* part = request.query.find("part");
  const bool archive = part != nullptr && *part == "archive";
  if (part != nullptr && !archive && *part != "current")
    return Error(Code::RequestInvalid, "part: must be current or archive");
  EZ_ASSIGN(AuditLog* const audit, audit_log_of(context));
  EZ_TRY(answer->record("audit.export", archive ? "audit/archive" : "audit"));
  transfer(context, answer, [answer, audit, archive] {
    if (const Status sealed = audit->checkpoint(); !sealed.ok()) return answer->problem(sealed.error());
    auto view = audit->view(archive ? security::AuditPart::kArchive : security::AuditPart::kCurrent);
    if (!view.ok()) return answer->problem(view.error());
    if (archive && view->head.empty() && view->segments.empty())
      return answer->problem(Error(Code::WrongState, "no audit record has been archived",
                                   "Records are archived when they are older than audit.keep."));
    if (const Status fetched = fetch_audit_segments(*view, audit->folder()); !fetched.ok())
      return answer->problem(fetched.error());
    const auto source = std::make_shared<AuditExport>(std::move(*view));
    answer->responder().source(200, "text/plain; charset=utf-8", std::nullopt,
                               [source](std::size_t limit) { return source->read(limit); });
  });
  return {};
}

// Null for a run that merged nothing.
Value merges_of_run(const storage::HistoryRow& row) {
  core::pb::Run run;
  if (!run.ParseFromString(row.record)) return {};
  const std::int64_t merges = std::count_if(run.tasks().begin(), run.tasks().end(), [](const auto& task) {
    return !task.head().empty() && !task.seeded();
  });
  if (merges == 0) return {};
  return Value::Map{{"principal", run.principal()},
                    {"at", format_time(row.finished_ms)},
                    {"namespace", row.namespace_name},
                    {"workflow", row.workflow},
                    {"run", to_text(row.id)},
                    {"branch", run.branch()},
                    {"merges", merges},
                    {"head", run.head()}};
}

// Agents merge, on behalf of whoever started the run; the history has it.
Status add_merges(Value& report, const storage::History& history, std::int64_t from_ms, std::int64_t to_ms) {
  storage::HistoryFilter filter;
  filter.finished_from_ms = from_ms;
  filter.finished_before_ms = to_ms;
  Value::List rows;
  std::string cursor;
  std::size_t seen = 0;
  do {
    EZ_ASSIGN(const storage::HistoryPage page, history.list(filter, storage::kMaxListLimit, cursor));
    for (const storage::HistoryRow& listed : page.rows) {
      const auto row = history.get(listed.id);
      if (!row.ok() && row.error().code() != Code::RunNotFound) return row.error();
      if (Value merges = row.ok() ? merges_of_run(*row) : Value(); !merges.is_null())
        rows.push_back(std::move(merges));
    }
    seen += page.rows.size();
    cursor = page.next_cursor;
  } while (!cursor.empty() && seen < kMaxReportedRuns && rows.size() < security::kMaxReportRows);
  std::stable_sort(rows.begin(), rows.end(), [](const Value& a, const Value& b) {
    return a.string_or("principal", "") < b.string_or("principal", "");
  });
  report.set("merges", std::move(rows));
  if (!cursor.empty()) report.set("complete", false);
  return {};
}

Status report_audit_record(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "from", "to"}));
  EZ_ASSIGN(const std::int64_t to_ms, moment_of(context, request, "to", context.services.clock.now_ms() + 1));
  EZ_ASSIGN(const std::int64_t from_ms,
            moment_of(context, request, "from", std::max<std::int64_t>(0, to_ms - kUsualReportMs)));
  if (from_ms >= to_ms) return Error(Code::RequestInvalid, "from: must be earlier than to");
  return read_whole_audit(context, answer, [&context, from_ms, to_ms](AuditLog& audit) -> Result<Value> {
    EZ_ASSIGN(const security::AuditView view, audit.view());
    EZ_ASSIGN(Value report, security::audit_report(view, from_ms, to_ms));
    EZ_ASSIGN(Value verification, verification_of(audit, std::nullopt));
    report.set("verification", std::move(verification));
    EZ_TRY(add_merges(report, context.services.history, from_ms, to_ms));
    return report;
  });
}

}  // namespace

Result<std::int64_t> moment_of(Context& context, const Request& request, const std::string& name,
                               std::int64_t fallback) {
  const std::string* text = request.query.find(name);
  if (text == nullptr) return fallback;
  if (const auto ago_ms = config::parse_duration_ms(*text)) return context.services.clock.now_ms() - *ago_ms;
  const auto at_ms = parse_rfc3339(text->find(':') == std::string::npos ? *text + "T00:00:00Z" : *text);
  if (at_ms && *at_ms >= 0) return *at_ms;
  return Error(Code::RequestInvalid, name + ": '" + text->substr(0, 64) + "' is no time",
               "Write a day (2026-11-22), a time (2026-11-22T16:48:00Z), or how long ago (7d).");
}

Status read_whole_audit(Context& context, const DeferredPtr& answer,
                        std::function<Result<Value>(AuditLog&)> work) {
  EZ_ASSIGN(AuditLog* const audit, audit_log_of(context));
  transfer(context, answer, [answer, audit, work = std::move(work)] {
    static std::mutex reading;
    Result<Value> view = overloaded("another request is reading the whole audit record");
    if (const std::unique_lock lock(reading, std::try_to_lock); lock) view = work(*audit);
    answer->result(200, view);
  });
  return {};
}

void add_audit_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/audit", Permission::kAuditRead, "Search the audit record", list_audit_records},
      {Method::kGet, "/v1/audit/verification", Permission::kAuditRead, "Verify the audit record",
       verify_audit_record},
      {Method::kGet, "/v1/audit/export", Permission::kAuditRead, "Export the audit record",
       export_audit_record},
      {Method::kGet, "/v1/audit/report", Permission::kAuditRead, "Report on a period", report_audit_record}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
