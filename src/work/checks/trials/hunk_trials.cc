#include "checks/trials/hunk_trials.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <thread>

#include "checks/hunks/idle_slots.h"
#include "checks/plan/colleagues.h"
#include "checks/run/build_cache.h"
#include "checks/run/excuses.h"
#include "checks/run/result_lookup.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

// Keeps verdicts from a used workspace apart from those that merges rely on.
constexpr int kUsedPlaceRepetition = -1;
constexpr std::chrono::seconds kWorthNarrowing{2};     // a shorter check is mostly its runner's start
constexpr std::chrono::minutes kWholeHunkRunsTime{2};  // of all whole runs together, unless `exact`

HunkSearch hunk_search_for(const HunkTrialsRequest& request) {
  const CheckRun& work = request.judged.work;
  const bool may_narrow = !request.exact && !request.judged.red_tests.empty();
  // A group of suspects would cost a whole run before any narrow one.
  if (may_narrow && work.is_slow())
    return {std::vector<bool>(request.suspect.size()), request.hunks.linked(), true};
  return {request.suspect, request.hunks.linked(),
          may_narrow && request.suspect.size() > 1 && work.process.duration >= kWorthNarrowing};
}

class HunkTrials {
 public:
  HunkTrials(const Job& job, const HunkTrialsRequest& request)
      : job_(job),
        request_(request),
        work_(request.judged.work),
        search_(hunk_search_for(request)),
        full_run_(work_.process.duration) {
    if (request.passes_without_all) search_.record_pass_without_all();
  }

  HunkVerdicts run() {
    // Checks with a network or secrets may get in each other's way.
    IdleSlots* const slots = outside_stamp(job_, job_.item.verify) ? job_.host.slots : nullptr;
    const std::int64_t lanes =
        std::min<std::int64_t>({kMaxHunkLanes, std::ssize(request_.suspect), slots ? slots->count() + 1 : 1});
    std::vector<std::jthread> others;
    for (std::int64_t i = 1; i < lanes; ++i) {
      others.emplace_back([this, slots] {
        const IdleSlots::Use use(*slots);
        run_lane(slots);
      });
    }
    run_lane(nullptr);
    others.clear();
    run_lane(nullptr);  // what a lane has left that gave up its slot
    return {search_.verdicts(), runs_};
  }

 private:
  using Texts = std::map<std::string, std::string>;

