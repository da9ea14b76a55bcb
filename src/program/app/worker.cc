#include "app/worker.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <list>
#include <thread>

#include "app/capacity.h"
#include "app/managed_worker.h"
#include "base/stop_signals.h"
#include "checks/hunks/idle_slots.h"
#include "checks/run/check_memory.h"
#include "checks/run/running_baselines.h"
#include "cli/agent_types_file.h"
#include "config/sandbox_choice.h"
#include "git/remote/repositories.h"
#include "git/workspace/workspace.h"
#include "healing/child_agent.h"
#include "http/web.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "runners/conversation/session_store.h"
#include "runners/mcp/mcp_sign_in.h"
#include "runners/programs/cli_runner.h"
#include "runners/programs/personal_account.h"
#include "runners/programs/usage_meter.h"
#include "runners/runners.h"
#include "sandbox/known_secrets.h"
#include "sandbox/orphans.h"
#include "sandbox/process_cgroup.h"
#include "sandbox/sandbox.h"
#include "security/confinement.h"
#include "security/crypto/private_file.h"
#include "serving/abuse_limits.h"
#include "telemetry/log.h"
#include "worker/attempt/equal_failures.h"
#include "worker/attempt/session.h"
#include "worker/calls/server_calls.h"
#include "worker/link/control_plane_over_http.h"
#include "worker/link/ports_over_http.h"
#include "worker/link/sealed_inputs.h"
#include "worker/link/server_link.h"
#include "worker/link/worker_log.h"
#include "worker/loop/a2a_bidder.h"
#include "worker/loop/worker.h"
#include "worker/merge/settle_by_rules.h"
#include "worker/run_item.h"
#include "workplace/environment/described.h"
#include "workplace/environment/environments.h"
#include "workplace/environment/project_limits.h"

