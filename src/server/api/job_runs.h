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
  bool with_changes = false;
  bool dry_run = false;
  bool tells_terms = false;  // the answer also has agent, verify and budget_microusd
  // Equal for equal requests of one caller, which then share a run; empty: each request starts one.
  std::string key;
  bool again = false;  // an equal job that has ended is done again
};

// Registers the job's workflow and starts it. Answers {run, created, notes}.
[[nodiscard]] Status start_job(Context& context, const Request& request, const DeferredPtr& answer,
                               JobOrder order);

}  // namespace ez::api
