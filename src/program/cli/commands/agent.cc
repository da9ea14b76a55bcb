#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include <cstdlib>
#include "cli/agent_types_file.h"
#include "cli/commands/commands.h"
#include "cli/logins.h"
#include "cli/own_secrets.h"
#include "cli/saved_text.h"
#include "cli/text.h"
#include "config/text.h"
#include "orchestration/file/definition.h"
#include "runners/mcp/mcp_sign_in.h"

namespace ez::cli {
namespace {

constexpr std::int64_t kMaxCapacity = 1024;

std::string host_name() {
  char name[256] = {};
  return ::gethostname(name, sizeof name - 1) == 0 && name[0] != '\0' ? name : "agent";
}

// --agents-file, or agents.yaml of the data directory where there is one.
std::string agents_file(const Arguments& arguments, const std::string& data) {
  if (arguments.has("agents-file")) return arguments.text("agents-file", "");
  std::error_code failed;
  const std::string usual = data + "/agents.yaml";
  return std::filesystem::exists(usual, failed) ? usual : "";
}

Result<int> list_types(Session& session, const std::string& file) {
  EZ_ASSIGN(const orchestration::AgentTypes types, load_agent_types(file));
  std::vector<std::vector<std::string>> rows{{"TYPE", "RUNNER", "MODELS", "SPECIALITY"}};
  rows.push_back({"exec", "exec", "-", "runs the shell script of `run`"});
  for (const orchestration::AgentType& type : types.types) {
    std::string models;
    for (const std::string& model : type.models) models += (models.empty() ? "" : ", ") + model;
    rows.push_back({type.name, type.cli.acp ? "acp" : type.runner, models, printable(type.speciality)});
  }
  session.out << table_text(rows);
  return kExitOk;
}

Status add_a2a_types(const Arguments& arguments, config::AgentOptions& options) {
  options.a2a = arguments.all("a2a");
  if (!options.a2a.empty() && !arguments.has("type")) options.types.clear();
  for (const std::string& one : options.a2a) {
    const std::string name = one.substr(0, one.find('='));
    if (!config::is_name(name) || !orchestration::is_agent_choice(name) ||
        !(one.starts_with(name + "=http://") || one.starts_with(name + "=https://")))
      return Error(Code::InvalidArgument, "--a2a takes NAME=URL, such as acme=https://agent.example.com");
    options.types.push_back(name);
  }
  return {};
}

Result<int> run_agent(Session& session, const Arguments& arguments) {
  config::AgentOptions options;
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  options.agents_file = agents_file(arguments, data);
  if (arguments.has("list-types")) return list_types(session, options.agents_file);
  EZ_ASSIGN(options.endpoint, machine_endpoint(arguments));
  EZ_ASSIGN(options.capacity, arguments.number("capacity", 0, 1, kMaxCapacity));
  options.name = arguments.text("name", host_name());
  const char* invitation = std::getenv("EZ_JOIN_TOKEN");
  options.join_token = trimmed(arguments.text("join", invitation != nullptr ? invitation : ""));
  options.security_file = arguments.text("security");
  if (arguments.has("type")) options.types = arguments.list("type");
  EZ_TRY(add_a2a_types(arguments, options));
  for (std::size_t i = 0; i < options.types.size(); ++i) {
    if (std::count(options.types.begin(), options.types.end(), options.types[i]) > 1)
      return Error(Code::InvalidArgument, "--type names " + options.types[i] + " twice");
  }
  if (options.types.empty()) return Error(Code::InvalidArgument, "--type names no type");
  EZ_ASSIGN(options.subscription.agents,
            arguments.number("subscription-agents", options.subscription.agents, 1, kMaxCapacity));
  options.subscription.shared_with = arguments.list("share");
  EZ_TRY(config::check_shared_with(options.subscription.shared_with));
  options.capabilities = arguments.list("capabilities");
  std::error_code failed;
  options.workspaces =
      std::filesystem::absolute(arguments.text("workspaces", data + "/agents/" + options.name), failed)
          .string();
  const bool inside = options.workspaces.starts_with(data + "/");
  options.environments = (inside ? data : options.workspaces) + "/environments";
  if (failed || options.name.find('/') != std::string::npos) {
    return Error(Code::InvalidArgument,
                 "--workspaces and --name do not give a folder: " + options.workspaces);
  }
  if (arguments.has("personal")) options.personal_data = data;
  options.sign_ins = data + std::string(agents::kMcpSignInsFolder);
  options.payload_keys = arguments.all("payload-key");
  options.trusted_signers = arguments.all("trust");
  options.opened_payloads = data + "/sealed-inputs";
  options.shown = arguments.list("show");
  EZ_TRY(check_shown(options.shown));
  options.probes = arguments.text("probes");
  if (arguments.has("drain")) {
    options.drain_ms = config::parse_duration_ms(arguments.text("drain")).value_or(-1);
    if (options.drain_ms < 0)
      return Error(Code::InvalidArgument, "--drain: must be a duration, for example 2h");
  }
  options.log_level = arguments.text("log-level", options.log_level);
  options.version = session.ports.version;
  guard_own_secrets(data);
  EZ_TRY(session.ports.work(options));
  return kExitOk;
}

}  // namespace

Command agent_command() {
  return {"agent",
          "Run a worker that takes tasks from a server",
          "  ez agent --capacity 4\n"
          "  ez agent --type claude,gpt --capacity 2\n"
          "  EZ_TOKEN=… ez agent --server http://build.example:7878 --name linux-1 --capabilities cpp,rust\n",
          {{"--name", "NAME", "stable name of this worker (the host's name)"},
           {"--join", "TOKEN", "of `ez tls invite`: use a certificate from now on (EZ_JOIN_TOKEN)"},
           {"--security", "FILE", "hosts and repositories that tasks may name (<data>/security.yaml)"},
           {"--type", "A,B", "agent types of the tasks that it takes (exec)", true},
           {"--a2a", "NAME=URL", "bid and work for an A2A agent, as the type NAME", true},
           {"--list-types", "", "show the agent types that it knows, and end"},
           {"--agents-file", "FILE", "agent types over the built-in ones (<data>/agents.yaml)"},
           {"--capacity", "N", "tasks at once of each type (up to 32 agents; one script a core)"},
           {"--capabilities", "A,B", "what it can do; tasks ask for it", true},
           {"--share", "A,B", "who else may use your subscriptions: user:NAME, everyone, issues", true},
           {"--subscription-agents", "N", "agents at once on one subscription, over all your workers (4)"},
           {"--payload-key", "FILE", "a private key that opens sealed inputs", true},
           {"--trust", "FILE", "the public key of somebody who may seal them", true},
           {"--show", "A,B", "more folders or programs that tasks see, read-only, besides the tools on PATH",
            true},
           {"--personal", "",
            "it works for you alone: jobs may use your checkouts' packages and your registries"},
           {"--workspaces", "DIR", "where tasks work (<data>/agents/<name>)"},
           {"--drain", "DURATION", "after SIGTERM, take no more tasks and let attempts go on that long"},
           {"--probes", "ADDRESS:PORT", "answer /healthz and /readyz there"},
           {"--log-level", "LEVEL", "debug, info, warning, error or off (info)"}},
          {},
          true,
          run_agent};
}

}  // namespace ez::cli
