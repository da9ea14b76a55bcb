#include "observability/config.h"

#include <algorithm>
#include <filesystem>
#include "base/ascii.h"
#include "base/input_file.h"
#include "base/json.h"
#include "http/mail.h"
#include "http/tls_files.h"
#include "http/url.h"
#include "observability/environment.h"
#include "security/security_file.h"
#include "telemetry/recent_secrets.h"

namespace ez::observability {

std::string_view shipped_rules_text();  // deploy/observability/rules.yaml

namespace {

using security::Section;

constexpr std::size_t kMaxBackends = 16;  // each has a thread

Result<std::string> settings_text(const std::string& path) {
  constexpr std::size_t kMaxBytes = 256 * 1024;
  const auto text = read_input_file(path, kMaxBytes);
  if (!text.ok()) return Error(Code::InvalidArgument, text.error().message(), text.error().hint());
  return text->starts_with("\xEF\xBB\xBF") ? text->substr(3) : *text;
}

bool is_one_line(std::string_view text) {
  return !text.empty() && std::ranges::none_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

void need_one_of(Section& section, std::string_view key, const std::string& given,
                 const std::vector<std::string>& known) {
  if (std::ranges::count(known, given) > 0) return;
  std::string why = "'" + given.substr(0, 64) + "' is none of ";
  for (const std::string& name : known) why += name + (&name == &known.back() ? "" : ", ");
  section.fail(key, why);
}

double read_amount(Section& section, std::string_view key, double fallback, int most) {
  const auto text = section.text(key);
  const double number = text ? parse_double(*text).value_or(-1) : fallback;
  if (number < 0 || number > most) section.fail(key, "must be a number from 0 to " + std::to_string(most));
  return number;
}

Credential read_secret_file(Section& section, std::string_view key) {
  const auto path = section.path(key);
  if (!path) return {};
  const auto secret = Credential::open(*path, telemetry::hidden_from_logs(read_credential_line));
  if (!secret.ok()) section.fail(key, secret.error().message());
  return secret.ok() ? *secret : Credential();
}

void read_backend_url(Section& section, Backend& backend) {
  const std::string_view key = section.has("url_file") ? "url_file" : "url";
  backend.url = key == "url" ? Credential(section.need_text(key)) : read_secret_file(section, key);
  const std::string scheme = backend.type == "email" ? "smtp" : "http";
  if (!is_backend_url(backend.url.value(), scheme))
    section.fail(key,
                 "must be " + scheme + "://HOST[:PORT] or " + scheme + "s://HOST[:PORT], without a password");
}

void read_backend_tls(Section& section, Backend& backend) {
  const http::TlsFiles files{section.path("ca_file").value_or(""), section.path("cert_file").value_or(""),
                             section.path("key_file").value_or("")};
  if (files.ca_file.empty() && files.cert_file.empty()) return;
  const auto tls = http::client_tls(files);
  if (!tls.ok()) return section.fail("", tls.error().message());
  backend.tls = *tls;
}

void read_backend_headers(Section& section, Backend& backend) {
  backend.token = read_secret_file(section, "token_file");
  read_backend_tls(section, backend);
  Section headers = section.map("headers");
  for (const std::string& name : headers.keys()) {
    const std::string value = headers.need_text(name);
    if (!is_backend_header(name, value)) headers.fail(name, "is no header of HTTP");
    backend.headers.emplace_back(name, value);
  }
}

void read_mail_addresses(Section& section, Backend& backend) {
  backend.from = section.need_text("from");
  backend.to = section.texts("to");
  if (!http::is_mail_address(backend.from)) section.fail("from", "must be an address such as ez@example.org");
  if (backend.to.empty() || !std::ranges::all_of(backend.to, http::is_mail_address))
    section.fail("to", "must be addresses such as team@example.org");
}

void read_signals(Section& section, Backend& backend) {
  std::vector<std::string> usual{backend.type == "loki" ? "logs" : "traces"};
  if (backend.type == "otlp") {
    usual = {"traces", "logs", "metrics"};
    const std::string encoding = section.text("encoding").value_or("protobuf");
    need_one_of(section, "encoding", encoding, {"protobuf", "json"});
    if (encoding == "protobuf") backend.encoding = Encoding::kProtobuf;
  }
  std::vector<std::string> possible = usual;
  if (backend.type != "zipkin") possible.emplace_back("output");
  for (const std::string& signal : section.has("signals") ? section.texts("signals") : usual) {
    need_one_of(section, "signals", signal, possible);
    backend.signals.insert(signal);
  }
}

std::vector<Backend> read_backends(Section& outer, std::string_view key,
                                   const std::vector<std::string>& types, std::set<std::string>& names) {
  std::vector<Backend> out;
  for (auto& [name, section] : outer.named(key)) {
    if (!section.present()) outer.fail(key, name + " needs a type and a url");
    if (!names.insert(name).second) section.fail("", "this name is taken");
    Backend& backend = out.emplace_back();
    backend.name = name;
    backend.type = section.need_text("type");
    need_one_of(section, "type", backend.type, types);
    read_backend_url(section, backend);
    backend.timeout_ms = section.duration_ms("timeout").value_or(backend.timeout_ms);
    if (const auto size = section.number("queue_mb", 1, 1024))
      backend.queue_bytes = static_cast<std::size_t>(*size) << 20;
    backend.user = section.text("user").value_or("");
    backend.password = read_secret_file(section, "password_file");
    if (backend.user.empty() != backend.password.empty())
      section.fail("user", "user and password_file go together");
    (backend.type == "email" ? read_mail_addresses : read_backend_headers)(section, backend);
    if (key == "exporters") read_signals(section, backend);
  }
  if (out.size() > kMaxBackends) outer.fail(key, "at most 16 are allowed");
  return out;
}

void read_trace_config(Section section, TraceConfig& out) {
  if (section.has("ratio")) out = {};  // in place of OTEL_TRACES_SAMPLER
  out.ratio = read_amount(section, "ratio", out.ratio, 1);
  out.slow_ms = section.duration_ms("slow").value_or(out.slow_ms);
  out.expensive_usd = read_amount(section, "expensive_usd", out.expensive_usd, 1'000'000);
  out.keep = section.number("keep", 0, 100'000).value_or(out.keep);
  out.agents = section.flag("agents").value_or(out.agents);
}

Status read_alert_rules(Section& section, const std::string& path, std::vector<Rule>& rules) {
  EZ_ASSIGN(rules, parse_rules(shipped_rules_text(), "rules.yaml"));
  const auto remove = [&](const std::string& name) {
    return std::erase_if(rules, [&](const Rule& rule) { return rule.name == name; }) > 0;
  };
  for (const std::string& name : section.texts("without")) {
    if (!remove(name)) section.fail("without", "no shipped rule is called " + name);
  }
  std::vector<Rule> own;
  for (const std::string& name : section.texts("rules")) {
    const std::string file = (std::filesystem::path(path).parent_path() / name).string();
    const auto text = settings_text(file);
    if (!text.ok()) section.fail("rules", text.error().message());
    EZ_ASSIGN(const std::vector<Rule> read, parse_rules(text.ok() ? *text : "", file));
    own.insert(own.end(), read.begin(), read.end());
  }
  for (const Rule& rule : own) remove(rule.name);
  rules.insert(rules.end(), own.begin(), own.end());
  return {};
}

Result<Config> read_config(const std::string& path) {
  EZ_ASSIGN(const std::string text, path.empty() ? Result<std::string>(std::string()) : settings_text(path));
  EZ_ASSIGN(Section file, Section::of_file(text, path));
  Config config;
  read_otel_variables(config, !file.has("exporters"));
  config.enabled = file.flag("enabled").value_or(true);
  config.service = file.text("service").value_or(config.service);
  config.interval_ms = file.duration_ms("interval").value_or(config.interval_ms);
  if (config.interval_ms < 100 || config.interval_ms > 60'000)
    file.fail("interval", "must be from 100ms to 1m");
  std::set<std::string> names{"local"};
  std::ranges::move(read_backends(file, "exporters", {"otlp", "zipkin", "loki"}, names),
                    std::back_inserter(config.exporters));
  read_trace_config(file.map("traces"), config.traces);

  Section alerts = file.map("alerts");
  AlertConfig& out = config.alerts;
  out.receivers = read_backends(alerts, "receivers", {"webhook", "slack", "email", "alertmanager"}, names);
  if (alerts.has("group_by")) out.group_by = alerts.texts("group_by");
  out.repeat_ms = alerts.duration_ms("repeat").value_or(out.repeat_ms);
  out.stuck_ms = alerts.duration_ms("stuck_after").value_or(out.stuck_ms);
  out.anomaly_step_ms = alerts.duration_ms("anomaly_step").value_or(out.anomaly_step_ms);
  if (out.anomaly_step_ms < config.interval_ms || out.anomaly_step_ms > 3'600'000)
    alerts.fail("anomaly_step", "must be from `interval` to 1h");
  EZ_TRY(read_alert_rules(alerts, path, out.rules));
  EZ_TRY(file.done());
  return config;
}

}  // namespace

bool is_backend_url(const std::string& url, const std::string& scheme) {
  if (!url.starts_with(scheme + "://") && !url.starts_with(scheme + "s://")) return false;
  const std::size_t host = url.find("://") + 3;
  const std::string server = url.substr(host, url.find('/', host) - host);
  return is_one_line(url) && url.find(' ') == url.npos && server.find('@') == server.npos &&
         http::parse_server_address("http://" + server).ok();
}

bool is_backend_header(std::string_view name, std::string_view value) {
  return is_one_line(name) && name.find_first_of(": ") == name.npos && is_one_line(value);
}

Result<Config> load_config(const std::string& path) {
  Result<Config> config = read_config(path);
  if (config.ok()) return config;
  return Error(Code::InvalidArgument, config.error().message(),
               "Mend that place and start again; docs/operate/telemetry.md lists the fields.");
}

}  // namespace ez::observability
