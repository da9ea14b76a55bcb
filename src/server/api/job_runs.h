// From a request for work to its run, on the server.
#pragma once

#include "api/context.h"
#include "jobs/job.h"

namespace ez::api {

struct JobOrder {
  jobs::Request wanted;
  std::string repository;
  std::string target;  // of a review, as jobs::find_review_target() takes it
  std::string fixes;   // the key of a finding, in place of `wanted.work`
  RunId of_run;        // the review that has that finding, if it is named
  // The client has found the tests, the agent and a review's commits, with its own files, PATH and keys.
  std::optional<jobs::Repository> found;
  Value::List files;         // as add_shipped_files() takes them
  std::string files_folder;  // where a saved workflow looks for them
  std::string watch;         // the name of the workflow, if it is for a trigger
  bool with_changes = false;
  bool dry_run = false;
  bool tells_terms = false;  // the answer has agent, verify and budget_microusd, as that of a dry run does
  // Equal for equal requests of one caller, which then share a run; empty: each request starts one.
  std::string key;
  bool again = false;  // an equal job that has ended is done again
};

// Registers the job's workflow and starts it. Answers {run, created, notes}; a dry run has `source` in place
// of `run`.
[[nodiscard]] Status start_job(Context& context, const Request& request, const DeferredPtr& answer,
                               JobOrder order);

}  // namespace ez::api
