// An apply from its order to its end, as a value that is sent and stored between its steps (ADR 307).
#pragma once

#include <functional>

#include "jobs/apply_plan.h"
#include "jobs/stored_workflow.h"

namespace ez::jobs {

inline constexpr std::size_t kMaxAppliedAtOnce = 100;

struct JobToApply {
  enum class Stage { kUnread, kAwaited, kQueued, kDone };
  std::string asked;  // any run of the job
  Stage stage = Stage::kUnread;
  std::vector<std::string> shown_at = {};  // the runs that show the state of its apply
  std::string awaited = "";                // its run for which the apply has waited; empty: none has begun
  std::vector<std::string> resolved = {};  // the files whose conflicts went to its agent
  bool had_branch = false;
  std::vector<std::string> notes = {};
  std::string check = "";  // the last run that checked it with the branch
  std::int64_t tests = 0;  // that passed there
  std::int64_t old_failures = 0;

  static void fields(auto& io, auto& it) {
    io("asked", it.asked);
    io("stage", it.stage);
    io("shown_at", it.shown_at);
    io("awaited", it.awaited);
    io("resolved", it.resolved);
    io("had_branch", it.had_branch);
    io("notes", it.notes);
    io("check", it.check);
    io("tests", it.tests);
    io("old_failures", it.old_failures);
  }
};

struct ApplyProgress {
  enum class Next {
    kPrepare,
    kTakeTurn,
    kStartCheck,
    kStartResolver,
    kAwaitCheck,
    kAwaitAgent,
    kLand,
    kDone
  };

  // The order:
  Landing landing;
  std::vector<JobToApply> jobs = {};  // in the order of the landing's offers
  bool takes_all = false;             // the ready jobs of the working tree
  std::string started_by = "";        // runs of other principals are refused; empty: none is
  std::vector<std::string> network = {};

  Next next = Next::kPrepare;
  bool has_turn = false;  // no other apply plans for this checkout
  // Of the run to start or await:
  std::string run = "";
  std::size_t job = 0;  // whose agent works
  Value start = {};     // the body of the request
  std::string workflow = "", verify = "", agent = "";
  std::vector<std::string> notes = {};  // about jobs that are left out

  static void fields(auto& io, auto& it) {
    io("landing", it.landing);
    io("jobs", it.jobs);
    io("takes_all", it.takes_all);
    io("started_by", it.started_by);
    io("network", it.network);
    io("next", it.next);
    io("has_turn", it.has_turn);
    io("run", it.run);
    io("job", it.job);
    io("start", it.start);
    io("workflow", it.workflow);
    io("verify", it.verify);
    io("agent", it.agent);
    io("notes", it.notes);
  }
};

// Without `runs`, it takes all.
[[nodiscard]] ApplyProgress order_apply(const Applying& applying, const std::vector<std::string>& runs);
void add_job_to_apply(ApplyProgress& progress, const std::string& run);
void refuse_job(ApplyProgress& progress, std::size_t job, const Error& error);
// Opens an apply that has ended again, for the very work whose dropped lines the person has seen.
void accept_dropped_lines(ApplyProgress& progress, std::size_t job);
// Marks those as done whose answer is final.
void note_settled_jobs(ApplyProgress& progress);
// Refuses all that have not landed.
void abandon_apply(ApplyProgress& progress, const Error& error);
[[nodiscard]] bool is_in_a_group(const Landing& landing, std::size_t offer);

[[nodiscard]] Value progress_value(const ApplyProgress& progress);
// REQUEST_INVALID, also for that of a version with another format.
[[nodiscard]] Result<ApplyProgress> read_progress(const Value& value);

// A GET of the server's API, with the rights of whoever applies.

}  // namespace ez::jobs
