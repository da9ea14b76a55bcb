#include "core/view.h"

#include "config/cost_role.h"
#include "core/budget.h"
#include "core/view_number.h"
#include "orchestration/goal/goal.h"
#include "orchestration/review_job.h"

namespace ez::core {
namespace {

void put_sum(Value& line, const CostSum& sum) {
  line.set("calls", number(sum.calls));
  line.set("failed_calls", number(sum.failed));
  line.set("input_tokens", number(sum.input_tokens));
  line.set("cache_read_tokens", number(sum.cache_read_tokens));
  line.set("cache_write_tokens", number(sum.cache_write_tokens));
  line.set("output_tokens", number(sum.output_tokens));
  line.set("cost_microusd", Value(sum.microusd));
  line.set("subscription_microusd", Value(sum.subscription_microusd));
}

Value line_of(const CostKey& key, const CostSum& sum) {
  Value line(Value::Map{{"provider", Value(key.provider)},
                        {"model", Value(key.model)},
                        {"key", Value(config::without_role(key.key))},
                        {"source", Value(to_text(key.source))},
                        {"replayed", Value(key.replayed)}});
  put_sum(line, sum);
  line.set("unconfirmed_microusd", unconfirmed_part(key, sum));
  return line;
}

// Null where a line may hold the costs of several roles.
Value role_of_line(const Run& run, const CostKey& key) {
  if (const std::string_view role = config::marked_role(key.key); !role.empty()) return Value(role);
  if (key.task >= run.tasks.size() || key.source == CostSource::kAgent ||
      key.source == CostSource::kUnsettled || key.source == CostSource::kChild)
    return {};
  if (orchestration::is_review_task(run.definition_of(run.tasks[key.task])))
    return Value(config::kReviewerRole);
  if (!run.goal || key.task >= run.goal->steps.size()) return "author";
  using enum orchestration::goals::Role;
  const auto role = run.goal->steps[key.task].role;
  if (role == kCheck || role == kExplore) return Value(config::kTesterRole);
  return role == kPlan ? "planner" : "author";
}

CostTable without_roles(const CostTable& lines) {
  CostTable merged;
  for (const auto& [marked, sum] : lines) {
    CostKey key = marked;
    key.key = config::without_role(marked.key);
    merged[key].add(sum);
  }
  return merged;
}

}  // namespace

Value costs_view(const Run& run) {
  Value::List lines;
  CostSum all;
  std::int64_t unsettled = 0;
  if (run.costs) {
    for (const auto& [key, sum] : *run.costs) {
      Value line = line_of(key, sum);
      line.set("task", key.task < run.tasks.size() ? Value(run.key_of(run.tasks[key.task])) : Value());
      line.set("role", role_of_line(run, key));
      line.set("agent", key.agent.empty() ? Value() : Value(key.agent));
      lines.push_back(std::move(line));
      all.add(sum);
      if (key.source == CostSource::kUnsettled) unsettled += sum.microusd;
    }
  }
  Value view(Value::Map{
      {"run", Value(to_text(run.id))},
      {"state", Value(to_text(run.state))},
      {"budget_microusd", shown_budget(run)},
      {"reserved_microusd", Value(is_terminal(run.state) ? std::int64_t{0} : run.reserved_microusd)},
      {"unsettled_microusd", Value(unsettled)},
      {"items", Value(std::move(lines))}});
  all.subscription_microusd = run.subscription_microusd;
  put_sum(view, all);
  view.set("unconfirmed_microusd", unconfirmed_cost(run));
  view.set("extra_usage_microusd", run.extra_usage_microusd);
  return view;
}

Value cost_totals_view(const CostTable& totals, const std::string& name_space) {
  Value::List lines;
  CostSum all;
  std::int64_t unconfirmed = 0;
  for (const auto& [key, sum] : without_roles(totals)) {
    if (!name_space.empty() && key.name_space != name_space) continue;
    Value line = line_of(key, sum);
    line.set("namespace", key.name_space.empty() ? Value() : Value(key.name_space));
    lines.push_back(std::move(line));
    all.add(sum);
    unconfirmed += unconfirmed_part(key, sum);
  }
  Value view(Value::Map{{"items", Value(std::move(lines))}, {"unconfirmed_microusd", unconfirmed}});
  put_sum(view, all);
  return view;
}

}  // namespace ez::core
