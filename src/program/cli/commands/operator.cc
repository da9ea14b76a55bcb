// ez operator: keeps workers, workflows and runs as resources of Kubernetes say.
#include "kube/operator.h"

#include "base/stop_signals.h"
#include "cli/commands/commands.h"
#include "cli/logins.h"
#include "kube/manifests.h"
#include "kube/service_keys.h"
#include "security/crypto/private_file.h"
#include "telemetry/log.h"

namespace ez::cli {
namespace {

kube::CallServer server_calls_of(Api& api) {
  return [&api](const std::string& target, const Value& body) {
    return body.is_null() ? api.get(target) : api.post(target, body);
  };
}

Status with_operator_log(const Arguments& arguments, const std::function<Status(StopSignals&)>& work) {
  telemetry::LogOptions log;
  log.format = telemetry::LogFormat::kJson;
  if (!telemetry::parse_level(arguments.text("log-level", "info"), log.level))
    return Error(Code::InvalidArgument, "--log-level: must be debug, info, warning, error or off");

  StopSignals signals;
  EZ_ASSIGN(const auto logger, telemetry::Logger::open(log, system_clock()));
  telemetry::set_process_logger(logger.get());
  Status status = work(signals);
  logger->flush();
  telemetry::set_process_logger(nullptr);
  return status;
}

// Connects anew each time: the server makes its token and authority when it first starts.
Status keep_keys_once(Session& session, const Arguments& arguments, const std::vector<kube::ServiceKey>& keys,
                      kube::Client& client) {
  EZ_ASSIGN(const config::Endpoint endpoint, machine_endpoint(arguments));
  EZ_ASSIGN(const auto api, session.ports.connect(endpoint));
  std::string authority;
  if (!endpoint.ca_file.empty()) {
    EZ_ASSIGN(authority, security::read_private_file(endpoint.ca_file));
  }
  return kube::keep_service_keys(keys, authority, client, server_calls_of(*api));
}

Status keep_keys_until_stopped(Session& session, const Arguments& arguments) {
  const auto keys = kube::parse_service_keys(arguments.text("keys", "null"));
  if (!keys.ok()) return Error(Code::InvalidArgument, "--keys: " + keys.error().message());
  EZ_ASSIGN(const kube::Connection connection, kube::find_connection(arguments.text("kubeconfig")));
  return with_operator_log(arguments, [&](StopSignals& signals) -> Status {
    EZ_ASSIGN(const auto client, kube::Client::open(connection, std::chrono::seconds(10)));
    std::string said;
    std::chrono::seconds pause{0};
    while (signals.wait_for(pause) == 0) {
      const Status kept = keep_keys_once(session, arguments, *keys, *client);
      const std::string trouble = kept.ok() ? "" : kept.error().message();
      if (!kept.ok() && trouble != said)
        EZ_LOG(kWarning, "operator", "it is tried again", {"error", trouble});
      said = trouble;
      pause = std::min(pause + std::chrono::seconds(1), std::chrono::seconds(30));
    }
    return {};
  });
}

Status operate_until_stopped(Session& session, const Arguments& arguments, kube::OperatorOptions options) {
  EZ_ASSIGN(options.lease_seconds, arguments.number("lease-seconds", 15, 2, 600));
  options.kubeconfig = arguments.text("kubeconfig");
  options.listen = arguments.text("listen");
  EZ_ASSIGN(const config::Endpoint endpoint, machine_endpoint(arguments));
  options.workers.server = endpoint.url;
  EZ_ASSIGN(const auto api, session.ports.connect(endpoint));
  options.call_server = server_calls_of(*api);
  return with_operator_log(arguments, [&](StopSignals& signals) {
    return kube::run_operator(options, [&] {
      while (signals.wait_for(std::chrono::hours(1)) == 0) {
      }
      api->cancel();
    });
  });
}

Result<int> run_operator_command(Session& session, const Arguments& arguments) {
  kube::OperatorOptions options;
  options.name_space = arguments.text("own-namespace", "ez-system");
  if (!kube::is_dns_label(options.name_space))
    return Error(Code::InvalidArgument, "--own-namespace: must be small letters, digits and -");
  options.workers.image = arguments.text("image", "ez-aigent:" + session.ports.version);
  const std::string rules_text = arguments.text("agent-rules", "{}");
  const auto rules = kube::parse_agent_rules(rules_text);
  if (!rules.ok()) return Error(Code::InvalidArgument, "--agent-rules: " + rules.error().message());
  options.workers.rules = *rules;
  if (arguments.text("WHAT") == "keys") {
    EZ_TRY(keep_keys_until_stopped(session, arguments));
    return kExitOk;
  }
  if (!arguments.has("WHAT")) {
    EZ_TRY(operate_until_stopped(session, arguments, std::move(options)));
    return kExitOk;
  }
  if (arguments.text("WHAT") != "manifests")
    return Error(Code::InvalidArgument, "there is no command `ez operator " + arguments.text("WHAT") + "`",
                 "Did you mean `ez operator manifests`?");
  session.out << kube::manifests(options.name_space, options.workers.image,
                                 arguments.text("server", "http://ez." + options.name_space + ".svc:7878"),
                                 rules_text);
  return kExitOk;
}

}  // namespace

Command operator_command() {
  return {
      "operator",
      "Run the Kubernetes operator, or print its manifests",
      "  ez operator manifests --server https://ez.example --image registry.example/ez | kubectl apply -f -\n"
      "  ez operator --server https://ez.example --kubeconfig ~/.kube/config\n",
      {{"--image", "IMAGE", "of the operator and of workers that name none (ez-aigent:<version>)"},
       {"--own-namespace", "NAME", "in Kubernetes: of its pods, lease and certificate (ez-system)"},
       {"--agent-rules", "JSON", "defaults of Agents, and what they may ask for"},
       {"--keys", "JSON", "with `keys`: [{account, roles, scopes, ttl, namespace, secret}]"},
       {"--kubeconfig", "FILE", "outside a cluster (the pod's service account)"},
       {"--listen", "ADDRESS:PORT", "of webhook and probes, over TLS (none)"},
       {"--lease-seconds", "N", "after which another operator takes over (15)"},
       {"--log-level", "LEVEL", "debug, info, warning, error or off (info)"}},
      {{"WHAT", "manifests: print what a cluster needs; keys: keep API keys in Secrets", false}},
      true,
      run_operator_command};
}

}  // namespace ez::cli
