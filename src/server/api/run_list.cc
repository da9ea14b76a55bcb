#include "api/run_list.h"

#include <algorithm>
#include <map>

#include "api/live_agents.h"
#include "api/outages.h"
#include "api/pauses.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/value_members.h"
#include "core/run_digest.h"
#include "core/view.h"
#include "orchestration/issue_labels.h"

namespace ez::api {
namespace {

// A finished run as its history row shows it: what core::run_summary says, without the parts that only the
// full record has.
Value row_view(const storage::HistoryRow& row) {
  Value::Map labels;
  for (const auto& [name, value] : row.labels) labels.emplace_back(name, Value(value));
  const auto number = [](std::uint64_t value) { return Value(static_cast<std::int64_t>(value)); };
  const auto time = [](std::int64_t ms) { return ms == 0 ? Value() : Value(format_time(ms)); };
  Value view(Value::Map{{"id", Value(to_text(row.id))},
                        {"namespace", Value(row.namespace_name)},
                        {"workflow", Value(row.workflow)},
                        {"version", number(row.version)},
                        {"state", Value(row.state)},
                        {"priority", Value(row.priority)},
                        {"created_at", time(row.created_ms)},
                        {"finished_at", time(row.finished_ms)},
                        {"duration_ms", Value(row.finished_ms - row.created_ms)},
                        {"cost_microusd", Value(row.cost_microusd)},
                        {"started_by", Value(row.started_by)},
                        {"labels", Value(std::move(labels))},
                        {"counts", Value(Value::Map{{"total", number(row.tasks.total)},
                                                    {"open", Value(0)},
                                                    {"succeeded", number(row.tasks.succeeded)},
                                                    {"failed", number(row.tasks.failed)},
                                                    {"skipped", number(row.tasks.skipped)},
                                                    {"cancelled", number(row.tasks.cancelled)}})},
                        {"waiting_for_person", Value(0)}});
  const auto digest = parse_json(row.digest);
  core::show_digest(digest.ok() ? *digest : Value(), view);
  if (!digest.ok()) {
    view.set("progress", Value::Map{{"done", number(row.tasks.succeeded + row.tasks.skipped)},
                                    {"total", number(row.tasks.total)}});
  }
  return view;
}

// A rule may deny one run to a caller who may list its namespace. Its title comes from its inputs.
void withhold_subject(const Deferred& answer, Value& view) {
  const security::Object run{view.string_or("workflow", ""), view.string_or("started_by", "")};
  if (answer.may(security::Permission::kRunRead, view.string_or("namespace", ""), run)) return;
  core::show_digest(Value::Map{{"progress", member_at(view, "progress")}}, view);
  Value::Map labels = member_at(view, "labels").as_map();
  std::erase_if(labels, [](const auto& label) { return label.first == orchestration::kIssueTitleLabel; });
  view.set("labels", std::move(labels));
}

// Newest first; a run that was seen twice is there once.
using Page = std::map<std::pair<std::int64_t, RunId>, Value, std::greater<>>;

Status add_history(Context& context, const RunListRequest& request, Page& page) {
  storage::HistoryFilter wanted = request.filter.of_history();
  // Several runs may have been started in one millisecond: those of the cursor's are read and passed over by
  // their id.
  if (request.before.valid()) {
    wanted.created_before_ms =
        std::min(wanted.created_before_ms.value_or(INT64_MAX), request.before_created_ms + 1);
  }
  std::string cursor;
  std::size_t taken = 0;
  do {
    EZ_ASSIGN(const storage::HistoryPage rows,
              context.services.history.list(wanted, request.limit + 1, cursor));
    for (const storage::HistoryRow& row : rows.rows) {
      if (!request.is_older(row.created_ms, row.id) || request.filter.hides(row.workflow)) continue;
      if (page.emplace(std::pair(row.created_ms, row.id), row_view(row)).second) ++taken;
    }
    cursor = rows.next_cursor;
  } while (!cursor.empty() && taken <= request.limit);
  return {};
}

void finish(Context& context, const DeferredPtr& answer, const RunListRequest& request,
            const std::vector<Cow<core::Run>>& live, const core::PauseBoard& board) {
  Page page;
  for (const Cow<core::Run>& run : live) {
    Value view = core::run_summary(*with_unlogged_outage(context, run));
    context.live_agents->add_silent(view, *run);
    add_held_by(view, board, *run);
    page.emplace(std::pair(run->created_ms, run->id), std::move(view));
  }
  if (request.filter.wants_finished()) {
    // In this order a run that moves meanwhile is found at its new place at the latest.
    for (const Cow<core::Run>& run :
         context.services.engine.projector().recent(engine::Projector::kMaxQueued)) {
      if (!request.is_older(run->created_ms, run->id) || !request.filter.matches(*run)) continue;
      page.emplace(std::pair(run->created_ms, run->id), core::run_summary(*run));
    }
    if (const Status status = add_history(context, request, page); !status.ok())
      return answer->problem(status.error());
  }
  Value::List items;
  std::string next;
  for (auto at = page.begin(); at != page.end() && items.size() < request.limit; ++at) {
    withhold_subject(*answer, at->second);
    items.push_back(std::move(at->second));
    if (items.size() == request.limit && page.size() > request.limit) {
      next = make_cursor('r', {at->first.second.value, static_cast<std::uint64_t>(at->first.first)});
    }
  }
  answer->list(items, next);
}

}  // namespace

bool RunListRequest::is_older(std::int64_t created_ms, RunId id) const {
  return !before.valid() || std::pair(created_ms, id) < std::pair(before_created_ms, before);
}

Result<RunListRequest> read_run_list(const Request& request) {
  RunListRequest out;
  EZ_ASSIGN(out.filter, read_run_filter(request, {"limit", "cursor"}));
  EZ_ASSIGN(out.limit, list_limit(request));
  EZ_ASSIGN(const std::vector<std::uint64_t> cursor, read_cursor('r', request, 2));
  if (!cursor.empty()) {
    out.before = RunId{cursor[0]};
    out.before_created_ms = static_cast<std::int64_t>(cursor[1] & INT64_MAX);
  }
  return out;
}

void list_runs(Context& context, const DeferredPtr& answer, RunListRequest request) {
  with_pauses(context, [&context, answer, request](const core::PauseBoard& board) {
    const auto goes_on = [&context, answer, request, board](std::vector<Cow<core::Run>> live) {
      render(context, answer,
             [&context, answer, request, live, board] { finish(context, answer, request, live, board); });
    };
    if (!request.filter.wants_live()) return goes_on({});
    // Live runs are in the order of their creation: what comes behind the cursor has a smaller id.
    scan_live(
        context, request.before, request.limit + 1,
        [request](const core::Run& run) {
          return request.is_older(run.created_ms, run.id) && request.filter.matches(run);
        },
        goes_on);
  });
}

}  // namespace ez::api
