// What `ez run` does, for other commands that run a file that they made. Arguments are those of `ez run`.
#pragma once

#include <functional>

#include "cli/session.h"
#include "cli/workflow_file.h"

namespace ez::cli {

[[nodiscard]] Result<int> run_file(Session& session, const Arguments& arguments);

// The run of a job. It is followed until it is over, or waits for nothing but a person.
struct MadeRun {
  WorkerNeeds needs;  // beside the agent types that work here, and --show
  // Gives the run to follow.
  std::function<Result<std::string>(Api& api)> start;
  // In place of the usual summary, while the server is still there. Gives the exit status.
  std::function<Result<int>(Api& api, const std::string& run)> sum_up;
  // Without a terminal, when a task waits for an answer or an approval. False: none was given. Empty:
  // questions get their defaults.
  std::function<Result<bool>(Api& api, const std::string& run)> attend;
  // Whether a person is asked for more when that run has spent its budget. Empty: never.
  std::function<bool(const std::string& run)> asks_for_budget;
  bool ends_with_caller = false;  // it is cancelled when it waits, or following is interrupted
};
[[nodiscard]] std::vector<std::string> agents_of_workflow(const orchestration::Workflow& workflow);
// Reads the options of the server, --show, --detach, --plain and --json.
[[nodiscard]] Result<int> run_made(Session& session, const Arguments& arguments, const MadeRun& made);

}  // namespace ez::cli
