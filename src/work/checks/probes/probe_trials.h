// Runs a reviewer's probes before and after a change, and decides by experiment what they show
// (docs/workflows/reviews.md). Each run has a clean checkout with the project's services, and no network or
// secret.
//
// Threads: one at a time.
#pragma once

#include <span>

#include "checks/probes/example_script.h"
#include "checks/probes/trial.h"
#include "checks/reading/protected_paths.h"
#include "workplace/workplace.h"

namespace ez::agents::checks {

// For commands that see the author's tree and environment, and none of the task's inputs or secrets.
[[nodiscard]] protocol::WorkItem item_without_secrets(const Job& job);

class ProbeTrials {
 public:
  // The place and the paths outlive it. `check_time`: what the task's check takes.
  ProbeTrials(const Workplace& place, const ProtectedPaths& paths, std::string base, std::string work,
              std::chrono::milliseconds check_time);

  // A script that was tried before is not run again.
  [[nodiscard]] ProbeTrial attempt(const std::string& script, const Cancellation& cancel);
  // Examples get no controls, and run on the base only if they fail.
  [[nodiscard]] std::vector<ProbeTrial> attempt(const ExampleScript& script, const Cancellation& cancel);
  // Runs those that were not tried yet, and gives them numbers.
  void add_examples(const std::vector<ProbeTrial>& examples, const Cancellation& cancel);
  void run_examples(std::span<ProbeTrial> examples, const Cancellation& cancel);
  // Runs a failed example alone, and with the controls if it could stop a person.
  void confirm(ProbeTrial& trial, bool is_asked, const Cancellation& cancel);
  // On a later state of the work. It passes only if it does so twice.
  [[nodiscard]] ProbeRun repeat(const std::string& script, const std::string& commit) const;

  // Those of a search on the same trees that was stopped.
  void restore(std::vector<ProbeTrial> earlier) { tried_ = std::move(earlier); }
  [[nodiscard]] const std::vector<ProbeTrial>& tried() const { return tried_; }
  [[nodiscard]] const std::string& work() const { return work_; }
  [[nodiscard]] std::chrono::milliseconds run_limit() const { return run_limit_; }
  // Whether a probe was refused or stopped by the limit on the number or the time of all.
  [[nodiscard]] bool is_exhausted() const { return is_exhausted_; }

 private:
  static constexpr std::size_t kMaxOutput = 16 * 1024;

  [[nodiscard]] ProbeTrial* find(const std::string& script);
  // Takes its time from that of all probes, and logs its failure.
  void within_time(const Cancellation& cancel, const std::function<Status(const Job&)>& work);
  [[nodiscard]] Status run_together(const Job& job, std::vector<ProbeTrial*> left, const std::string& commit,
                                    ProbeRun ProbeTrial::*result) const;
  // Errors: the job's time or cancellation, and those of the place other than a failed setup.
  [[nodiscard]] Result<ProbeRun> run(const Job& job, const std::string& script, const std::string& commit,
                                     std::size_t max_output = kMaxOutput) const;
  [[nodiscard]] Result<ProbeOutcome> decide(const Job& job, ProbeTrial& trial, bool is_asked) const;
  [[nodiscard]] Result<bool> notices_broken_code(const Job& job, const ProbeTrial& trial) const;
  [[nodiscard]] Result<bool> is_stable(const Job& job, const ProbeTrial& trial) const;

  const Job& job_;
  const Git git_;
  const ProtectedPaths& paths_;
  const std::string base_;
  const std::string work_;
  protocol::WorkItem item_;
  std::chrono::milliseconds run_limit_;
  std::chrono::milliseconds time_left_;  // for all attempts together
  std::vector<ProbeTrial> tried_;
  bool is_exhausted_ = false;
};

}  // namespace ez::agents::checks
