// Writes an environment down, without what goes without saying.
#include "config/text.h"
#include "orchestration/file/environment.h"
#include "orchestration/file/services.h"
#include "orchestration/file/yaml_text.h"

namespace ez::orchestration {
namespace {

Value without_empty_members(Value::Map members) {
  std::erase_if(members, [](const auto& member) {
    const Value& value = member.second;
    return value == Value("") || value == Value(0) || value == Value(Value::List{}) ||
           value == Value(Value::Map{});
  });
  return members;
}

Value written_list(const std::vector<std::string>& texts) { return Value::List(texts.begin(), texts.end()); }

Value written_map(const std::vector<std::pair<std::string, std::string>>& texts) {
  return Value::Map(texts.begin(), texts.end());
}

Value written_duration(std::int64_t ms, std::int64_t usual) {
  return ms == usual ? "" : config::format_duration_ms(ms);
}

Value written_part(const ProjectPart& part) {
  Value::Map members{
      {"folder", part.folder}, {"paths", written_list(part.paths)}, {"env", written_map(part.env)}};
  for (const auto& [kind, key] : kStepKeys) {
    Value::List commands;
    for (const PartStep& step : part.steps) {
      if (step.kind == kind) commands.emplace_back(step.command);
    }
    members.emplace_back(key, commands.size() == 1 ? commands[0] : Value(commands));
  }
  return without_empty_members(std::move(members));
}

Value written_product(const Product& product) {
  return without_empty_members({{"run", product.run},
                                {"port", int{product.port}},
                                {"ready", product.ready},
                                {"seed", product.seed},
                                {"timeout", written_duration(product.timeout_ms, Product().timeout_ms)}});
}

}  // namespace

Value environment_value(const Environment& environment) {
  if (environment.none) return "none";
  Value::Map not_run, parts;
  for (const SkippedStep& step : environment.not_run) not_run.emplace_back(step.command, step.reason);
  const ProjectLimits& limits = environment.limits;
  Value out = without_empty_members(
      {{"image", environment.image},
       {"devcontainer", environment.devcontainer},
       {"setup", environment.setup},
       {"setup_as", environment.setup_as_root ? "root" : ""},
       {"warm", environment.warm},
       {"key", written_list(environment.key)},
       {"network", written_list(environment.network)},
       {"env", written_map(environment.env)},
       {"files", written_map(environment.files)},
       {"services", services_value(environment.services)},
       {"not_run", not_run},
       {"limits", without_empty_members({{"memory_mb", limits.memory_mb},
                                         {"disk_mb", limits.disk_mb},
                                         {"processes", limits.processes},
                                         {"check_timeout", written_duration(limits.check_timeout_ms, 0)}})}});
  if (environment.product) out.set("product", written_product(*environment.product));
  if (environment.parts) {
    for (const ProjectPart& part : *environment.parts) parts.emplace_back(part.name, written_part(part));
    out.set("parts", parts.empty() ? Value("none") : Value(parts));
  }
  return out;
}

std::string environment_text(const Environment& environment) {
  static constexpr std::string_view kOrder[] = {
      "image",    "devcontainer", "kind",   "run",   "port",     "ready", "user",
      "password", "databases",    "hosts",  "setup", "setup_as", "warm",  "key",
      "network",  "services",     "folder", "paths", "env",      "files", "parts",
      "format",   "lint",         "hooks",  "types", "build",    "test",  "not_run"};
  return environment.none ? "none\n" : yaml_text(environment_value(environment), {kOrder, true});
}

}  // namespace ez::orchestration