namespace ez::app {
namespace {

constexpr std::chrono::seconds kLook{10};

telemetry::LogOptions log_options(const config::AgentOptions& options) {
  telemetry::LogOptions log;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread runs yet
  const bool terminal = ::isatty(STDERR_FILENO) == 1 || std::getenv(healing::kRelayedToTerminal) != nullptr;
  log.format = terminal ? telemetry::LogFormat::kColor : telemetry::LogFormat::kJson;
  (void)telemetry::parse_level(options.log_level, log.level);
  return log;
}

// What an earlier worker left behind when it was killed. What cannot be cleared yet (a git of that worker may
// still hold a lock) stays where it is, unmerged work included, and is tried again.
void clear_left_behind(agents::WorkspaceManager& workspaces) {
  const auto recovered = workspaces.recover();
  if (!recovered.ok()) {
    EZ_LOG(kWarning, "agent", "a workspace of an earlier worker could not be cleared",
           {"error", recovered.error().to_string()});
  } else if (*recovered > 0) {
    EZ_LOG(kInfo, "agent", "workspaces of an earlier worker were cleared", {"count", *recovered});
  }
}

// A worker of a command-line agent without its program is of little use, but the others of it are.
void warn_of_programs(const config::AgentOptions& options, const orchestration::AgentTypes& types,
                      const agents::Sandbox& sandbox) {
  for (const std::string& name : options.types) {
    const orchestration::AgentType* type = types.find(name);
    if (type == nullptr || type->runner != "cli") continue;
    if (const auto program = agents::find_cli_program(*type, sandbox); !program.ok()) {
      EZ_LOG(kError, "agent", "every task of this type will fail with this error", {"type", name},
             {"error", program.error().to_string()});
    }
  }
}

// Side by side: each may take its time to give back what it holds.
void stop_all(const std::vector<std::unique_ptr<agents::Worker>>& workers) {
  std::vector<std::thread> threads;
  for (const auto& worker : workers) threads.emplace_back([&worker] { worker->stop(); });
  for (std::thread& thread : threads) thread.join();
}

bool is_remote_type(const config::AgentOptions& options, const std::string& type) {
  return std::any_of(options.a2a.begin(), options.a2a.end(),
                     [&](const std::string& one) { return one.starts_with(type + "="); });
}

// One of the process's workers takes the merges: the cores are the same for all. Empty: none can run a check.
std::string merging_type(const config::AgentOptions& options) {
  if (std::ranges::count(options.types, "exec") != 0) return "exec";
  const auto local = std::ranges::find_if(
      options.types, [&](const std::string& type) { return !is_remote_type(options, type); });
  return local == options.types.end() ? "" : *local;
}

MachineSize this_machine() {
  return {std::clamp(std::thread::hardware_concurrency(), 1U, 1'024U), agents::usable_memory_mb()};
}

// A worker of one agent type among several in this process; the first keeps the process's name.
agents::Worker::Options settings_of(const config::AgentOptions& options, const std::string& type,
                                    const orchestration::AgentTypes& types, const agents::Sandbox& sandbox) {
  agents::Worker::Options settings;
  settings.registration.name = type == options.types[0] ? options.name : options.name + "-" + type;
  settings.registration.type = type;
  settings.registration.bids = is_remote_type(options, type);
  settings.registration.merges = type == merging_type(options);
  settings.registration.capabilities = options.capabilities;
  if (const orchestration::AgentType* known = types.find(type)) {
    settings.registration.models = agents::offered_models(*known, sandbox, options.endpoint.url);
    settings.registration.own_account = !known->cli.sign_in.empty();
    settings.registration.metered = known->runner == "llm" || settings.registration.own_account ||
                                    orchestration::mentions(known->cli, "{gateway}");
    std::vector<std::string>& all = settings.registration.capabilities;
    all.insert(all.end(), known->capabilities.begin(), known->capabilities.end());
    std::sort(all.begin(), all.end());
    all.erase(std::unique(all.begin(), all.end()), all.end());
  }
  settings.registration.subscription = options.subscription;
  settings.registration.capacity = capacity_of(options, types.find(type), this_machine());
  settings.report = [](std::string_view line) { EZ_LOG(kWarning, "agent", "worker", {"what", line}); };
  settings.report_task = [](std::string_view run, std::string_view task, std::string_view line) {
    EZ_LOG(kWarning, "agent", "worker", {"run", run}, {"task", task}, {"what", line});
  };
  return settings;
}

Result<serving::AbuseLimits> limits_of_worker(const config::AgentOptions& options) {
  const std::string& named = options.security_file;
  if (!named.empty() && security::is_absent(named))
    return Error(Code::SecurityConfigInvalid, named + ": there is no such file");
  EZ_ASSIGN(const auto file,
            security::SecurityFile::load(named.empty() ? options.endpoint.data + "/security.yaml" : named));
  return serving::read_abuse_limits(file, options.endpoint.url.starts_with("https://"));
}

agents::Sandbox::Options sandbox_of_worker(const config::AgentOptions& options) {
  std::vector<std::string> hidden = options.payload_keys;
  hidden.insert(hidden.end(), {options.endpoint.token_file, options.security_file, options.workspaces});
  return {"",
          options.shown,
          options.endpoint.data,
          std::move(hidden),
          true,
          static_cast<std::size_t>(this_machine().cores)};
}

// What holds for every task, whoever runs it: where its repository may be, and its way to the gateway.
agents::Worker::Runner within_bounds(agents::Worker::Runner inner, const serving::AbuseLimits& limits,
                                     const agents::ServerLink& link, agents::Repositories& repositories) {
  return [&limits, &link, &repositories, run = std::move(inner)](
             protocol::WorkItem item, agents::LogPort& log, const Cancellation& cancel) {
    const std::string& repository = item.workspace.repository;
    const Status confined =
        repository.empty() ? Status() : security::confine_repository(repository, limits.repository_roots);
    if (!confined.ok()) return protocol::failure_of(item, protocol::Outcome::kFailed, confined.error());
    item.model_gateway.url = link.gateway_url(item.model_gateway.url);
    return repositories.run(item, cancel,
                            [&](const protocol::WorkItem& here) { return run(here, log, cancel); });
  };
}

// One that goes on with what an earlier worker of its name was doing, and keeps what a later one needs for
// that.
std::unique_ptr<agents::Worker> resuming_worker(agents::Worker::Options settings,
                                                const agents::ServerPorts& ports, agents::ControlPlane& plane,
                                                agents::Worker::Runner inner) {
  settings.interrupted = ports.sessions.interrupted(settings.registration.type);
  // A fence alone may be that of another server's lease.
  std::erase_if(settings.interrupted, [&](const protocol::WorkItem& item) {
    const auto known =
        ports.conversations.exchange(Value::Map{{"key", item.model_gateway.key}}, Cancellation());
    return !known.ok() && !known.error().retry();
  });
  settings.settled = [&ports](Fence fence, bool taken) { ports.sessions.close(fence, taken); };
  auto keeping = [&ports, run = std::move(inner)](const protocol::WorkItem& item, agents::LogPort& log,
                                                  const Cancellation& cancel) {
    const Status kept =
        agents::outlives_worker(ports.sealed_inputs, item) ? ports.sessions.open(item) : Status();
    if (!kept.ok())
      EZ_LOG(kWarning, "agent", "a session will not outlive this worker", {"run", item.run},
             {"task", item.task}, {"error", kept.error().to_string()});
    return run(item, log, cancel);
  };
  return std::make_unique<agents::Worker>(std::move(settings), plane, std::move(keeping));
}

// Before each item that an agent or a person's checkout takes part in. An older server has none.
agents::Worker::Runner with_fingerprints(agents::Worker::Runner run, agents::ServerCalls& calls) {
  return [inner = std::move(run), &calls](const protocol::WorkItem& item, agents::LogPort& log,
                                          const Cancellation& cancel) {
    if (!item.prompt.empty() || agents::learns_from_repository(item)) {
      const std::string name_space = item.namespace_name.empty() ? "default" : item.namespace_name;
      const Result<Value> answer = calls.call("/v1/work/fingerprints?namespace=" + name_space, {}, cancel);
      if (answer.ok()) {
        agents::set_server_fingerprints(name_space, std::string(answer->string_or("fingerprints", "")));
      } else {
        EZ_LOG(kInfo, "agent", "the server gave no fingerprints of its secrets",
               {"error", answer.error().to_string()});
      }
    }
    return inner(item, log, cancel);
  };
}

}  // namespace

Status work(const config::AgentOptions& given) {
  config::AgentOptions options = given;
  StopSignals signals;
  EZ_ASSIGN(const auto logger, telemetry::Logger::open(log_options(options), system_clock()));
  telemetry::set_process_logger(logger.get());
  struct Reset {
    ~Reset() { telemetry::set_process_logger(nullptr); }
  } reset;

  EZ_ASSIGN(const orchestration::AgentTypes types, cli::load_agent_types(options.agents_file));
  for (const std::string& type : options.types) {
    const bool remote = is_remote_type(options, type);
    if (remote && types.find(type) != nullptr)
      return Error(Code::InvalidArgument, "--a2a: there is an agent type " + type + " already");
    if (type != "exec" && !remote && types.find(type) == nullptr)
      return Error(Code::AgentTypeUnknown, "no agent type is named " + type);
  }
  const auto capacity = [&](const std::string& type) {
    return capacity_of(options, types.find(type), this_machine());
  };
  std::size_t all_places = 0;
  for (const std::string& type : options.types) all_places += static_cast<std::size_t>(capacity(type));
  EZ_ASSIGN(const serving::AbuseLimits limits, limits_of_worker(options));
  const agents::Sandbox sandbox(sandbox_of_worker(options));
  EZ_TRY(sandbox.check_shown());
  EZ_ASSIGN(const auto link, agents::ServerLink::open(options));
  options.name = link->name();
  http::ClientOptions client = link->client();
  client.user_agent = "ez-agent/" + options.version;
  EZ_ASSIGN(auto log_client, http::Client::create(client));
  agents::WorkerLog own_log(std::move(log_client), options.name);
  EZ_ASSIGN(const auto secret_source, agents::secrets_over_http(client));
  EZ_ASSIGN(const auto conversations, agents::conversations_over_http(client, all_places));
  EZ_ASSIGN(const auto knowledge_source, agents::knowledge_over_http(client));
  EZ_ASSIGN(
      const agents::InputOpener sealed_inputs,
      agents::InputOpener::load(options.payload_keys, options.trusted_signers, options.opened_payloads));
  std::vector<std::unique_ptr<agents::ControlPlane>>
      planes;  // one each: a worker that stops interrupts its own
  for (const std::string& type : options.types) {
    EZ_ASSIGN(auto plane, agents::control_plane_over_http(client, capacity(type)));
    planes.push_back(std::move(plane));
  }

  std::error_code failed;
  std::filesystem::create_directories(options.workspaces, failed);
  if (failed) return Error(Code::IoFailed, "create " + options.workspaces + ": " + failed.message());
  agents::WorkspaceManager::Options places;
  places.root = options.workspaces;
  const environments::CloningTrial cloning = environments::find_cloning(options.workspaces);
  places.cloning = cloning.best;
  places.max_spare = static_cast<std::size_t>(capacity("exec"));
  if (!cloning.why.empty())
    EZ_LOG(kInfo, "agent", "how attempts get prepared files", {"by", to_text(cloning.best)},
           {"why", cloning.why});
  agents::WorkspaceManager workspaces(std::move(places));
  agents::SessionStore sessions(options.workspaces + "/sessions", options.name, options.endpoint.url);
  EZ_ASSIGN(auto repository_client, http::Client::create(client));
  agents::Repositories repositories(std::move(repository_client), options.workspaces + "/repositories");
  sessions.await_predecessor();
  agents::remove_stale_cgroups();
  if (const std::size_t killed = agents::kill_orphaned_sandboxes(); killed > 0)
    EZ_LOG(kInfo, "agent", "sandboxes of a killed worker were ended", {"count", killed});
  sessions.salvage([&workspaces] { clear_left_behind(workspaces); });

  if (const Status probe = sandbox.probe(); !probe.ok()) {
    if (!options.probes.empty()) return probe;  // whoever probes it can start another elsewhere
    if (config::uses_landlock()) return probe;
    EZ_LOG(kError, "agent", "no sandbox here: every task will fail with this error",
           {"error", probe.error().to_string()});
  }
  if (config::uses_landlock())
    EZ_LOG(kWarning, "agent", "a weaker sandbox was chosen", {"sandbox", config::kLandlockNotice});
  warn_of_programs(options, types, sandbox);
  agents::Environments environments(sandbox, workspaces, options.environments);
  environments.set_person(options.personal_data);
  environments.store().sweep();
  agents::checks::CheckMemory memory(environments.store().root(), agents::settle_by_rules);
  agents::checks::IdleSlots slots(capacity("exec"));
  agents::checks::RunningBaselines baselines;
  agents::EqualFailures equal_failures;
  const auto web = std::make_unique<http::Web>("ez-agent/" + options.version, all_places * 2 + 8);
  web->set_guard(limits.outbound);
  const agents::A2aAgents remotes = agents::a2a_agents(options.a2a, web->guarded());
  http::ClientOptions for_calls = client;
  for_calls.max_connections = (all_places + options.types.size()) * 2;
  EZ_ASSIGN(auto calls_client, http::Client::create(for_calls));
  agents::ServerCalls server_calls(std::move(calls_client));
  const agents::McpSignIns sign_ins(options.sign_ins);
  agents::Subscriptions subscriptions(options.subscription);
  const agents::RunnerPorts for_runners{*web, types, &sign_ins, &subscriptions};
  const agents::Agents runners{types, options.types,
                               std::bind_front(agents::make_runner, for_runners, std::cref(remotes)),
                               &for_runners.web};
  const agents::ServerPorts server{server_calls,      *secret_source, sealed_inputs,
                                   *knowledge_source, *conversations, sessions};
  std::vector<std::unique_ptr<agents::Worker>> workers;
  std::list<agents::A2aBidder> bidders;
  for (std::size_t i = 0; i < options.types.size(); ++i) {
    const agents::WorkerPorts ports{{sandbox, workspaces, &environments, &memory, &slots, &baselines},
                                    *planes[i],
                                    runners,
                                    &server,
                                    &client,
                                    &equal_failures};
    agents::Worker::Runner run = [ports, &slots](auto&&... arguments) {
      const agents::checks::IdleSlots::Use use(slots);
      return agents::run_item(ports, arguments...);
    };
    run = with_usage(with_fingerprints(std::move(run), server_calls));
    workers.push_back(
        resuming_worker(settings_of(options, options.types[i], types, sandbox), server, *planes[i],
                        own_log.around(within_bounds(std::move(run), limits, *link, repositories))));
    EZ_LOG(kInfo, "agent", "worker started", {"name", options.name}, {"type", options.types[i]},
           {"server", options.endpoint.url}, {"capacity", capacity(options.types[i])});
    workers.back()->start();
    if (remotes.contains(options.types[i])) {
      bidders.emplace_back(
          remotes.at(options.types[i]), *workers.back(), server_calls,
          [](std::string_view line) { EZ_LOG(kWarning, "agent", "bidding", {"what", line}); });
    }
  }
  EZ_ASSIGN(const auto probes, start_probes(options.probes, workers));
  const std::jthread guard_reports = start_guard_reports(options.name, server_calls);
  int signal = 0;
  while (signal == 0) {
    signal = signals.wait_for(kLook);
    if (signal == 0) sessions.salvage([&workspaces] { clear_left_behind(workspaces); });
  }
  bidders.clear();
  if (signal == SIGTERM && options.drain_ms > 0) drain_workers(workers, options.drain_ms, signals);
  std::size_t running = 0;
  for (const auto& worker : workers) running += worker->running();
  EZ_LOG(kInfo, "agent", "stopping", {"signal", signal}, {"running", running});
  stop_all(workers);
  logger->flush();
  return {};
}

}  // namespace ez::app
