#include <algorithm>
#include <map>
#include <set>

#include "base/clock.h"
#include "base/cost_text.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/agent_advice.h"
#include "cli/commands/commands.h"
#include "cli/job_rows.h"
#include "cli/run_filter.h"
#include "cli/run_picture.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kLookedAt = 5;  // runs with ready tasks that are looked into

std::string state_of_listed(const Value& view) {
  std::string state(view.string_or("status", view.string_or("state", "")));
  const Value::List& requests = list_at(view, "pull_requests");
  const auto count = [&](std::string_view wanted) {
    return std::ranges::count(requests, wanted, [](const Value& one) { return one.string_or("state", ""); });
  };
  if (member_at(view, "held_by").is_map()) return state + " (held)";
  if (view.find("waiting_for") != nullptr) return state + " (waits)";
  if (state == "running" && view.bool_or("needs_review", false)) return "needs review";
  if (view.bool_or("waiting_for_review", false)) return state + " (in review)";
  if (view.string_or("state", "") == "cancelled" && count("closed") > 0) return state + " (closed unmerged)";
  if (!requests.empty() && count("merged") == std::ssize(requests)) return state + " (merged)";
  return state;
}

// Older servers send only the counts.
std::string progress_of_listed(const Value& view) {
  const Value& progress = member_at(view, "progress");
  const Value& counts = member_at(view, "counts");
  const std::int64_t total = counts.int_or("total", 0);
  return std::to_string(progress.int_or("done", total - counts.int_or("open", 0))) + "/" +
         std::to_string(progress.int_or("total", total));
}

// The owner of a server without accounts need not read their own name on each line.
std::string starter_of_listed(const Value& view) {
  const std::string_view starter = view.string_or("started_by", "");
  return starter == "token:local" ? "" : printable(starter);
}

std::string issue_of_listed(const Value& view) {
  const Value& issue = member_at(view, "issue");
  if (issue.find("key") != nullptr) return printable(issue.string_or("key", ""));
  return issue.is_map() ? "#" + std::to_string(issue.int_or("number", 0)) : "";
}

std::string pull_requests_of_listed(const Value& view) {
  std::string out;
  for (const Value& request : list_at(view, "pull_requests"))
    out += (out.empty() ? "#" : ",#") + std::to_string(request.int_or("number", 0));
  return out;
}

std::string title_of_listed(const Value& view) { return clipped(printable(view.string_or("title", "")), 60); }

// Unless it would be empty.
void add_run_column(std::vector<std::vector<std::string>>& rows, const Value::List& runs,
                    std::string_view head, std::string (*cell)(const Value&)) {
  if (std::ranges::all_of(runs, &std::string::empty, cell)) return;
  rows.front().emplace_back(head);
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const std::string text = cell(runs[i]);
    rows[i + 1].push_back(text.empty() ? "-" : text);
  }
}

std::string labels_text(const Value& view) {
  const Value* labels = view.find("labels");
  std::string out;
  if (labels == nullptr || !labels->is_map()) return out;
  for (const auto& [name, value] : labels->as_map()) {
    out += (out.empty() ? "" : " ") + printable(name) + "=";
    if (value.is_string()) out += printable(value.as_string());
  }
  return out;
}

// Runs in which a task waits for an agent that there is not.
void say_who_cannot(Session& session, Api& api, const Value::List& runs) {
  std::size_t looked = 0;
  for (const Value& view : runs) {
    const Value* counts = view.find("counts");
    if (counts == nullptr || counts->int_or("ready", 0) == 0 || view.find("waiting_for") != nullptr) continue;
    if (++looked > kLookedAt) return;
    const std::string said = nobody_can_in(api, view, orchestration::builtin_agent_types());
    if (!said.empty()) session.out << view.string_or("id", "") << ": " << said << "\n";
  }
}

// A job has one row, that of its latest run. With `adds_waiting`, also when that has ended.
Status show_as_jobs(Api& api, bool folds, bool adds_waiting, std::size_t most, Value::List& runs) {
  const auto jobs = list_jobs(api);
  if (!jobs.ok()) return {};  // an older server
  std::map<std::string, const JobRow*, std::less<>> job_of;
  std::set<std::string, std::less<>> listed;
  for (const Value& view : runs) listed.emplace(view.string_or("id", ""));
  for (const JobRow& job : *jobs) {
    for (const auto* ids : {&job.runs, &job.checks}) {
      for (const std::string& id : *ids) job_of[id] = &job;
    }
    if (!adds_waiting || !job.is_open() || listed.contains(job.run) || runs.size() >= most) continue;
    EZ_ASSIGN(Value view, api.get(run_target(job.run, "?tasks=false")));
    listed.insert(job.run);
    runs.push_back(std::move(view));
  }
  std::erase_if(runs, [&](const Value& view) {
    const auto found = job_of.find(view.string_or("id", ""));
    return folds && found != job_of.end() && found->first != found->second->run &&
           listed.contains(found->second->run);
  });
  for (Value& view : runs) {
    const auto found = job_of.find(view.string_or("id", ""));
    if (found == job_of.end() || found->first != found->second->run) continue;
    const JobRow& job = *found->second;
    view.set("status", job.status_text());
    view.set("repository", job.repository);
    if (!folds || job.runs.size() == 1) continue;
    view.set("title", job.title);
    view.set("runs", join_texts(job.runs, ","));
    view.set("cost_microusd", job.cost_microusd);
    view.set("subscription_microusd", job.subscription_microusd);
  }
  return {};
}

