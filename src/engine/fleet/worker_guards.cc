#include "fleet/worker_guards.h"

#include "base/fields.h"

namespace ez::fleet {
namespace {

constexpr std::size_t kMaxHeardGuards = 20'000;
constexpr std::size_t kMaxGuardNameBytes = 300;
constexpr std::int64_t kMaxGuardPlaces = 100'000;

}  // namespace

Value to_value(const GuardReport& report) {
  Value::List servers;
  for (const CallGuardFigures& guard : report.mcp) {
    if (servers.size() == kMaxWorkerGuards) break;
    servers.emplace_back(Value::Map{{"name", guard.name.substr(0, kMaxGuardNameBytes)},
                                    {"open", guard.open},
                                    {"calls", std::int64_t{guard.calls}},
                                    {"max_calls", std::int64_t{guard.max_calls}},
                                    {"refused", static_cast<std::int64_t>(guard.refused)},
                                    {"last_failure", guard.last_failure}});
  }
  return Value::Map{{"worker", report.worker}, {"mcp", std::move(servers)}};
}

Result<GuardReport> read_guard_report(const Value& value) {
  Fields fields(value);
  GuardReport report{fields.need_line("worker", 128), {}};
  for (const Value& server : fields.list("mcp", kMaxWorkerGuards)) {
    Fields one(server, "mcp[" + std::to_string(report.mcp.size()) + "]");
    report.mcp.push_back({"mcp", one.need_line("name", kMaxGuardNameBytes), one.flag("open", false),
                          static_cast<std::uint32_t>(one.number("calls", 0, 0, kMaxGuardPlaces)),
                          static_cast<std::uint32_t>(one.need_number("max_calls", 1, kMaxGuardPlaces)),
                          static_cast<std::uint64_t>(one.number("refused", 0, 0, INT64_MAX)),
                          one.text("last_failure", 1'000)});
    EZ_TRY(one.done());
  }
  EZ_TRY(fields.done());
  return report;
}

void WorkerGuards::take(const GuardReport& report, std::int64_t now_ms) {
  for (const CallGuardFigures& guard : report.mcp) {
    if (servers_.size() >= kMaxWorkerGuards && !servers_.contains(guard.name)) continue;
    Server& server = servers_[guard.name];
    if (!server.workers.contains(report.worker)) {
      if (kept_ == kMaxHeardGuards) continue;
      ++kept_;
    }
    Heard& heard = server.workers[report.worker];
    const bool began_anew = guard.refused < heard.figures.refused;
    server.refused += guard.refused - (began_anew ? 0 : heard.figures.refused);
    heard = {guard, now_ms};
  }
}

std::vector<CallGuardFigures> WorkerGuards::sum(std::int64_t now_ms) {
  std::vector<CallGuardFigures> all;
  for (auto& [name, server] : servers_) {
    kept_ -= std::erase_if(
        server.workers, [&](const auto& entry) { return now_ms - entry.second.at_ms > kGuardReportLifeMs; });
    CallGuardFigures total{"mcp", name, false, 0, 0, server.refused, ""};
    for (const auto& [worker, heard] : server.workers) {
      total.calls += heard.figures.calls;
      total.max_calls += heard.figures.max_calls;
      if (total.open || !heard.figures.open) continue;
      total.open = true;
      total.last_failure = heard.figures.last_failure + " (worker " + worker + ")";
    }
    if (!server.workers.empty()) all.push_back(std::move(total));
  }
  std::erase_if(servers_, [](const auto& entry) { return entry.second.workers.empty(); });
  return all;
}

}  // namespace ez::fleet
