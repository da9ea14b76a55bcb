// report: figures over the work that runs have merged. A figure is a line of kShares.
#include <array>

#include <sstream>
#include "base/clock.h"
#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/outcome_report.h"
#include "cli/period_report.h"
#include "cli/run_filter.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMostReportedTasks = 200'000;  // of one run

struct ReportShare {
  std::string_view name;
  std::string_view title;
  int goal_percent;  // 0: none
  bool (*counts)(const Value& evidence);
};

constexpr ReportShare kShares[] = {
    {"red_before", "check was red before the work", 80,
     [](const Value& of) { return of.bool_or("red_before", false); }},
    {"protected", "check was protected", 0, [](const Value& of) { return of.bool_or("protected", false); }},
    {"new_tests", "brought new tests", 0, [](const Value& of) { return !list_at(of, "new_tests").empty(); }},
    {"reviewed", "read by reviewers", 0, [](const Value& of) { return !list_at(of, "reviews").empty(); }},
    {"flaky", "check was flaky", 0, [](const Value& of) { return of.bool_or("flaky", false); }}};

struct ReportTally {
  std::int64_t runs = 0;
  bool more_runs = false;
  std::int64_t changes = 0;
  std::int64_t scripted = 0;  // by scripts whose check nobody asked to be judged
  std::array<std::int64_t, std::size(kShares)> counts{};

  void add(const Value& task) {
    if (task.string_or("merged_head", "").empty() || task.bool_or("seeded", false)) return;
    const Value* evidence = task.find("evidence");
    ++(evidence == nullptr && task.string_or("agent_type", "") == "exec" ? scripted : changes);
    for (std::size_t i = 0; evidence != nullptr && i < counts.size(); ++i)
      counts[i] += kShares[i].counts(*evidence) ? 1 : 0;
  }
};

Value tally_value(const ReportTally& tally) {
  Value figures;
  for (std::size_t i = 0; i < tally.counts.size(); ++i) {
    Value figure(Value::Map{{"count", tally.counts[i]}, {"of", tally.changes}, {"share", Value()}});
    if (tally.changes > 0)
      figure.set("share", static_cast<double>(tally.counts[i]) / static_cast<double>(tally.changes));
    if (kShares[i].goal_percent > 0) figure.set("goal", kShares[i].goal_percent / 100.0);
    figures.set(kShares[i].name, std::move(figure));
  }
  return Value::Map{{"runs", tally.runs},
                    {"more_runs", tally.more_runs},
                    {"merged_changes", tally.changes},
                    {"scripted_changes", tally.scripted},
                    {"figures", std::move(figures)}};
}

void print_tally(std::ostream& out, const ReportTally& tally) {
  out << "Runs: " << tally.runs << (tally.more_runs ? " (the newest; --limit takes more)" : "")
      << ". Merged changes: " << tally.changes;
  if (tally.scripted > 0) out << ", besides " << tally.scripted << " by plain scripts";
  out << ".\n";
  if (tally.changes == 0) return;
  std::vector<std::vector<std::string>> rows{{"FIGURE", "CHANGES", "SHARE", "GOAL"}};
  for (std::size_t i = 0; i < tally.counts.size(); ++i) {
    const int goal = kShares[i].goal_percent;
    rows.push_back({std::string(kShares[i].title), std::to_string(tally.counts[i]),
                    std::to_string(100 * tally.counts[i] / tally.changes) + "%",
                    goal > 0 ? std::to_string(goal) + "%" : ""});
  }
  out << table_text(rows);
}

// With --since, or --html, the filter has the begin of the period.
Result<Value> read_report_filter(const Arguments& arguments) {
  EZ_ASSIGN(Value filter, read_run_filter(arguments));
  if (arguments.has("html") && arguments.has("json"))
    return Error(Code::InvalidArgument, "--html and --json exclude each other");
  if (arguments.has("finished-from")) {
    if (arguments.has("since"))
      return Error(Code::InvalidArgument, "--since and --finished-from exclude each other");
  } else if (arguments.has("since") || arguments.has("html")) {
    const std::int64_t since_ms = config::parse_duration_ms(arguments.text("since", "30d")).value_or(0);
    if (since_ms <= 0)
      return Error(Code::InvalidArgument, "--since: must be a duration, for example 12h or 30d");
    filter.set("finished_from", format_time(std::max<std::int64_t>(0, system_clock().now_ms() - since_ms)));
  }
  return filter;
}

void print_report(std::ostream& out, const Arguments& arguments, const ReportTally& tally,
                  const Value& period, const Value::List& outcomes) {
  if (arguments.has("json")) {
    Value all = tally_value(tally);
    if (!period.is_null()) all.set("period", period);
    all.set("pull_requests", outcomes);
    out << to_json(all) << "\n";
  } else if (arguments.has("html")) {
    std::ostringstream checks;
    print_tally(checks, tally);
    out << period_report_html(period, checks.str() + outcome_report_text(outcomes));
  } else {
    if (!period.is_null()) out << period_report_text(period) << "\n";
    print_tally(out, tally);
    out << outcome_report_text(outcomes);
  }
}

Result<int> run_report(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t limit, arguments.number("limit", 1'000, 1, 100'000));
  EZ_ASSIGN(const Value filter, read_report_filter(arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const auto most = static_cast<std::size_t>(limit);
  EZ_ASSIGN(Value::List runs, list_all(*api, "/v1/runs" + run_filter_query(filter), most + 1));
  ReportTally tally;
  tally.more_runs = runs.size() > most;
  if (tally.more_runs) runs.resize(most);
  for (const Value& run : runs) {
    const auto tasks = list_all(*api, run_target(run.string_or("id", ""), "/tasks"), kMostReportedTasks);
    if (!tasks.ok() && tasks.error().code() == Code::RunNotFound) continue;  // its retention has just ended
    if (!tasks.ok()) return tasks.error();
    ++tally.runs;
    for (const Value& task : *tasks) tally.add(task);
  }
  Value period;
  if (filter.find("finished_from") != nullptr) {
    EZ_ASSIGN(period, api->get("/v1/report" + run_filter_query(filter)));
  }
  // An older server lacks the route, and some filters apply to runs only.
  const auto outcomes = api->get("/v1/outcomes" + run_filter_query(filter));
  if (!outcomes.ok() && outcomes.error().retry()) return outcomes.error();
  print_report(session.out, arguments, tally, period,
               outcomes.ok() ? list_at(*outcomes, "items") : Value::List());
  return kExitOk;
}

}  // namespace

Command report_command() {
  return {
      "report",
      "Count how well merged changes were checked, and what became of pull requests",
      "  ez report\n  ez report --workflow nightly --json\n  ez report --since 30d --html > report.html\n",
      run_filter_options(
          {{"--limit", "N", "look at the checks of the newest N runs (1000)"},
           {"--since", "DURATION", "runs that ended in that time, with completion rate, cost and more"},
           {"--html", "", "as one page to hand on; of 30d unless --since says otherwise"},
           {"--json", "", "as JSON"}}),
      {},
      true,
      run_report,
      WhenIdle::kRead};
}

}  // namespace ez::cli
