#include "app/managed_worker.h"

#include <algorithm>
#include <csignal>
#include <stop_token>

#include "fleet/worker_guards.h"
#include "kube/probe_server.h"
#include "sandbox/resource_meter.h"
#include "telemetry/log.h"

namespace ez::app {

agents::Worker::Runner with_usage(agents::Worker::Runner inner) {
  return [run = std::move(inner)](const protocol::WorkItem& item, agents::LogPort& log,
                                  const Cancellation& cancel) {
    agents::ResourceMeter meter;
    protocol::TaskResult result = run(item, log, cancel);
    result.used_memory_mb = meter.memory_mb();
    result.used_millicores = meter.millicores();
    return result;
  };
}

std::jthread start_guard_reports(std::string worker, agents::ServerCalls& server) {
  return std::jthread([name = std::move(worker), &server](const std::stop_token& token) {
    Cancellation stop;
    const std::stop_callback on_stop(token, [&stop] { stop.cancel(); });
    Value told;
    std::int64_t again_ms = 0;
    while (!stop.wait_for(std::chrono::seconds(1))) {
      fleet::GuardReport report{name, call_guards()};
      std::erase_if(report.mcp, [](const CallGuardFigures& guard) { return guard.kind != "mcp"; });
      Value body = to_value(report);
      const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
      if (report.mcp.empty() || (body == told && now_ms < again_ms)) continue;
      (void)server.call("/v1/health", body, stop);  // the next one makes up for one that is lost
      told = std::move(body);
      again_ms = now_ms + fleet::kGuardReportLifeMs / 4;
    }
  });
}

Result<std::unique_ptr<http::Server>> start_probes(const std::string& listen, const Workers& workers) {
  if (listen.empty()) return std::unique_ptr<http::Server>();
  return kube::start_probe_server(listen, [&workers] {
    return std::none_of(workers.begin(), workers.end(), [](const auto& one) { return one->agent().empty(); });
  });
}

void drain_workers(const Workers& workers, std::int64_t patience_ms, StopSignals& signals) {
  for (const auto& worker : workers) worker->drain();
  EZ_LOG(kInfo, "agent", "draining", {"patience_ms", patience_ms});
  const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(patience_ms);
  while (std::chrono::steady_clock::now() < until &&
         std::any_of(workers.begin(), workers.end(), [](const auto& one) { return one->holds_work(); })) {
    if (const int signal = signals.wait_for(std::chrono::milliseconds(100)); signal != 0 && signal != SIGTERM)
      return;
  }
}

}  // namespace ez::app
