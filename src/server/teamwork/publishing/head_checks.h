// HeadChecks: runs a run's checks on commits that lack their statuses, such as a person's push or the commit
// of a merge queue, and reports the verdicts. Those of a job are judged (judged_heads.h); for a written
// workflow or a goal, the exit codes decide.
//
// Each commit gets a run of its own, which asks no model and takes no try. The statuses at the forge are
// all that is remembered. One thread at a time; blocks.
#pragma once

#include "teamwork/publishing/publication.h"

namespace ez::teamwork {

class HeadChecks {
 public:
  explicit HeadChecks(const Ports& ports) : ports_(ports) {}

  // After Publication::read_checks(). Starts what is missing, and cancels what nobody waits for any more.
  [[nodiscard]] Status start(const Publication& publication);
  // Sets the statuses of runs that have ended, and calls the forge for nothing else. True: one is red.
  [[nodiscard]] Result<bool> report();
  void cancel();

  [[nodiscard]] bool is_running() const;
  // What keeps a status from being set; empty: nothing.
  [[nodiscard]] std::string problem() const;

 private:
  struct Checking {
    RunId run;                                                // invalid: it cannot be checked
    std::string repository;                                   // that gets the statuses
    std::map<std::string, std::vector<std::uint32_t>> tasks;  // by status that is still to be set
    std::int64_t request = 0;                                 // in that repository
    std::string problem;
    bool is_trusted = false;  // as for stops_merge()
    int hindered = 0;         // runs that got no verdict
    bool repeats = false;     // at the next look
  };

  [[nodiscard]] Status start_on(const Publication& publication, const Proposal& proposal,
                                const std::string& commit);
  void keep_only(const std::set<std::string>& commits);

  const Ports& ports_;
  std::map<std::string, Checking> commits_;
};

// Whether the status is from such a run, which found no fault but something that a person has to decide.
[[nodiscard]] bool awaits_decision(const Ports& ports, const core::Run& run,
                                   const forge::CommitStatus& status);
// What the failed checks printed, if the status is from such a run for `run`; else empty.
[[nodiscard]] std::string head_check_output(const Ports& ports, const core::Run& run,
                                            const forge::CommitStatus& status);

}  // namespace ez::teamwork
