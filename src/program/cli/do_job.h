// What the commands that start a job (jobs/job.h) share.
#pragma once

#include "cli/commands/run_file.h"
#include "cli/do_agent.h"
#include "jobs/job_body.h"

namespace ez::cli {

inline constexpr OptionSpec kNoReviewOption{"--no-review", "", "have no reviewer probe the work"};
inline constexpr OptionSpec kReviewerOption{"--reviewer", "TYPE",
                                            "the agent type, or TYPE/MODEL[/EFFORT], that reviews"};

// Whether this command may put a question of its own.
[[nodiscard]] bool may_ask_person(const Arguments& given);

// --verify, --budget, --pr, --network and those two. Without --budget it is 0, and the server decides.
[[nodiscard]] Result<jobs::Request> read_job_options(const Arguments& given);

// Before anything is spent: whether the reviewer that is named, if any, can work. As find_agent().
[[nodiscard]] Status find_named_reviewer(const jobs::Request& request, const std::string& data, Api* server,
                                         bool for_issues = false);

// "type" or "type/model".
[[nodiscard]] std::string job_agent_name(const FoundAgent& agent);

// Starts it, also beside an equal one.
[[nodiscard]] Result<Value> send_job(Api& api, Value body);
// Starts nothing. The answer's `source` is also written to --save.
[[nodiscard]] Result<Value> draft_job(Api& api, const Arguments& given, Value body);
// Prints the start and what is not committed, and returns the run.
[[nodiscard]] std::string announce_job(Session& session, const Arguments& given, const Value& body,
                                       const Value& answer);

// `is_local`: its tasks run with this command's environment.
[[nodiscard]] WorkerNeeds needs_of_job(const jobs::Request& request, bool is_local);

}  // namespace ez::cli
