#include <cstdlib>
#include <filesystem>

#include "base/ascii.h"
#include "base/own_program.h"
#include "cli/agent_types_file.h"
#include "cli/commands/backup.h"
#include "cli/commands/commands.h"
#include "cli/embedded_server.h"
#include "cli/server_file.h"
#include "http/gate.h"
#include "http/url.h"
#include "orchestration/file/definition.h"

namespace ez::cli {
namespace {

constexpr std::int64_t kMaxAgents = 1024;

std::string absolute(const std::string& path) {
  return path.empty() ? path : std::filesystem::absolute(path).string();
}

// A server that a command left running for its runs makes room, unless it has work in hand.
Status make_room(Session& session, const std::string& data) {
  EZ_TRY(await_data_directory(data));
  const auto found = find_server(data);
  if (!found.ok() || !*found) return {};
  const ServerFile& server = **found;
  const Error runs(Code::DataDirLocked, "a server runs on " + data + " already, at " + server.url,
                   "Every command finds it; `ez down` ends it.");
  config::Endpoint endpoint;
  endpoint.data = data;
  endpoint.url = server.url;
  endpoint.token_file = data + "/token";
  const auto api = server.background ? session.ports.connect(endpoint) : Result<std::unique_ptr<Api>>(runs);
  const auto status = api.ok() ? (*api)->get("/v1/status") : Result<Value>(api.error());
  const Value* tasks = status.ok() ? status->find("tasks") : nullptr;
  if (tasks == nullptr || tasks->int_or("leased", 1) != 0) return runs;
  session.err << "Takes over from the server at " << server.url
              << ", which an earlier command had started.\n";
  return stop_server(server.pid);
}

Status read_tls(const Arguments& arguments, config::ServeOptions& options) {
  options.tls_certificate = absolute(arguments.text("tls-cert"));
  options.tls_key = absolute(arguments.text("tls-key"));
  const bool own = arguments.has("tls-cert") || arguments.has("tls-key");
  if (own && (options.tls_certificate.empty() || options.tls_key.empty()))
    return Error(Code::InvalidArgument, "--tls-cert and --tls-key go together, each with a file");
  const std::size_t colon = options.listen.rfind(':');
  const bool stays_here =
      colon == std::string::npos ||
      http::is_loopback_name(strip(std::string_view(options.listen).substr(0, colon), "[]"));
  const std::string mode = arguments.text("tls", own || !stays_here ? "auto" : "off");
  options.tls = mode == "auto";
  if (!options.tls && (mode != "off" || own))
    return Error(Code::InvalidArgument, "--tls takes auto, or off when no certificate is given");
  return {};
}

Status read_public_url(const Arguments& arguments, config::ServeOptions& options) {
  if (!arguments.has("public-url")) return {};
  options.public_url = strip(arguments.text("public-url"), "/");
  const auto address = http::parse_base_url(options.public_url);
  if (!address.ok())
    return Error(Code::InvalidArgument,
                 "--public-url takes https://HOST[:PORT][/PATH], without a query or a password");
  for (const char* own : {"/v1", "/v1beta", "/console", "/runs", "/start", "/security", "/signin", "/metrics",
                          "/healthz", "/readyz", "/mcp", "/oauth"}) {
    if (http::without_prefix(address->path, own) != address->path)
      return Error(Code::InvalidArgument,
                   std::string("--public-url: the server has a path ") + own + " of its own",
                   "Choose another, such as /ez.");
  }
  options.origins.push_back(options.public_url.substr(0, options.public_url.size() - address->path.size()));
  options.hosts.push_back(address->host);
  return {};
}

Status read_cluster(const Arguments& arguments, config::ServeOptions& options) {
  // A server that a command starts for itself joins nothing.
  const auto variable = [&arguments](const char* name) {
    const char* value = std::getenv(name);
    return value == nullptr || arguments.has("report-fd") ? "" : value;
  };
  options.cluster_url = arguments.text("cluster", variable("EZ_CLUSTER"));
  options.blobs_url = arguments.text("blobs", variable("EZ_BLOBS"));
  options.cluster_key_file = absolute(arguments.text("cluster-key"));
  options.node_name = arguments.text("node");
  options.advertise = arguments.text("advertise");
  for (const std::string name : {"cluster", "blobs", "cluster-key", "node", "advertise"}) {
    if (arguments.has(name) && options.cluster_url.empty())
      return Error(Code::InvalidArgument, "--" + name + " needs the address of a store: --cluster URL");
  }
  return {};
}

Result<int> run_up(Session& session, const Arguments& arguments) {
  config::ServeOptions options;
  EZ_ASSIGN(options.data, Session::data_dir(arguments));
  EZ_ASSIGN(options.program, own_program());
  EZ_ASSIGN(options.agents, arguments.number("agents", -1, 0, kMaxAgents));
  EZ_ASSIGN(const std::int64_t threads, arguments.number("io-threads", 1, 1, 64));
  EZ_ASSIGN(options.retain_days, arguments.number("retain-days", 0, 1, orchestration::kMaxRetainDays));
  EZ_ASSIGN(options.retain_runs, arguments.number("retain-runs", 0, 1, orchestration::kMaxRetainRuns));
  EZ_ASSIGN(const std::int64_t report_fd, arguments.number("report-fd", -1, 3, 1'000'000));
  options.listen = arguments.text("listen", options.listen);
  options.security_file = absolute(arguments.text("security"));
  options.queues_file = absolute(arguments.text("queues"));
  options.queue_url = arguments.text("queue");
  if (!options.queues_file.empty() && !options.queue_url.empty()) {
    return Error(Code::InvalidArgument, "--queue and --queues both say which broker there is; give one");
  }
  options.models_file = absolute(arguments.text("models"));
  options.cassette_file = absolute(arguments.text("cassette"));
  options.cassette_mode = arguments.text("cassette-mode");
  options.gateway_url = arguments.text("gateway-url");
  options.hosts = arguments.list("host");
  options.origins = arguments.list("origin");
  EZ_TRY(read_public_url(arguments, options));
  EZ_TRY(read_tls(arguments, options));
  EZ_TRY(read_cluster(arguments, options));
  EZ_ASSIGN(options.backup, read_backup_schedule(arguments));
  options.capabilities = arguments.list("capabilities");
  if (arguments.has("agent-types")) options.agent_types = arguments.list("agent-types");
  options.shown = arguments.list("show");
  EZ_TRY(check_shown(options.shown));
  options.io_threads = static_cast<int>(threads);
  options.report_fd = static_cast<int>(report_fd);
  options.log_file = arguments.text("log-file");
  options.forges_file = absolute(arguments.text("forges"));
  options.notices_file = absolute(arguments.text("notices"));
  options.telemetry_file = absolute(arguments.text("telemetry"));
  options.log_level = arguments.text("log-level", options.log_level);
  options.version = session.ports.version;
  if (options.report_fd < 0) EZ_TRY(make_room(session, options.data));
  EZ_TRY(session.ports.serve(options));
  return kExitOk;
}

}  // namespace

Command up_command() {
  return {
      "up",
      "Start a server on this machine, with a worker of its own",
      "  ez up\n"
      "  ez up --listen 0.0.0.0:7878 --host build.example --agents 0\n"
      "  ez up --data /var/lib/ez --agents 8 --capabilities cpp,rust\n"
      "  ez up --agent-types exec,claude,gpt --agents 2\n"
      "  ez up --queue 'redis://ez@127.0.0.1:6379?password_file=/etc/ez/redis.password'\n"
      "  ez up --cluster etcd://a,b,c --blobs s3://bucket --listen :7878\n"
      "  ez up --retain-days 90 --retain-runs 100000\n",
      {{"--data", "DIR", "data directory (EZ_DATA; else ~/.local/state/ez)"},
       {"--listen", "ADDRESS:PORT", "where to listen; port 0 takes a free one (127.0.0.1:7878)"},
       {"--agents", "N", "tasks at once of each type; 0: no worker (up to 32 agents; one script a core)"},
       {"--capabilities", "A,B", "what that worker can do", true},
       {"--agent-types", "A,B",
        "agent types that it serves, --agents of each (those whose program or key is here)", true},
       {"--show", "A,B", "more folders or programs that its tasks see, read-only, besides the tools on PATH",
        true},
       {"--tls", "MODE",
        "auto: TLS 1.3 with certificates of a built-in authority; or off (off on loopback, else auto)"},
       {"--tls-cert", "FILE", "TLS with your certificate and its chain, in PEM; read again when it changes"},
       {"--tls-key", "FILE", "the private key of that certificate"},
       {"--host", "NAME", "a further name that clients use for this server", true},
       {"--public-url", "URL", "with which links and invitations begin (the first --host, with the port)"},
       {"--origin", "URL", "a further site whose pages may call", true},
       {"--cluster", "URL", "be a member of the cluster on etcd://A,B,C or postgres://… (EZ_CLUSTER)"},
       {"--blobs", "URL", "the cluster's bucket: s3://BUCKET (EZ_BLOBS; else PostgreSQL's tables)"},
       {"--cluster-key", "FILE", "a secret of all members, which seals their keys in the store (none)"},
       {"--node", "NAME", "the name of this member (HOST-PORT)"},
       {"--advertise", "HOST[:PORT]", "where other members reach this one (where it listens)"},
       {"--io-threads", "N", "threads that serve connections (1)"},
       {"--retain-days", "N", "finished runs leave history so many days after their end (no limit)"},
       {"--retain-runs", "N", "only the newest so many finished runs stay (no limit)"},
       {"--backup", "LOCATION", "back up to this folder or s3://BUCKET/PREFIX (EZ_BACKUP; else nowhere)"},
       {"--backup-key", "FILE", "encrypts backups; without it they leave the server's keys out (none)"},
       {"--backup-every", "DURATION", "time between backups; off: on request and before upgrades (24h)"},
       {"--backup-keep", "N", "how many scheduled backups stay, and as many of each other kind (14)"},
       {"--queue", "URL", "a broker that messages go through: redis://…, amqp://…, kafka://… (none)"},
       {"--security", "FILE", "sign-in, policy, audit (DIR/security.yaml when it is there)"},
       {"--queues", "FILE", "brokers and routes (DIR/queues.yaml when it is there)"},
       {"--models", "FILE", "providers and models (DIR/models.yaml when it is there)"},
       {"--cassette", "FILE", "record calls of models there, or answer them from it"},
       {"--cassette-mode", "MODE", "record, replay or strict (replay)"},
       {"--gateway-url", "URL", "where agents call models (where they reach this server)"},
       {"--forges", "FILE", "GitHub, GitLab, Gitea (DIR/forges.yaml when it is there)"},
       {"--notices", "FILE", "where people are told what waits (DIR/notices.yaml when it is there)"},
       {"--telemetry", "FILE", "exporters and alerts (DIR/telemetry.yaml when it is there)"},
       {"--log-file", "FILE", "write the log there instead of standard error"},
       {"--log-level", "LEVEL", "debug, info, warning, error or off (info)"},
       {"--report-fd", "FD", "write one line there when it is ready or has failed"}},
      {},
      false,
      run_up};
}

}  // namespace ez::cli