  [[nodiscard]] std::chrono::milliseconds left() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(request_.deadline -
                                                                 std::chrono::steady_clock::now());
  }

  std::optional<HunkTrial> next(const IdleSlots* borrowed) {
    const std::lock_guard lock(mutex_);
    if (job_.cancel.cancelled() || left() <= full_run_ * 4 / 5 || (borrowed && borrowed->count() < 0))
      return std::nullopt;
    const bool may_run_whole = request_.exact || whole_runs_time_ + full_run_ <= kWholeHunkRunsTime;
    const bool is_last = may_run_whole && left() < full_run_ * 5 / 4 + narrow_run_;
    std::optional<HunkTrial> trial = search_.next(is_last || narrow_run_ > full_run_ / 2);
    if (!trial || trial->narrow) return trial;
    if (!may_run_whole) return std::nullopt;  // its hunks stay untried
    whole_runs_time_ += full_run_;
    return trial;
  }

  void run_lane(const IdleSlots* borrowed) {
    std::optional<HunkTrial> trial = next(borrowed);
    if (trial && borrowed == nullptr) job_.log.note("checking which parts of the change the tests notice");
    const auto run_all = [&](Workplace* place) -> Status {
      for (; trial; trial = next(borrowed)) EZ_TRY(run_trial(*trial, place));
      return {};
    };
    Status status;
    // Only results by test tell a failing test from a script that trips over what its last run left.
    if (trial && !request_.exact && work_.tests) {
      protocol::WorkItem item = without_job_variables(side_item(job_.item));
      item.run_command = job_.item.run_command;
      item.verify = job_.item.verify;
      VisitRequest tree{workspace_of(item, request_.changes.work())};
      tree.quiet = tree.is_check = true;
      const auto look = [&](Workplace& place) -> Status {
        const EnvironmentPlan* plan = place.plan();
        if (plan != nullptr && (!plan->start.empty() || !plan->wish.services.empty())) return {};
        bring_build_cache(place, job_.item.verify);
        const Status ran = run_all(&place);
        EZ_TRY(switch_to(place.workspace(), request_.changes.work()));
        return ran;
      };
      status = visit_tree(job_.of(item), std::move(tree), look).status;
    }
    if (status.ok()) status = run_all(nullptr);
    if (!status.ok()) job_.log.note("hunks were left untried: " + status.error().to_string());
  }

  // Ignored files stay, so that builds are incremental.
  static Status switch_to(const Workspace& workspace, const std::string& commit) {
    EZ_TRY(workspace.git()->text(workspace.git_call({"read-tree", "--reset", "-u", commit})));
    EZ_TRY(workspace.git()->text(workspace.git_call({"clean", "-ffdq"})));
    return {};
  }

  void outdate_bytecode(const Workspace& workspace, const Texts& texts) {
    const timespec earlier{--file_time_, 0};
    for (const auto& text : texts) {
      const auto file = open_beneath(workspace.tree(), text.first);
      const languages::Syntax* syntax = languages::syntax_of(text.first);
      if (file.ok() && syntax != nullptr && syntax->caches_by_second)
        ::futimens(file->get(), std::array{earlier, earlier}.data());
    }
  }

  CheckRun run_in(Workplace& place, const std::string& commit, const CheckOptions& options) const {
    CheckCommand command{job_.item.verify, options.timeout, false, options.reuse, kUsedPlaceRepetition};
    command.only = options.only;
    command.excused = options.excused;
    const Workspace& workspace = place.workspace();
    ResultLookup lookup(place.job(), {*workspace.git(), commit, workspace.ground(), place.plan(), false},
                        command);
    if (const StoredResult* known = lookup.known()) return known->run;
    CheckRun ran = lookup.run(place, [&](Workplace& here) { return run_check(here, command); });
    lookup.keep(ran);
    return ran;
  }

  Status run_trial(HunkTrial trial, Workplace* place) {
    const Texts texts = request_.hunks.undone(trial.hunks);
    EZ_ASSIGN(const std::string commit, request_.changes.with_texts(texts));
    if (place != nullptr) {
      EZ_TRY(switch_to(place->workspace(), commit));
      outdate_bytecode(place->workspace(), texts);
    }
    CheckOptions options = limited_by(work_.process.duration);
    const bool cut_short = left() < options.timeout;
    options.timeout = std::min(options.timeout, left());
    if (options.timeout.count() <= 0) return {};
    options.excused = work_.excused;
    if (trial.narrow) options.only = request_.judged.red_tests;
    EZ_ASSIGN(const CheckRun ran, place == nullptr ? run_clean_check(job_, commit, options)
                                                   : Result<CheckRun>(run_in(*place, commit, options)));
    EZ_TRY(ran.ran);
    const std::lock_guard lock(mutex_);
    runs_ += ran.cached ? 0 : 1;
    if (ran.process.stopped) {
      // A check that no longer ends has noticed.
      if (!cut_short && ran.process.stopped->code() == Code::CommandTimeout)
        search_.record(trial, HunkVerdict::kTested);
      return {};
    }
    HunkVerdict verdict = hunk_verdict(job_, ran, work_);
    if (trial.narrow) narrow_run_ = ran.process.duration;
    if (trial.narrow && ran.tests && work_.tests &&
        ran.tests->count(TestOutcome::kPassed) >= work_.tests->count(TestOutcome::kPassed))
      trial.narrow = false;  // this runner cannot be told which tests to run
    if (trial.narrow) {
      // For example a threshold of coverage: the full run decides.
      if (verdict == HunkVerdict::kUnknown && !ran.did_not_build()) verdict = HunkVerdict::kUntested;
    } else if (verdict != HunkVerdict::kUnknown) {
      full_run_ = std::min(full_run_, ran.process.duration);
    }
    search_.record(trial, verdict);
    return {};
  }

  const Job& job_;
  const HunkTrialsRequest& request_;
  const CheckRun& work_;
  std::atomic<std::time_t> file_time_ = std::time(nullptr) - 1;
  std::mutex mutex_;  // of the rest
  HunkSearch search_;
  std::chrono::milliseconds full_run_;
  std::chrono::milliseconds narrow_run_{0};
  std::chrono::milliseconds whole_runs_time_{0};
  std::int64_t runs_ = 0;
};

}  // namespace

HunkVerdicts try_hunks(const Job& job, const HunkTrialsRequest& request) {
  return HunkTrials(job, request).run();
}

HunkVerdict hunk_verdict(const Job& job, const CheckRun& run, const CheckRun& work) {
  if (!fails_beyond(run, work)) return HunkVerdict::kUntested;
  if (run.did_not_build() || run.tree_breaks_setup) return HunkVerdict::kUnknown;
  if (run.tests && !run.first_failure.empty()) {
    const auto is_luck = [&](const TestResult& test) {
      return lists_test(work.excused, test) || is_known_flaky(job, test);
    };
    return std::ranges::all_of(run.tests->with(TestOutcome::kFailed), is_luck) ? HunkVerdict::kUntried
                                                                               : HunkVerdict::kTested;
  }
  // Where tests are reported and none has failed, it may be a linter or a type checker that objects.
  return work.tests ? HunkVerdict::kUnknown : HunkVerdict::kTested;
}

}  // namespace ez::agents::checks
