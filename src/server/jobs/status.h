// What has become of what a person asked for. A job is derived from its runs and its repository, in this one
// place for all clients (ADR 275). Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/value.h"
#include "orchestration/job_facts.h"

namespace ez::jobs {

// What the repository says of a run's work.
enum class Place { kUnknown, kWaits, kApplied, kGone };

struct JobRun {
  std::string id;
  std::string state;
  std::string title;
  std::int64_t created_ms = 0;
  std::int64_t finished_ms = 0;
  std::int64_t cost_microusd = 0;
  std::int64_t subscription_microusd = 0;
  std::string pull_request{};  // its address; empty: none
  orchestration::JobFacts facts{};
  Value progress{};  // while it is live
  // From its repository:
  Place place = Place::kUnknown;
  bool is_recorded = false;  // ez has applied it, and can undo that
  bool is_discarded = false;
  bool is_tried = false;                 // a draft of it was written to the person's files
  std::vector<std::string> dismissed{};  // keys of a review's findings
};

inline constexpr std::string_view kDraftNote = "; you tried its draft";

struct JobViewing {
  std::string
      named{};  // only the job of this run. If that fixes a review's finding, the job stands as it does
  std::int64_t midnight_ms = 0;
};

// `runs`: the oldest first. Gives the schema `Job` of the API for each job, the latest change first.
[[nodiscard]] Value::List derive_jobs(const std::vector<JobRun>& runs, const JobViewing& viewing = {});

// `apply`: the schema `ApplyState` of its run, or null. It is left out where the job has moved on.
void add_apply_state(Value& job, const Value& apply);

// Scripts read the `status` of a review with open findings as its result: failed or done.
// That it needs a person moves to `shown_status`.
void give_review_its_result_status(Value& job);

// It is at work, or waits for a person.
[[nodiscard]] bool is_open_status(std::string_view status);
[[nodiscard]] bool is_open_job(const Value& job);

}  // namespace ez::jobs
