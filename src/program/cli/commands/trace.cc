// trace: where the time and the money of a run went.
#include <algorithm>
#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/latest_run.h"
#include "cli/queue_text.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kShownShares = 10;
constexpr std::int64_t kSpanBarWidth = 30;

std::string microseconds_text(std::int64_t us) { return duration_text(us / 1000); }

void print_critical_path(std::ostream& out, const Value& trace) {
  std::vector<std::vector<std::string>> rows{{"CRITICAL PATH", "FROM", "TOOK", "MOSTLY"}};
  for (const Value& task : list_at(trace, "critical_path")) {
    const std::span steps = list_at(task, "time");
    std::string mostly;
    for (const Value& step : steps.first(std::min<std::size_t>(3, steps.size()))) {
      if (!mostly.empty()) mostly += ", ";
      mostly +=
          printable(step.string_or("step", "")) + " " + microseconds_text(step.int_or("duration_us", 0));
    }
    rows.push_back({printable(task.string_or("task", "")), microseconds_text(task.int_or("offset_us", 0)),
                    microseconds_text(task.int_or("duration_us", 0)), mostly});
  }
  if (rows.size() > 1) out << "\n" << table_text(rows);
}

void print_shares(std::ostream& out, const Value& trace, const char* title, std::string_view list,
                  std::string_view name) {
  const bool time = list == "time";
  const std::string_view unit = time ? "duration_us" : "cost_microusd";
  std::vector<std::vector<std::string>> rows{{title, time ? "TOOK" : "COST", "SHARE"}};
  for (const Value& item : list_at(trace, list)) {
    if (rows.size() > kShownShares) break;
    const std::int64_t amount = item.int_or(unit, 0);
    rows.push_back({printable(item.string_or(name, "")),
                    time ? microseconds_text(amount) : money_text(amount),
                    std::to_string(100 * amount / std::max<std::int64_t>(1, trace.int_or(unit, 0))) + "%"});
  }
  if (rows.size() > 1) out << "\n" << table_text(rows);
}

void print_span_tree(std::ostream& out, const Value& trace) {
  const std::span spans = list_at(trace, "spans");
  // A message waits in its queue before the run begins, and the graph is updated after it has ended.
  std::int64_t first_us = INT64_MAX, last_us = 0;
  for (const Value& span : spans) {
    first_us = std::min(first_us, span.int_or("start_us", 0));
    last_us = std::max(last_us, span.int_or("start_us", 0) + span.int_or("duration_us", 0));
  }
  const auto columns = [&](std::int64_t us) {
    return static_cast<std::size_t>(std::clamp<std::int64_t>(
        us * kSpanBarWidth / std::max<std::int64_t>(1, last_us - first_us), 0, kSpanBarWidth));
  };
  std::vector<std::vector<std::string>> rows{{"SPAN", "TOOK", "WHEN", "ERROR"}};
  for (const Value& span : spans) {
    const std::int64_t took_us = span.int_or("duration_us", 0);
    const std::string indent(
        static_cast<std::size_t>(2 * std::clamp<std::int64_t>(span.int_or("depth", 0), 0, 12)), ' ');
    std::string bar(columns(span.int_or("start_us", 0) - first_us), ' ');
    bar.append(std::max<std::size_t>(1, columns(took_us)), '=');
    std::string name(span.string_or("name", ""));
    if (const Value* said = span.find("attributes");
        said != nullptr && said->int_or("ez.merge.batch", 1) > 1) {
      name += " (batch of " + std::to_string(said->int_or("ez.merge.batch", 1)) + ", checked in " +
              std::string(said->string_or("ez.merge.log", "")) + ")";
    }
    rows.push_back({clipped(indent + printable(name), 60), microseconds_text(took_us), bar,
                    printable(span.string_or("error", ""))});
  }
  out << "\n" << table_text(rows);
}

Result<int> show_run_trace(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value trace, api->get(run_target(arguments.text("RUN"), "/trace")));
  std::ostream& out = session.out;
  if (arguments.has("json")) {
    out << to_json(trace) << "\n";
    return kExitOk;
  }
  for (const char* key : {"run", "workflow", "state"}) out << printable(trace.string_or(key, "")) << "  ";
  out << microseconds_text(trace.int_or("duration_us", 0)) << "  "
      << money_text(trace.int_or("cost_microusd", 0)) << "  trace "
      << printable(trace.string_or("trace_id", "")) << "\n";
  if (trace.bool_or("outline", false))
    out << "An outline from the run's record: not all of its steps were kept.\n";
  if (const std::string queue = merge_queue_line(trace); !queue.empty()) out << queue << "\n";
  print_critical_path(out, trace);
  print_shares(out, trace, "TIME ON THAT PATH", "time", "step");
  print_shares(out, trace, "MONEY BY TASK", "cost_by_task", "task");
  print_shares(out, trace, "MONEY BY MODEL", "cost_by_model", "model");
  if (arguments.has("spans")) print_span_tree(out, trace);
  return kExitOk;
}

}  // namespace

Command trace_command() {
  return {"trace",
          "Show a run's critical path, and where time and money went",
          "  ez trace r12\n  ez trace r12 --spans\n",
          {{"--spans", "", "every span too, as a tree"}, {"--json", "", "as JSON"}},
          {kRunOrLatest},
          true,
          on_latest_run<show_run_trace>,
          WhenIdle::kRead};
}

}  // namespace ez::cli