std::string runs_of_listed(const Value& view) { return clipped(printable(view.string_or("runs", "")), 30); }

std::string repository_of_listed(const Value& view) {
  const std::string_view path = view.string_or("repository", "");
  return view.find("status") == nullptr ? "" : printable(path.substr(path.rfind('/') + 1));
}

Result<int> run_ps(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t most, arguments.number("limit", 100, 1, 100'000));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  // Who asks for a time of ending, or for what only finished runs have, means them too.
  const bool finished =
      arguments.has("finished-from") || arguments.has("finished-before") || arguments.has("error");
  EZ_ASSIGN(const Value filter, read_run_filter(arguments));
  std::string target = "/v1/runs" + run_filter_query(filter);
  const bool is_unfiltered = target == "/v1/runs";
  if (!arguments.has("all") && !arguments.has("state") && !finished)
    target += std::string(is_unfiltered ? "?" : "&") + "state=live";
  EZ_ASSIGN(Value::List runs, list_all(*api, target, static_cast<std::size_t>(most)));
  if (arguments.has("json")) return session.print_items(runs);
  EZ_TRY(show_as_jobs(*api, is_unfiltered, is_unfiltered && !arguments.has("all"),
                      static_cast<std::size_t>(most), runs));
  if (runs.empty()) {
    session.out << (arguments.has("all") ? "No runs.\n"
                                         : "No live runs; `ez ps --all` lists finished ones too.\n");
    return kExitOk;
  }
  // Who works in one namespace need not read its name on each line.
  const bool mixed = std::any_of(runs.begin(), runs.end(), [](const Value& view) {
    return view.string_or("namespace", "default") != "default";
  });
  std::vector<std::vector<std::string>> rows{
      {"RUN", "WORKFLOW", "STATE", "DONE", "FAILED", "WAITS", "TIME", "COST"}};
  for (const Value& view : runs) {
    const std::int64_t created = parse_time(view.string_or("created_at", ""));
    const std::int64_t duration = view.int_or("duration_ms", system_clock().now_ms() - created);
    rows.push_back({std::string(view.string_or("id", "")), printable(view.string_or("workflow", "")),
                    state_of_listed(view), progress_of_listed(view),
                    std::to_string(member_at(view, "counts").int_or("failed", 0)),
                    std::to_string(view.int_or("waiting_for_person", 0)), duration_text(duration),
                    cost_cell(view)});
    if (arguments.has("labels")) rows.back().push_back(labels_text(view));
    if (mixed) rows.back().insert(rows.back().begin() + 1, printable(view.string_or("namespace", "")));
  }
  if (arguments.has("labels")) rows.front().emplace_back("LABELS");
  if (mixed) rows.front().insert(rows.front().begin() + 1, "NAMESPACE");
  add_run_column(rows, runs, "BY", starter_of_listed);
  add_run_column(rows, runs, "ISSUE", issue_of_listed);
  add_run_column(rows, runs, "PR", pull_requests_of_listed);
  add_run_column(rows, runs, "RUNS", runs_of_listed);
  std::set<std::string> repositories{""};
  for (const Value& view : runs) repositories.insert(repository_of_listed(view));
  if (repositories.size() > 2) add_run_column(rows, runs, "REPOSITORY", repository_of_listed);
  add_run_column(rows, runs, "TITLE", title_of_listed);
  session.out << table_text(rows);
  for (const Value& view : runs) {
    for (const Value& outage : list_at(view, "waiting_for"))
      session.out << view.string_or("id", "") << ": " << printable(outage.string_or("text", "")) << "\n";
  }
  const bool live = std::any_of(runs.begin(), runs.end(),
                                [](const Value& view) { return !is_over(view.string_or("state", "")); });
  if (live) session.say_nothing_moves();
  if (!session.reads_data()) say_who_cannot(session, *api, runs);
  return kExitOk;
}

}  // namespace

Command ps_command() {
  return {"ps",
          "List the runs that are live, and the jobs that wait",
          "  ez ps\n  ez ps --all --workflow nightly --label team=storage\n"
          "  ez ps --state failed --finished-from 2026-11-22 --json\n  ez ps --all --text VERIFY\n",
          run_filter_options({{"-a,--all", "", "finished runs too"},
                              {"--limit", "N", "at most so many (100)"},
                              {"--labels", "", "show the labels"},
                              {"--json", "", "as JSON"}}),
          {},
          true,
          run_ps,
          WhenIdle::kRead};
}

}  // namespace ez::cli
