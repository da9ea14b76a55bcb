// telemetry.yaml (docs/operate/telemetry.md). Without it nothing leaves the machine.
#pragma once

#include <set>
#include <string>
#include <vector>
#include "http/header_list.h"
#include "observability/alerts/rules.h"
#include "observability/export/otlp_writer.h"

namespace ez::observability {

// An exporter, or a receiver of alerts.
struct Backend {
  std::string name;
  std::string type;
  std::string url;
  http::HeaderList headers;
  std::vector<std::string> secrets;  // what of all this no signal may hold
  std::int64_t timeout_ms = 10'000;
  std::size_t queue_bytes = 16 << 20;
  Encoding encoding = Encoding::kJson;
  std::set<std::string, std::less<>> signals;
  std::string from, user, password;  // of e-mail
  std::vector<std::string> to;
};

struct TraceConfig {
  double ratio = 0.1;
  std::int64_t slow_ms = 30 * 60'000;
  double expensive_usd = 5;
  std::int64_t keep = 1'000;
  bool agents = false;  // command-line agents are told to send their own spans
};

struct AlertConfig {
  std::vector<Rule> rules;
  std::vector<Backend> receivers;
  std::vector<std::string> group_by{"alertname"};
  std::int64_t repeat_ms = 4 * 3'600'000;
  std::int64_t stuck_ms = 3'600'000;
  std::int64_t anomaly_step_ms = 300'000;
};

struct Config {
  bool enabled = true;
  std::string service = "ez";
  std::int64_t interval_ms = 15'000;  // of metrics and rules
  std::vector<Backend> exporters;
  TraceConfig traces;
  AlertConfig alerts;
};

// An empty path gives the defaults. Errors: INVALID_ARGUMENT with file, line and column.
[[nodiscard]] Result<Config> load_config(const std::string& path);

}  // namespace ez::observability
