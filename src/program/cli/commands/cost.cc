// cost: what a run cost and for what, or what all runs did.
#include <algorithm>

#include "base/clock.h"
#include "base/cost_text.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/run_filter.h"
#include "cli/selection_text.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

std::string count(const Value& line, std::string_view key) { return std::to_string(line.int_or(key, 0)); }

std::string name_of(const Value& line) {
  const std::string source(line.string_or("source", ""));
  if (source == "agent") return "(claimed by the agent)";
  if (source == "unsettled") return "(set aside, never settled)";
  if (source == "child") return "run " + std::string(line.string_or("model", ""));
  const std::string provider(line.string_or("provider", ""));
  std::string name = provider.empty() ? "" : provider + "/";
  name += line.string_or("model", "");
  if (source == "subscription") return name + " (subscription)";
  if (source == "extra_usage") return name + " (extra usage)";
  return line.bool_or("replayed", false) ? name + " (replayed)" : name;
}

std::vector<std::string> row_of(const Value& line, bool of_run) {
  std::vector<std::string> row;
  if (of_run) {
    row.push_back(printable(line.string_or("task", "-")));
    row.push_back(printable(line.string_or("role", "-")));
    row.push_back(printable(line.string_or("agent", "-")));
  } else {
    row.push_back(printable(line.string_or("namespace", "-")));
  }
  const std::int64_t input = line.int_or("input_tokens", 0) + line.int_or("cache_read_tokens", 0) +
                             line.int_or("cache_write_tokens", 0);
  row.push_back(printable(name_of(line)));
  row.push_back(printable(line.string_or("key", "")));
  row.push_back(count(line, "calls"));
  row.push_back(std::to_string(input));
  row.push_back(count(line, "cache_read_tokens"));
  row.push_back(count(line, "output_tokens"));
  row.push_back(cost_cell(line));
  return row;
}

Result<int> run_forecast(Session& session, const Arguments& arguments) {
  if (!arguments.has("RUN")) return Error(Code::InvalidArgument, "--forecast needs a RUN");
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get(run_target(arguments.text("RUN"), "/forecast")));
  return session.print_answer(arguments, view, forecast_basis_text(view) + forecast_text(view));
}

Result<std::string> cost_period_query(const Arguments& arguments) {
  Value query(Value::Map{});
  for (const std::string_view name : {"from", "before", "zone"}) {
    if (arguments.has(name)) query.set(name, arguments.text(name));
  }
  if (arguments.has("since")) {
    if (arguments.has("from")) return Error(Code::InvalidArgument, "--since and --from exclude each other");
    const std::int64_t since_ms = config::parse_duration_ms(arguments.text("since")).value_or(0);
    if (since_ms <= 0)
      return Error(Code::InvalidArgument, "--since: must be a duration, for example 12h or 30d");
    query.set("from", format_time(std::max<std::int64_t>(0, system_clock().now_ms() - since_ms)));
  }
  return run_filter_query(query);
}

std::string cost_groups_text(const Value& report, const std::string& by) {
  const std::string head = by == "day" ? "DAY" : by == "person" ? "PERSON" : "REPOSITORY";
  std::vector<std::vector<std::string>> rows{{head, "RUNS", "COST"}};
  for (const Value& group : list_at(report, "by_" + by)) {
    rows.push_back({printable(group.string_or("name", "(none)")), count(group, "runs"),
                    money_text(group.int_or("cost_microusd", 0))});
  }
  return rows.size() > 1 ? table_text(rows) + "\n" : "";
}

Result<int> run_cost_report(Session& session, const Arguments& arguments) {
  if (arguments.has("RUN") || arguments.has("forecast"))
    return Error(Code::InvalidArgument, "--by and a period cover all runs: leave out RUN and --forecast");
  std::vector<std::string> tables{"day", "person", "repository"};
  if (arguments.has("by")) {
    if (std::ranges::count(tables, arguments.text("by")) == 0)
      return Error(Code::InvalidArgument, "--by: must be day, person or repository");
    tables = {arguments.text("by")};
  }
  EZ_ASSIGN(const std::string query, cost_period_query(arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value report, api->get("/v1/costs/report" + query));
  if (arguments.has("json")) return session.print_json(report);
  for (const std::string& by : tables) session.out << cost_groups_text(report, by);
  session.out << "Runs started from " << printable(report.string_or("from", "")) << " until "
              << printable(report.string_or("before", "")) << " cost "
              << money_text(report.int_or("cost_microusd", 0)) << ".\n";
  return kExitOk;
}

Result<int> run_cost(Session& session, const Arguments& arguments) {
  for (const std::string_view option : {"by", "since", "from", "before", "zone"}) {
    if (arguments.has(option)) return run_cost_report(session, arguments);
  }
  if (arguments.has("forecast")) return run_forecast(session, arguments);
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const std::string id = arguments.text("RUN");
  EZ_ASSIGN(const Value view, api->get(id.empty() ? "/v1/costs" : run_target(id, "/costs")));
  if (arguments.has("json")) return session.print_json(view);
  std::vector<std::vector<std::string>> rows;
  if (id.empty()) {
    rows.push_back({"NAMESPACE", "MODEL", "KEY", "CALLS", "INPUT", "CACHED", "OUTPUT", "COST"});
  } else {
    rows.push_back({"TASK", "ROLE", "AGENT", "MODEL", "KEY", "CALLS", "INPUT", "CACHED", "OUTPUT", "COST"});
  }
  for (const Value& line : list_at(view, "items")) rows.push_back(row_of(line, !id.empty()));
  if (rows.size() > 1) session.out << table_text(rows);
  session.out << (id.empty() ? "All runs" : id) << " cost " << cost_in_words(view);
  if (const Value* budget = view.find("budget_microusd"); budget != nullptr && budget->is_int()) {
    session.out << " of " << money_text(budget->as_int());
  }
  session.out << " in " << view.int_or("calls", 0) << " calls of models.\n";
  return kExitOk;
}

}  // namespace

Command cost_command() {
  return {"cost",
          "Show what a run cost, by task, role, agent, model and key; without a run what all of them did",
          "  ez cost r12\n  ez cost --namespace team-a\n  ez cost r12 --json\n"
          "  ez cost --by person --since 7d\n",
          {{"--forecast", "", "what it will cost and take, and what that rests on"},
           {"--by", "GROUP", "the costs of a period by day, person or repository"},
           {"--since", "DURATION", "the period: so long ago until now (the last 30 days)"},
           {"--from", "TIME", "its start: 2026-11-01 or 2026-11-01T16:48:00Z"},
           {"--before", "TIME", "its end, exclusive"},
           {"--zone", "ZONE", "the time zone of days (UTC)"},
           {"--json", "", "as JSON"}},
          {{"RUN", "the run, for example r12", false}},
          true,
          run_cost,
          WhenIdle::kRead};
}

}  // namespace ez::cli
