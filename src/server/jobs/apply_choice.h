// Which work an apply takes: the ready jobs, and the newest run of each.
#pragma once

#include "jobs/apply_progress.h"

namespace ez::jobs {

// Brings the branch of a run from the server's mirror into the person's clone.
using FetchWork = std::function<Status(const std::string& run)>;

// Adds those of the working tree that were begun on its branch, the oldest first.
[[nodiscard]] Status choose_ready_jobs(const ApiRead& get, ApplyProgress& progress);
// Sets the offer of that job and the stage kQueued, or the run to wait for and kAwaited.
[[nodiscard]] Status choose_work(const ApiRead& get, const FetchWork& fetch, const agents::Git& git,
                                 ApplyProgress& progress, std::size_t job);

// Those runs of its job that continue the same work, the oldest first. In a review's job, each fix is a work
// of its own.
struct JobRounds {
  std::string job;
  std::string shown;  // the job's `run`
  std::vector<std::string> runs;
};
[[nodiscard]] Result<JobRounds> rounds_of_job(const ApiRead& get, const std::string& run);

// Of the view of a run: it will go on without a person.
[[nodiscard]] bool is_run_at_work(const Value& run);
// The texts of its verdict's findings that are more than notes, as sentences.
[[nodiscard]] std::vector<std::string> warnings_of_run(const Value& run);

}  // namespace ez::jobs
