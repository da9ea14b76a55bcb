// telemetry.yaml (docs/operate/telemetry.md). Without it or OpenTelemetry's variables nothing leaves the
// machine.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>
#include "base/credential.h"
#include "http/header_list.h"
#include "observability/alerts/rules.h"
#include "observability/export/otlp_writer.h"

namespace ez::http {
class TlsContext;
}

namespace ez::observability {

// An exporter, or a receiver of alerts.
struct Backend {
  std::string name;
  std::string type;
  Credential url;
  bool url_is_whole = false;  // no path is appended
  bool gzip = false;
  std::shared_ptr<const http::TlsContext> tls;  // null: the system's authorities
  http::HeaderList headers;
  Credential token, password;
  std::string user;
  std::int64_t timeout_ms = 10'000;
  std::size_t queue_bytes = 16 << 20;
  Encoding encoding = Encoding::kJson;
  std::set<std::string, std::less<>> signals;
  std::string from;  // of e-mail
  std::vector<std::string> to;
};

// What the sampled flag of whoever starts a run does to the sample.
enum class CallerFlag : std::uint8_t { kAdds, kDecides, kIgnored };

struct TraceConfig {
  double ratio = 0.1;
  CallerFlag caller = CallerFlag::kAdds;
  bool notable = true;  // failed, slow and expensive runs are sent besides the sample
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
  std::map<std::string, std::string> resource;
  std::set<std::string> ignored;      // why variables are not used
  std::int64_t interval_ms = 15'000;  // of metrics and rules
  std::vector<Backend> exporters;
  TraceConfig traces;
  AlertConfig alerts;
};

// `scheme`, with or without TLS.
[[nodiscard]] bool is_backend_url(const std::string& url, const std::string& scheme);
[[nodiscard]] bool is_backend_header(std::string_view name, std::string_view value);

// An empty path gives the defaults. Errors: INVALID_ARGUMENT with file, line and column.
[[nodiscard]] Result<Config> load_config(const std::string& path);

}  // namespace ez::observability
