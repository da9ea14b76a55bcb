#include "observability/environment.h"

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include "base/ascii.h"
#include "base/json.h"
#include "http/tls_files.h"
#include "http/url.h"

namespace ez::observability {
namespace {

struct OtelVariable {
  std::string name;
  std::string value;  // empty: it is not set
};

OtelVariable otel_variable(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return {name, std::string(strip(value != nullptr ? value : ""))};
}

// That of the signal, or else that of all signals.
OtelVariable otlp_variable(const std::string& signal, const std::string& option) {
  const OtelVariable own = otel_variable("OTEL_EXPORTER_OTLP_" + signal + "_" + option);
  return own.value.empty() ? otel_variable("OTEL_EXPORTER_OTLP_" + option) : own;
}

class OtelReader {
 public:
  explicit OtelReader(Config& config) : config_(config) {}

  void read_resource() {
    for (const auto& [key, value] : pairs(otel_variable("OTEL_RESOURCE_ATTRIBUTES")))
      (key == "service.name" ? config_.service : config_.resource[key]) = value;
    if (const OtelVariable name = otel_variable("OTEL_SERVICE_NAME"); !name.value.empty())
      config_.service = name.value;
  }

  void read_exporter(const std::string& signal) {
    const OtelVariable kinds = otel_variable("OTEL_" + signal + "_EXPORTER");
    const bool asked = contains_ignoring_case(kinds.value, "otlp");
    if (!asked && !choice(kinds, {"none", "prometheus", "otlp"}).empty()) return;
    const OtelVariable endpoint = otlp_variable(signal, "ENDPOINT");
    if (!asked && (endpoint.value.empty() || !kinds.value.empty())) return;
    const OtelVariable protocol = otlp_variable(signal, "PROTOCOL");
    const std::string spoken = choice(protocol, {"http/protobuf", "http/json"});
    if (spoken.empty() && !protocol.value.empty()) return;

    Backend backend;
    backend.name = "otel-" + lower(signal);
    backend.type = "otlp";
    backend.signals = {lower(signal)};
    backend.encoding = spoken == "http/json" ? Encoding::kJson : Encoding::kProtobuf;
    backend.url = endpoint.value.empty() ? "http://localhost:4318" : endpoint.value;
    backend.url_is_whole = endpoint.name != "OTEL_EXPORTER_OTLP_ENDPOINT";
    if (!is_backend_url(backend.url.value(), "http"))
      return ignore(endpoint, "an http:// or https:// address");
    backend.headers = pairs(otlp_variable(signal, "HEADERS"));
    backend.gzip = choice(otlp_variable(signal, "COMPRESSION"), {"gzip", "none"}) == "gzip";
    if (const double timeout_ms = number(otlp_variable(signal, "TIMEOUT"), 3'600'000, 0); timeout_ms >= 1)
      backend.timeout_ms = static_cast<std::int64_t>(timeout_ms);
    const http::TlsFiles files{otlp_variable(signal, "CERTIFICATE").value,
                               otlp_variable(signal, "CLIENT_CERTIFICATE").value,
                               otlp_variable(signal, "CLIENT_KEY").value};
    if (!files.ca_file.empty() || !files.cert_file.empty()) {
      const auto tls = http::client_tls(files);
      if (!tls.ok())
        return ignore({"OTEL_EXPORTER_OTLP_*CERTIFICATE", ""}, "a PEM file: " + tls.error().message());
      backend.tls = *tls;
    }
    config_.exporters.push_back(std::move(backend));
  }

  void read_sampler() {
    std::string sampler = choice(otel_variable("OTEL_TRACES_SAMPLER"),
                                 {"always_on", "always_off", "traceidratio", "parentbased_always_on",
                                  "parentbased_always_off", "parentbased_traceidratio"});
    if (sampler.empty() && config_.exporters.empty()) return;
    if (sampler.empty()) sampler = "parentbased_always_on";
    TraceConfig& traces = config_.traces;
    traces.caller = sampler.starts_with("parentbased") ? CallerFlag::kDecides : CallerFlag::kIgnored;
    traces.notable = !sampler.ends_with("off");
    traces.ratio = traces.notable ? 1 : 0;
    if (sampler.ends_with("ratio")) traces.ratio = number(otel_variable("OTEL_TRACES_SAMPLER_ARG"), 1, 1);
  }

 private:
  // Never with the value, which may be a secret.
  void ignore(const OtelVariable& variable, const std::string& expected) {
    config_.ignored.insert(variable.name + " must be " + expected);
  }

  std::string choice(const OtelVariable& variable, const std::vector<std::string>& known) {
    std::string given = lower(variable.value);
    if (given.empty() || std::ranges::count(known, given) > 0) return given;
    std::string names;
    for (const std::string& name : known) names += (names.empty() ? "" : ", ") + name;
    ignore(variable, "one of " + names);
    return "";
  }

  double number(const OtelVariable& variable, int most, double fallback) {
    const double given = variable.value.empty() ? fallback : parse_double(variable.value).value_or(-1);
    if (given >= 0 && given <= most) return given;
    ignore(variable, "a number from 0 to " + std::to_string(most));
    return fallback;
  }

  http::HeaderList pairs(const OtelVariable& variable) {
    http::HeaderList out;
    std::istringstream items(variable.value);
    for (std::string item; std::getline(items, item, ',');) {
      const std::string_view text = strip(item);
      const std::size_t equals = text.find('=');
      if (text.empty() || equals == text.size() - 1) continue;
      const std::string key(strip(text.substr(0, equals)));
      const auto value = http::percent_decode(strip(text.substr(equals + 1)), false);
      if (equals == text.npos || !value || !is_backend_header(key, *value)) {
        ignore(variable, "a list of KEY=VALUE with percent-encoded values");
        return {};
      }
      out.emplace_back(key, *value);
    }
    return out;
  }

  Config& config_;
};

}  // namespace

void read_otel_variables(Config& config, bool with_exporters) {
  if (lower(otel_variable("OTEL_SDK_DISABLED").value) == "true") return;
  OtelReader reader(config);
  reader.read_resource();
  if (with_exporters) {
    for (const char* signal : {"TRACES", "METRICS", "LOGS"}) reader.read_exporter(signal);
  }
  reader.read_sampler();
}

}  // namespace ez::observability
