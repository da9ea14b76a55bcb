// ez operator: keeps workers, workflows and runs as resources of Kubernetes say.
#include "kube/operator.h"

#include "base/stop_signals.h"
#include "cli/commands/commands.h"
#include "cli/logins.h"
#include "kube/manifests.h"
#include "telemetry/log.h"

namespace ez::cli {
namespace {

Status operate_until_stopped(Session& session, const Arguments& arguments, kube::OperatorOptions options) {
  EZ_ASSIGN(options.lease_seconds, arguments.number("lease-seconds", 15, 2, 600));
  options.kubeconfig = arguments.text("kubeconfig");
  options.listen = arguments.text("listen");
  EZ_ASSIGN(const config::Endpoint endpoint, machine_endpoint(arguments));
  options.workers.server = endpoint.url;
  EZ_ASSIGN(const auto api, session.ports.connect(endpoint));
  options.call_server = [&api](const std::string& target, const Value& body) {
    return body.is_null() ? api->get(target) : api->post(target, body);
  };
  telemetry::LogOptions log;
  log.format = telemetry::LogFormat::kJson;
  if (!telemetry::parse_level(arguments.text("log-level", "info"), log.level))
    return Error(Code::InvalidArgument, "--log-level: must be debug, info, warning, error or off");

  StopSignals signals;
  EZ_ASSIGN(const auto logger, telemetry::Logger::open(log, system_clock()));
  telemetry::set_process_logger(logger.get());
  Status status = kube::run_operator(options, [&] {
    while (signals.wait_for(std::chrono::hours(1)) == 0) {
    }
    api->cancel();
  });
  logger->flush();
  telemetry::set_process_logger(nullptr);
  return status;
}

Result<int> run_operator_command(Session& session, const Arguments& arguments) {
  kube::OperatorOptions options;
  options.name_space = arguments.text("own-namespace", "ez-system");
  if (!kube::is_dns_label(options.name_space))
    return Error(Code::InvalidArgument, "--own-namespace: must be small letters, digits and -");
  options.workers.image = arguments.text("image", "ez-aigent:" + session.ports.version);
  if (!arguments.has("WHAT")) {
    EZ_TRY(operate_until_stopped(session, arguments, std::move(options)));
    return kExitOk;
  }
  if (arguments.text("WHAT") != "manifests")
    return Error(Code::InvalidArgument, "there is no command `ez operator " + arguments.text("WHAT") + "`",
                 "Did you mean `ez operator manifests`?");
  session.out << kube::manifests(options.name_space, options.workers.image,
                                 arguments.text("server", "http://ez." + options.name_space + ".svc:7878"));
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
       {"--kubeconfig", "FILE", "outside a cluster (the pod's service account)"},
       {"--listen", "ADDRESS:PORT", "of webhook and probes, over TLS (none)"},
       {"--lease-seconds", "N", "after which another operator takes over (15)"},
       {"--log-level", "LEVEL", "debug, info, warning, error or off (info)"}},
      {{"WHAT", "manifests: print what a cluster needs, and end", false}},
      true,
      run_operator_command};
}

}  // namespace ez::cli
