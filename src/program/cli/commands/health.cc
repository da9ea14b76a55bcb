// ez health and ez why scale: what is unwell, and why pools are as large as they are.
#include "cli/commands/health.h"

#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

Result<int> run_health(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value health, api->get("/v1/health"));
  std::vector<std::vector<std::string>> rows{{"KIND", "NAME", "LEVEL", "SINCE", "REMEDY", "PROBLEM"}};
  for (const Value& finding : list_at(health, arguments.has("events") ? "events" : "findings")) {
    rows.emplace_back();
    for (const char* key : {"kind", "name", "level", "since", "remedy", "problem"})
      rows.back().push_back(printable(finding.string_or(key, "-")));
  }
  session.out << (arguments.has("json") ? to_json(health) + "\n" : table_text(rows));
  return health.bool_or("needs_person", false) ? kExitNegative : kExitOk;
}

void print_pool_decision(std::ostream& out, const Value& pool) {
  const Value* members = pool.find("members");
  out << "Workers of " << printable(pool.string_or("name", "")) << " ("
      << printable(pool.string_or("type", "")) << "): " << pool.int_or("workers", 0) << " wanted, "
      << (members != nullptr && members->is_map() ? members->as_map().size() : 0) << " registered.\n";
  std::vector<std::vector<std::string>> rows{{"", "RULE", "WORKERS", "WHY"}};
  for (const Value& step : list_at(pool, "steps")) {
    const std::string_view rule = step.string_or("rule", "");
    rows.push_back({rule == pool.string_or("rule", "") ? ">" : "", printable(rule),
                    std::to_string(step.int_or("workers", 0)), printable(step.string_or("why", ""))});
  }
  out << table_text(rows);
  if (const std::int64_t steady = pool.int_or("steady_workers", 0); steady > 0)
    out << "Not on spot capacity: " << steady << ".\n";
  if (pool.int_or("memory_mb", 0) > 0) {
    out << "By its attempts a worker needs " << pool.int_or("memory_mb", 0) << " MiB and "
        << pool.int_or("millicores", 0) << " millicores.\n";
  }
  for (const Value& change : list_at(pool, "changes")) {
    out << printable(change.string_or("at", "")) << "  " << change.int_or("from", 0) << " -> "
        << change.int_or("to", 0) << ": " << printable(change.string_or("why", "")) << "\n";
  }
}

}  // namespace

Result<int> explain_scale(Session& session, const Arguments& arguments, const std::string& name) {
  session.when_idle = WhenIdle::kRefuse;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value all, api->get("/v1/pools"));
  Value::List pools;
  for (const Value& pool : list_at(all, "items")) {
    if (name.empty() || pool.string_or("name", "") == name) pools.push_back(pool);
  }
  if (pools.empty() && !name.empty())
    return Error(Code::InvalidArgument, "there is no pool " + name, "`ez why scale` shows all.");
  if (arguments.has("json")) return session.print_items(pools);
  if (pools.empty())
    session.out << "Nothing is scaled: agents.yaml has no `autoscaling`, and no operator reports.\n";
  for (const Value& pool : pools) {
    if (&pool != &pools.front()) session.out << "\n";
    print_pool_decision(session.out, pool);
  }
  return kExitOk;
}

Command health_command() {
  return {"health",
          "Show failing health checks and their repairs",
          "  ez health\n  ez health --events\n",
          {{"--events", "", "what has changed, oldest first"}, {"--json", "", "as JSON"}},
          {},
          true,
          run_health};
}

}  // namespace ez::cli
