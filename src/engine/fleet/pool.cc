#include "fleet/pool.h"

#include <algorithm>
#include <array>

#include "base/fields.h"

namespace ez::fleet {
namespace {

constexpr std::array<std::string_view, 5> kWorkerStateNames{"idle", "busy", "silent", "broken", "dead"};

}  // namespace

Value to_value(const PoolReport& report) {
  return Value::Map{{"id", report.id},
                    {"name", report.name},
                    {"type", report.type},
                    {"capabilities", Value::List(report.capabilities.begin(), report.capabilities.end())},
                    {"min", report.policy.min_workers},
                    {"max", report.policy.max_workers},
                    {"capacity", report.policy.capacity},
                    {"target_queue_depth", report.policy.target_queue_depth},
                    {"target_wait_ms", report.policy.target_wait_ms},
                    {"down_after_ms", report.policy.down_after_ms},
                    {"workers", report.workers},
                    {"members", Value::List(report.members.begin(), report.members.end())},
                    {"sites", Value::Map(report.sites.begin(), report.sites.end())}};
}

Result<PoolReport> read_pool_report(const Value& value, const std::string& where) {
  Fields fields(value, where);
  PoolReport report;
  report.id = fields.need_line("id", 64);
  report.name = fields.need_line("name", 128);
  report.type = fields.need_line("type", 63);
  report.capabilities = fields.lines("capabilities", kMaxPoolCapabilities + 1, 63);
  ScalePolicy& policy = report.policy;
  policy.min_workers = fields.number("min", 0, 0, kMaxPoolWorkers);
  policy.max_workers = fields.need_number("max", policy.min_workers, kMaxPoolWorkers);
  policy.capacity = fields.number("capacity", 1, 1, kMaxWorkerCapacity);
  policy.target_queue_depth = fields.number("target_queue_depth", 0, 0, kMaxQueueDepth);
  policy.target_wait_ms = fields.number("target_wait_ms", 0, 0, kDayMs);
  policy.down_after_ms = fields.number("down_after_ms", policy.down_after_ms, 0, kDayMs);
  report.workers = fields.number("workers", 0, 0, kMaxPoolWorkers);
  report.members = fields.lines("members", 10 * kMaxPoolWorkers, 128);
  const Value sites = fields.map("sites");
  EZ_TRY(fields.done());
  for (const auto& [name, trouble] : sites.as_map()) {
    if (!trouble.is_string() || name.size() > 63 || report.sites.size() == kMaxSites)
      return Error(Code::RequestInvalid, where + ".sites: at most 200 names of 63 bytes, each with a text");
    report.sites[name] = trouble.as_string().substr(0, kMaxTroubleBytes);
  }
  return report;
}

Value to_value(const Advice& advice) {
  Value::Map members;
  for (const auto& [name, state] : advice.members)
    members.emplace_back(name, kWorkerStateNames[static_cast<std::size_t>(state)]);
  return Value::Map{{"workers", advice.workers},
                    {"steady_workers", advice.steady_workers},
                    {"rule", advice.rule},
                    {"memory_mb", advice.resources.memory_mb},
                    {"millicores", advice.resources.millicores},
                    {"members", std::move(members)}};
}

Advice read_advice(const Value& value) {
  Advice advice;
  const Value* members = value.find("members");
  if (members == nullptr || !members->is_map()) return advice;
  advice.of_server = true;
  advice.workers = value.int_or("workers", 0);
  advice.steady_workers = value.int_or("steady_workers", 0);
  advice.rule = value.string_or("rule", "");
  advice.resources = {value.int_or("memory_mb", 0), value.int_or("millicores", 0)};
  for (const auto& [name, state] : members->as_map()) {
    const auto known =
        std::find(kWorkerStateNames.begin(), kWorkerStateNames.end(), members->string_or(name, ""));
    advice.members[name] = known == kWorkerStateNames.end()
                               ? WorkerState::kBusy
                               : static_cast<WorkerState>(known - kWorkerStateNames.begin());
  }
  return advice;
}

}  // namespace ez::fleet
