#include "healing/config.h"

#include <algorithm>

#include "config/text.h"
#include "security/crypto/private_file.h"
#include "security/security_file.h"

namespace ez::healing {
namespace {

using security::Section;

void check_short_name(Section& section, const std::string& name) {
  if (!config::is_name(name) || name.size() > 40)
    section.fail("", "needs a name of at most 40 small letters, digits, - and _");
}

std::int64_t read_up_to_a_day(Section& section, std::string_view key, std::int64_t fallback) {
  const std::int64_t ms = section.duration_ms(key).value_or(fallback);
  if (ms > fleet::kDayMs) section.fail(key, "is at most 24h");
  return ms;
}

void read_machine(const std::string& name, Section& section, PoolConfig& pool) {
  check_short_name(section, name);
  fleet::Site site{name};
  site.max_workers = section.number("max", 0, fleet::kMaxPoolWorkers).value_or(site.max_workers);
  site.spot = section.flag("spot").value_or(false);
  if (const Value cost = section.value("cost"); !cost.is_null())
    site.cost = cost.is_int() ? static_cast<double>(cost.as_int()) : cost.is_double() ? cost.as_double() : -1;
  if (!(site.cost >= 0)) section.fail("cost", "must be a number, 0 or more");
  pool.sites.push_back(std::move(site));

  Machine& machine = pool.machines.emplace_back();
  machine.arguments = section.texts("arguments");
  const auto destination = section.text("ssh");
  if (!destination) return;
  if (destination->empty() || destination->starts_with('-') || destination->find(' ') != std::string::npos)
    section.fail("ssh", "must be a destination such as user@host");
  // Of an option that is given twice ssh takes the first.
  machine.ssh = section.texts("ssh_options");
  machine.ssh.insert(machine.ssh.begin(), "ssh");
  machine.ssh.insert(machine.ssh.end(), {"-T", "-a", "-x", "-oBatchMode=yes", "-oConnectTimeout=10",
                                         "-oServerAliveInterval=15", "--", *destination});
  const std::string server = section.need_text("server");
  if (!server.starts_with("http://") && !server.starts_with("https://"))
    section.fail("server", "must be the URL of this server as that machine reaches it");
  machine.command = {section.text("program").value_or("ez"),
                     "agent",
                     "--server",
                     server,
                     "--workspaces",
                     section.text("workspaces").value_or(".local/state/ez/workspaces")};
}

PoolConfig read_pool_config(const std::string& name, Section& section,
                            const orchestration::AgentTypes& types) {
  check_short_name(section, name);
  PoolConfig pool;
  pool.name = name;
  pool.type = section.text("type").value_or(name);
  if (pool.type != "exec" && types.find(pool.type) == nullptr)
    section.fail("type", "no agent type is named " + pool.type);
  pool.capabilities = section.texts("capabilities");
  if (pool.capabilities.size() > fleet::kMaxPoolCapabilities ||
      !std::all_of(pool.capabilities.begin(), pool.capabilities.end(), config::is_name))
    section.fail("capabilities", "must be at most 31 names of small letters, digits, - and _");
  fleet::ScalePolicy& policy = pool.policy;
  policy.max_workers = section.number("max", 0, fleet::kMaxPoolWorkers).value_or(policy.max_workers);
  policy.min_workers = section.number("min", 0, policy.max_workers).value_or(0);
  policy.capacity = section.number("capacity", 1, fleet::kMaxWorkerCapacity).value_or(1);
  policy.target_queue_depth = section.number("target_queue_depth", 1, fleet::kMaxQueueDepth).value_or(0);
  policy.target_wait_ms = read_up_to_a_day(section, "target_wait", 0);
  policy.down_after_ms = read_up_to_a_day(section, "down_after", policy.down_after_ms);
  pool.drain_ms = read_up_to_a_day(section, "drain", fleet::kDayMs);
  for (auto& [machine, settings] : section.named("machines")) read_machine(machine, settings, pool);
  if (pool.sites.size() > fleet::kMaxSites) section.fail("machines", "are at most 200");
  if (pool.sites.empty()) {
    pool.sites.push_back({"here"});
    pool.machines.emplace_back();
  }
  return pool;
}

Result<Config> read_healing_config(const std::string& path) {
  Config config;
  config.types = orchestration::builtin_agent_types();
  if (security::is_absent(path)) return config;
  EZ_ASSIGN(const std::string text, security::read_private_file(path));
  auto parsed = orchestration::parse_agent_types(text, config.types);
  if (parsed.types) config.types = std::move(*parsed.types);
  // Without these sections, mistakes in the file concern workers only.
  if (text.find("autoscaling") == std::string::npos && text.find("set_aside") == std::string::npos)
    return config;
  if (!parsed.types) return Error(Code::AgentTypesInvalid, path + ":" + parsed.diagnostics.at(0).to_string());
  EZ_ASSIGN(Section file, Section::of_file(text, path));
  for (const std::string& key : file.keys()) (void)file.value(key);  // checked with the types
  for (auto& [name, section] : file.named("autoscaling"))
    config.pools.push_back(read_pool_config(name, section, config.types));
  config.set_aside = file.map("health").flag("set_aside").value_or(false);
  EZ_TRY(file.done());
  return config;
}

}  // namespace

Result<Config> load_config(const std::string& path) {
  auto config = read_healing_config(path);
  if (!config.ok()) return Error(Code::AgentTypesInvalid, config.error().message());
  return config;
}

}  // namespace ez::healing
