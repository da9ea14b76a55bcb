#include "healing/views.h"

#include "base/clock.h"

namespace ez::healing {

Value finding_view(const fleet::Finding& finding) {
  return Value::Map{{"kind", finding.kind},
                    {"name", finding.name},
                    {"level", level_name(finding.level)},
                    {"problem", finding.problem.empty() ? Value() : Value(finding.problem)},
                    {"remedy", remedy_name(finding.remedy)}};
}

Value change_view(const fleet::PoolChange& change, std::int64_t offset_ms) {
  return Value::Map{{"pool", change.pool},
                    {"at", format_time(change.at_ms + offset_ms)},
                    {"from", change.from},
                    {"to", change.to},
                    {"why", change.why}};
}

Value pool_view(const fleet::Advisor::Pool& pool, std::int64_t offset_ms) {
  Value::List steps;
  for (const fleet::ScaleDecision::Step& step : pool.decision.steps) {
    steps.emplace_back(Value::Map{{"rule", step.rule},
                                  {"workers", step.workers},
                                  {"why", explain_rule(step.rule, pool.report.policy, pool.demand)}});
  }
  Value::List changes;
  for (const fleet::PoolChange& change : pool.changes) changes.push_back(change_view(change, offset_ms));
  Value view = to_value(pool.advice);
  view.set("name", pool.report.name);
  view.set("type", pool.report.type);
  view.set("steps", std::move(steps));
  view.set("changes", std::move(changes));
  return view;
}

}  // namespace ez::healing
