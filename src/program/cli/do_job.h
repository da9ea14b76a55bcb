// What the commands that start a job (jobs/job.h) share.
#pragma once

#include "cli/commands/run_file.h"
#include "cli/do_agent.h"
#include "jobs/job.h"

namespace ez::cli {

inline constexpr OptionSpec kNoReviewOption{"--no-review", "", "have no reviewer probe the work"};
inline constexpr OptionSpec kReviewerOption{"--reviewer", "TYPE",
                                            "the agent type, or TYPE/MODEL[/EFFORT], that reviews"};

// --verify, --budget, --pr and those two.
[[nodiscard]] Result<jobs::Request> read_job_options(const Arguments& given, std::int64_t usual_microusd);

// Before anything is spent: whether the reviewer that is named, if any, can work. As find_agent().
[[nodiscard]] Status find_named_reviewer(const jobs::Request& request, const std::string& data, Api* server,
                                         bool for_issues = false);

// "type" or "type/model".
[[nodiscard]] std::string job_agent_name(const FoundAgent& agent);

// Its workflow as a file, which is also written to --save.
[[nodiscard]] Result<std::string> job_source(const Arguments& given, const jobs::Job& job);

// Runs it in the repository at `top`, and follows it. `has_server`: one runs already.
[[nodiscard]] Result<int> run_job(Session& session, const Arguments& given, const MadeRun& made,
                                  const std::string& top, bool has_server);

}  // namespace ez::cli
