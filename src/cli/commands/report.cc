// report: figures over the work that runs have merged. A figure is a line of kShares.
#include <array>

#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/run_filter.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMostReportedTasks = 200'000;  // of one run

struct ReportShare {
  std::string_view name;
  std::string_view title;
  int goal_percent;  // 0: none
  bool (*counts)(const Value& evidence);
};

bool lists_any(const Value& evidence, std::string_view key) {
  const Value* list = evidence.find(key);
  return list != nullptr && list->is_list() && !list->as_list().empty();
}

constexpr ReportShare kShares[] = {
    {"red_before", "check was red before the work", 80,
     [](const Value& of) { return of.bool_or("red_before", false); }},
    {"protected", "check was protected", 0, [](const Value& of) { return of.bool_or("protected", false); }},
    {"new_tests", "brought new tests", 0, [](const Value& of) { return lists_any(of, "new_tests"); }},
    {"reviewed", "read by reviewers", 0, [](const Value& of) { return lists_any(of, "reviews"); }},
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

Result<int> run_report(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t limit, arguments.number("limit", 1'000, 1, 100'000));
  EZ_ASSIGN(const Value filter, read_run_filter(arguments));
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
  if (arguments.has("json")) {
    session.out << to_json(tally_value(tally)) << "\n";
  } else {
    print_tally(session.out, tally);
  }
  return kExitOk;
}

}  // namespace

Command report_command() {
  return {
      "report",
      "Count how well merged changes were checked: the share whose check was red before the work",
      "  ez report\n  ez report --workflow nightly --json\n",
      run_filter_options({{"--limit", "N", "look at the newest N runs (1000)"}, {"--json", "", "as JSON"}}),
      {},
      true,
      run_report,
      WhenIdle::kRead};
}

}  // namespace ez::cli
