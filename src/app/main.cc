// The only place that wires concrete parts together.
#include "app/api_over_http.h"
#include "app/bench_gateway.h"
#include "app/data_formats.h"
#include "app/data_reader.h"
#include "app/flow_load.h"
#include "app/integrity/diagnosis.h"
#include "app/integrity/recovery.h"
#include "app/planner_model.h"
#include "app/rehearse.h"
#include "app/serve.h"
#include "app/worker.h"
#include "cli/command_line.h"
#include "http/web.h"

int main(int argc, char** argv) {
  ez::cli::Ports ports;
  ports.connect = ez::app::api_over_http;
  ports.read_data = [](const std::string& data) { return ez::app::read_data(data, EZ_VERSION); };
  ports.examine_data = ez::app::examine_data;
  ports.recover_data = ez::app::recover_data;
  ports.formats = ez::app::data_formats();
  ports.serve = ez::app::serve;
  ports.work = ez::app::work;
  ports.rehearse = ez::app::rehearse;
  ports.planner = ez::app::planner_model;
  ports.bench_gateway = ez::app::bench_gateway;
  ports.bench_flow = ez::app::bench_flow;
  ports.web = [] { return std::make_unique<ez::http::Web>("ez/" EZ_VERSION, 4); };
  ports.version = EZ_VERSION;
  return ez::cli::run_command_line(argc, argv, ports);
}
