#include "cli/going_on.h"

#include <algorithm>
#include <set>

#include "base/clock.h"
#include "base/ids.h"
#include "cli/budget_question.h"
#include "cli/run_picture.h"
#include "cli/run_terms.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxRunsSearchedForSuccessor = 200;
constexpr std::size_t kMaxRetriedWithBudget = 100'000;

RunId id_of_summary(const Value& run) { return parse_run_id(run.string_or("id", "")).value_or(RunId()); }

// The body of POST …/budget; null: nothing changes.
Result<Value> raise_to_limits(const Arguments& arguments, const Value& run) {
  const auto refuse = [&](const std::string& option) {
    const std::string id(run.string_or("id", ""));
    return Error(Code::WrongState, id + " is still live, and has more left than " + option + " gives it",
                 "Leave the option out, or run `ez cancel " + id + "` first; the work is kept.");
  };
  Value raise;
  if (arguments.has("budget")) {
    const std::int64_t left = run.int_or("budget_microusd", INT64_MAX) - budget_used_by(run);
    const std::int64_t more = config::parse_microusd(arguments.text("budget")).value_or(0) - left;
    if (more < 0) return refuse("--budget");
    if (more > 0) raise.set("add_microusd", more);
  }
  if (arguments.has("deadline")) {
    const std::int64_t wanted_ms = config::parse_duration_ms(arguments.text("deadline")).value_or(0);
    if (wanted_ms <= 0) return Error(Code::InvalidArgument, "--deadline takes a time such as 90m or 24h");
    const std::string_view deadline = run.string_or("deadline_at", "");
    const std::int64_t more = system_clock().now_ms() + wanted_ms - parse_time(deadline);
    if (deadline.empty() || more < 0) return refuse("--deadline");
    if (more > 0) raise.set("extend_ms", more);
  }
  return raise;
}

Status retry_tasks_without_budget(Api& api, const std::string& run) {
  EZ_ASSIGN(const Value::List paused,
            list_all(api, run_target(run, "/tasks?state=paused"), kMaxRetriedWithBudget));
  for (const Value& task : paused) {
    if (has_budget_error(task))
      EZ_TRY(api.post(task_target(run, task.string_or("id", ""), "/retry"), Value::Map{}));
  }
  return {};
}

Result<Value> go_on_live(Api& api, const Arguments& arguments, Value run) {
  const std::string id(run.string_or("id", ""));
  EZ_ASSIGN(const Value raise, raise_to_limits(arguments, run));
  if (!raise.is_null()) {
    EZ_ASSIGN(run, api.post(run_target(id, "/budget"), raise));
  }
  if (run.string_or("state", "") == "paused") EZ_TRY(api.post(run_target(id, "/resume"), Value::Map{}));
  if (arguments.has("budget")) EZ_TRY(retry_tasks_without_budget(api, id));
  return Value(Value::Map{{"created", false}, {"run", id}});
}

std::string means_left_text(const Value& run) {
  const std::int64_t budget = run.int_or("budget_microusd", 0);
  if (budget == 0) return "";
  return ", and may spend " + money_text(std::max<std::int64_t>(budget - budget_used_by(run), 0));
}

}  // namespace

std::int64_t budget_used_by(const Value& run) {
  return run.int_or("cost_microusd", 0) + run.int_or("subscription_microusd", 0);
}

Result<Value> newest_run_of_goal(Api& api, Value run) {
  const std::string_view state = run.string_or("state", "");
  if (run.find("goal") == nullptr || !is_over(state) || state == "succeeded") return run;
  const std::string target = "/v1/runs?workflow=" + encode(run.string_or("workflow", "")) +
                             "&namespace=" + encode(run.string_or("namespace", ""));
  EZ_ASSIGN(Value::List rows, list_all(api, target, kMaxRunsSearchedForSuccessor));
  std::ranges::sort(rows, {}, id_of_summary);
  std::set<std::string, std::less<>> chain{std::string(run.string_or("id", ""))};
  for (const Value& row : rows) {
    if (id_of_summary(row) <= id_of_summary(run) || row.int_or("version", 0) != run.int_or("version", 0))
      continue;
    auto later = api.get(run_target(row.string_or("id", ""), "?tasks=false"));
    if (!later.ok() && later.error().retry()) return later;
    if (!later.ok() || !chain.contains(later->string_or("resumed_from", ""))) continue;
    run = std::move(*later);
    chain.emplace(run.string_or("id", ""));
  }
  return run;
}

Result<std::string> newest_run_of_goal(Session& session, Api& api, const std::string& id) {
  auto named = api.get(run_target(id, "?tasks=false"));
  if (!named.ok()) return id;  // the request that follows says what is wrong
  EZ_ASSIGN(const Value run, newest_run_of_goal(api, std::move(*named)));
  std::string newest(run.string_or("id", id));
  if (newest != id) session.err << "The goal of " << id << " went on as " << newest << ".\n";
  return newest;
}

Result<Value> go_on_with(Session& session, Api& api, const Arguments& arguments, const Value& run) {
  const std::string id(run.string_or("id", ""));
  const bool over = is_over(run.string_or("state", ""));
  Value body(Value::Map{});
  EZ_TRY(add_run_terms(arguments, body));
  if (arguments.has("comment")) body.set("comment", arguments.text("comment"));
  EZ_ASSIGN(Value answer, over ? api.post(run_target(id, "/retry"), body) : go_on_live(api, arguments, run));
  if (arguments.has("json")) return answer;
  const std::string next(answer.string_or("run", ""));
  const auto now = api.get(run_target(next, "?tasks=false"));
  session.out << next << (over ? " takes up " + id + " where it stopped" : " goes on")
              << (now.ok() ? means_left_text(*now) : "") << "." << std::endl;
  return answer;
}

}  // namespace ez::cli
