// What the command line needs from the parts that it may not know: a client, a server, a worker. app/ wires
// them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "cli/api_port.h"
#include "config/options.h"
#include "http/web.h"
#include "orchestration/file/parse.h"
#include "planning/planner.h"
#include "storage/data_finding.h"

namespace ez::cli {

// One played test of `ez test`.
struct RehearsedTest {
  struct Mismatch {
    int line = 0;  // of the expectation in the test file
    int column = 0;
    std::string what;
  };
  std::string name;
  int line = 0;
  int column = 0;
  std::vector<Mismatch> mismatches;  // empty: passed
  std::string state;                 // of the run at its end; empty: it was not started
  std::int64_t simulated_ms = 0;
  std::int64_t cost_microusd = 0;
  std::int64_t took_us = 0;
  std::vector<std::string> timeline;
};

struct Rehearsal {
  std::vector<orchestration::Diagnostic> mistakes;  // of the test file; then no test was played
  std::vector<RehearsedTest> tests;
};

struct Ports {
  std::function<Result<std::unique_ptr<Api>>(const config::Endpoint&)> connect;
  // A data directory that no server runs on: what can be read, and nothing changes. DATA_DIR_LOCKED.
  std::function<Result<std::unique_ptr<Api>>(const std::string& data)> read_data;
  // For `ez doctor` and `ez recover`; an empty `security_file` is that of the directory.
  std::function<std::vector<storage::DataFinding>(const std::string& data, const std::string& security_file)>
      examine_data;
  std::function<Result<storage::Recovery>(const std::string& data, const std::string& security_file,
                                          bool apply)>
      recover_data;
  // What `ez backup` and `ez restore` do without a server; returns what --json prints.
  std::function<Result<Value>(const config::BackupCommand&)> backup;
  // The agent types that a worker with these options would serve in the environment of this process.
  std::function<Result<std::vector<std::string>>(const config::ServeOptions&)> served_types;
  // Both return when a signal asked them to stop, or with the error that ended them.
  std::function<Status(const config::ServeOptions&)> serve;
  std::function<Status(const config::AgentOptions&)> work;
  std::function<Result<std::unique_ptr<planning::PlannerModel>>(const config::PlannerOptions&)> planner;
  // Plays the tests of that file whose names contain `only`.
  std::function<Result<Rehearsal>(const orchestration::Workflow& workflow, const std::string& tests,
                                  const std::string& only)>
      rehearse;
  // The versions of what this ez writes into a data directory, by part.
  std::map<std::string, std::int64_t> formats;
  // Calls from here to anywhere.
  std::function<std::unique_ptr<http::Web>()> web;
  std::string version;
};

}  // namespace ez::cli
