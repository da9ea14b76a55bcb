// Live and recent runs as jobs (jobs/status.h), in the schema `Job`.
//
// Threads: these wait for the engine, the history and git.
#pragma once

#include <set>

#include "api/context.h"

namespace ez::api {

// Null where the run belongs to no job that the caller may read.
[[nodiscard]] Result<Value> job_with_run(Context& context, const Deferred& caller, RunId run);
// Of all its working trees. Open jobs first, then by their latest change.
[[nodiscard]] Result<Value::List> jobs_of_repository(Context& context, const Deferred& caller,
                                                     const std::string& top);
// Of the jobs that are at work, are ready or need a person, whoever may read them.
[[nodiscard]] Result<std::set<RunId>> runs_of_open_jobs(Context& context);

}  // namespace ez::api
