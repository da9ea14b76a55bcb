// The guards of MCP servers are in the workers. What a worker reports of them (POST /v1/health), and what the
// server makes of all reports.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/call_guard.h"
#include "base/value.h"

namespace ez::fleet {

inline constexpr std::size_t kMaxWorkerGuards = 256;  // in a report, and in the sum of all
inline constexpr std::int64_t kGuardReportLifeMs = 60'000;

struct GuardReport {
  std::string worker;
  std::vector<CallGuardFigures> mcp;
};
[[nodiscard]] Value to_value(const GuardReport& report);
[[nodiscard]] Result<GuardReport> read_guard_report(const Value& value);  // REQUEST_INVALID

// Not thread-safe. What is beyond its bounds is not kept.
class WorkerGuards {
 public:
  void take(const GuardReport& report, std::int64_t now_ms);
  // One for each server, open when it is in any worker. Forgets old reports.
  [[nodiscard]] std::vector<CallGuardFigures> sum(std::int64_t now_ms);

 private:
  struct Heard {
    CallGuardFigures figures;
    std::int64_t at_ms = 0;
  };
  struct Server {
    std::map<std::string, Heard> workers;
    std::uint64_t refused = 0;  // does not fall when a worker goes
  };
  std::map<std::string, Server> servers_;
  std::size_t kept_ = 0;  // of Heard
};

}  // namespace ez::fleet
