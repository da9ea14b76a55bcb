// The only place that wires concrete parts together.
#include "api/planner_model.h"
#include "app/data_reader.h"
#include "app/rehearse.h"
#include "app/serve.h"
#include "app/served_types.h"
#include "app/worker.h"
#include "backup/command.h"
#include "base/credential.h"
#include "cli/api_over_http.h"
#include "cli/command_line.h"
#include "datadir/format/data_formats.h"
#include "datadir/integrity/diagnosis.h"
#include "datadir/integrity/recovery.h"
#include "http/web.h"
#include "sandbox/landlock_supervisor.h"
#include "telemetry/log.h"

int main(int argc, char** argv) {
  if (argc > 1 && argv[1] == ez::agents::landlock::kSupervisorFlag)
    ez::agents::landlock::supervise(argc, argv);
  ez::on_unusable_credential([](const ez::Error& error) {
    EZ_LOG(kWarning, "credentials", "a credential file is unusable; its last value stays in use",
           {"error", error.message()});
  });
  ez::cli::Ports ports;
  ports.connect = ez::cli::api_over_http;
  ports.read_data = [](const std::string& data) { return ez::app::read_data(data, EZ_VERSION); };
  ports.examine_data = ez::datadir::examine_data;
  ports.recover_data = ez::datadir::recover_data;
  ports.backup = ez::backup::run_command;
  ports.formats = ez::datadir::data_formats();
  ports.serve = ez::app::serve;
  ports.served_types = ez::app::types_served_here;
  ports.work = ez::app::work;
  ports.rehearse = ez::app::rehearse;
  ports.planner = ez::api::planner_model;
  ports.web = [] { return std::make_unique<ez::http::Web>("ez/" EZ_VERSION, 4); };
  ports.version = EZ_VERSION;
  return ez::cli::run_command_line(argc, argv, ports);
}
