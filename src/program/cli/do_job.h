// What the commands that start a job (jobs/job.h) share.
#pragma once

#include "cli/commands/run_file.h"
#include "cli/do_agent.h"
#include "jobs/job.h"

namespace ez::cli {

// --verify, --budget and --pr.
[[nodiscard]] Result<jobs::Request> read_job_options(const Arguments& given, std::int64_t usual_microusd);

// "type" or "type/model".
[[nodiscard]] std::string job_agent_name(const FoundAgent& agent);

// Its workflow as a file, which is also written to --save.
[[nodiscard]] Result<std::string> job_source(const Arguments& given, const jobs::Job& job);

// Runs it in the repository at `top`, and follows it. `has_server`: one runs already.
[[nodiscard]] Result<int> run_job(Session& session, const Arguments& given, const MadeRun& made,
                                  const std::string& top, bool has_server);

}  // namespace ez::cli
