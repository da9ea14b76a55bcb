// Runs a reviewer's probes before and after a change, and decides by experiment what they show
// (docs/workflows/reviews.md). Each run has a clean checkout with the project's services, and no network or
// secret.
//
// Threads: one at a time.
#pragma once

#include "checks/reading/protected_paths.h"
#include "workplace/workplace.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxProbeBytes = 16 * 1024;

struct ProbeRun {
  int status = -1;  // 124: a limit has stopped it; -1: it was not started
  std::string output;
  std::chrono::milliseconds duration{0};
};

// Their numbers are stored (search_progress.h).
enum class ProbeOutcome { kPasses, kRegression, kUnmet, kBroken, kUnstable, kRunsNoCode, kUntried };
[[nodiscard]] std::string_view explanation_of(ProbeOutcome outcome);

struct ProbeTrial {
  std::int64_t number = 0;  // from 1; 0: it was refused
  std::string script;
  ProbeOutcome outcome = ProbeOutcome::kUntried;
  ProbeRun before;
  ProbeRun after;

  // Both runs, for an agent.
  [[nodiscard]] std::string outputs(std::size_t max_bytes_each) const;
};

// For commands that see the author's tree and environment, and none of the task's inputs or secrets.
[[nodiscard]] protocol::WorkItem item_without_secrets(const Job& job);

class ProbeTrials {
 public:
  // The place and the paths outlive it. `check_time`: what the task's check takes.
  ProbeTrials(const Workplace& place, const ProtectedPaths& paths, std::string base, std::string work,
              std::chrono::milliseconds check_time);

  // A script that was tried before is not run again.
  [[nodiscard]] ProbeTrial attempt(const std::string& script, const Cancellation& cancel);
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
  // Errors: the job's time or cancellation, and those of the place other than a failed setup.
  [[nodiscard]] Result<ProbeRun> run(const Job& job, const std::string& script,
                                     const std::string& commit) const;
  [[nodiscard]] Result<ProbeOutcome> decide(const Job& job, ProbeTrial& trial) const;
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
