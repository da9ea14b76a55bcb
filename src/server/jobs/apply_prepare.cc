#include "jobs/apply_prepare.h"

#include <set>

#include "base/value_members.h"
#include "git/workspace/git_changes.h"
#include "jobs/apply_checks.h"
#include "jobs/apply_report.h"
#include "prompts/prompts.h"

namespace ez::jobs {
namespace {

class ApplyPreparation {
 public:
  using Next = ApplyProgress::Next;
  using Stage = JobToApply::Stage;

  ApplyPreparation(const ApiRead& get, const FetchWork& fetch, const agents::Git& git,
                   ApplyProgress& progress)
      : get_(get), fetch_(fetch), git_(git), progress_(progress), landing_(progress.landing) {}

  Result<Next> decide() {
    if (progress_.takes_all && progress_.jobs.empty()) EZ_TRY(choose_ready_jobs(get_, progress_));
    if (progress_.next == Next::kAwaitAgent) progress_.jobs[progress_.job].stage = Stage::kUnread;
    if (progress_.next == Next::kAwaitCheck) EZ_TRY(read_check());
    EZ_TRY(read_offers());
    if (!landing_.groups.empty() && !progress_.has_turn) return Next::kTakeTurn;
    EZ_TRY(drop_outdated());
    while (!landing_.groups.empty()) {
      if (!landing_.plan) {
        EZ_TRY(recall_joint_checks());
        plan_next_group(git_, landing_);
      }
      if (!landing_.plan) break;
      if (landing_.plan->is_checked) return Next::kLand;
      const Status described = describe_merge_check(get_, git_, progress_);
      if (described.ok()) return Next::kStartCheck;
      fail_group(landing_, described.error());
    }
    return turn_to_agents();
  }

 private:
  Status read_offers() {
    Status fetched;
    const FetchWork cannot_fetch = [&](const std::string& run) {
      return fetched = Error(Code::RepositoryInvalid, "the work of " + run + " has to be fetched first");
    };
    std::vector<std::size_t> offered;
    for (std::size_t i = 0; i < progress_.jobs.size(); ++i) {
      if (progress_.jobs[i].stage != Stage::kUnread) continue;
      const Status chosen = choose_work(get_, fetch_ ? fetch_ : cannot_fetch, git_, progress_, i);
      EZ_TRY(fetched);
      if (!chosen.ok()) refuse_job(progress_, i, chosen.error());
      if (progress_.jobs[i].stage == Stage::kQueued) offered.push_back(i);
    }
    read_now_.insert(offered.begin(), offered.end());
    return queue_offers(git_, landing_, offered);
  }

  // An older client drops that field from the progress between two steps.
  Status recall_joint_checks() {
    for (std::size_t i = 0; i < landing_.offers.size(); ++i) {
      Offer& offer = landing_.offers[i];
      if (offer.has_joint_check || read_now_.contains(i) || !is_in_a_group(landing_, i)) continue;
      EZ_ASSIGN(const Value run, get_("/v1/runs/" + offer.run));
      offer.has_joint_check = has_joint_check(run);
      read_now_.insert(i);
    }
    return {};
  }

  Status read_check() {
    EZ_ASSIGN(const Value run, get_("/v1/runs/" + progress_.run));
    const Result<verdict::TestCounts> tests = outcome_of_merge_check(run);
    if (tests.ok()) {
      landing_.plan->is_checked = true;
      // The checks of several jobs may run the same tests.
      const std::int64_t counted = progress_.verify.find(" &&\n") == std::string::npos ? tests->passed : 0;
      for (const PlanStep& step : landing_.plan->steps) {
        progress_.jobs[step.offer].tests = counted;
        progress_.jobs[step.offer].old_failures = tests->failed;
      }
    } else if (tests.error().code() == Code::CallCancelled) {
      return tests.error();
    } else {
      fail_group(landing_, tests.error());
    }
    return {};
  }

  Status drop_outdated() {
    for (std::size_t i = 0; i < progress_.jobs.size(); ++i) {
      if (!progress_.jobs[i].had_branch || !is_in_a_group(landing_, i)) continue;
      const Offer& offer = landing_.offers[i];
      EZ_ASSIGN(const std::string tip, git_.commit_of("refs/heads/" + offer.branch));
      bool has_gone_on = false;
      if (progress_.next == Next::kAwaitCheck) {
        EZ_ASSIGN(const JobRounds rounds, rounds_of_job(get_, offer.run));
        has_gone_on = std::ranges::count(progress_.jobs[i].shown_at, rounds.shown) == 0;
      }
      if (!tip.empty() && !has_gone_on) continue;
      refuse_job(progress_, i,
                 Error(Code::WrongState,
                       offer.name() + (has_gone_on ? " got a reply meanwhile" : " was discarded meanwhile")));
      for (auto& group : landing_.groups) std::erase(group, i);
      landing_.plan.reset();
    }
    std::erase(landing_.groups, std::vector<std::size_t>());
    return {};
  }

  // One conflict at a time, so that each agent sees what has landed before.
  Next turn_to_agents() {
    note_settled_jobs(progress_);
    for (std::size_t i = 0; i < progress_.jobs.size(); ++i) {
      const JobToApply& job = progress_.jobs[i];
      progress_.job = i;
      progress_.run = job.awaited;
      if (job.stage == Stage::kAwaited && !job.awaited.empty()) return Next::kAwaitAgent;
      if (job.stage != Stage::kQueued && job.stage != Stage::kAwaited) continue;
      const Status described = job.stage == Stage::kAwaited ? describe_closing(i) : describe_resolver(i);
      if (described.ok()) return Next::kStartResolver;
      refuse_job(progress_, i, described.error());
    }
    return Next::kDone;
  }

  // What a server needs that is started for a follow-up of `run`.
  Status describe_worker(const Value& run) {
    for (const Value& task : list_at(run, "tasks")) {
      if (const std::string_view type = task.string_or("agent_type", "exec"); type != "exec" && !type.empty())
        progress_.agent = type;
    }
    EZ_ASSIGN(const ChecksOfRun checks, checks_of_run(get_, run));
    progress_.verify = checks.commands.empty() ? "" : checks.commands.back();
    return {};
  }

  Status describe_closing(std::size_t index) {
    EZ_ASSIGN(const Value run, get_("/v1/runs/" + landing_.offers[index].run));
    progress_.start = Value::Map{{"without_agents", true}};
    return describe_worker(run);
  }

  Status describe_resolver(std::size_t index) {
    const Offer& offer = landing_.offers[index];
    JobToApply& job = progress_.jobs[index];
    const std::vector<std::string>& files = landing_.answers[index].conflicts;
    if (!offer.is_job)
      return conflict_error(files, "`git merge " + offer.branch + "` lets you resolve that.");
    if (offer.is_draft)
      return conflict_error(
          files, "`ez apply " + offer.name() + "` waits for its checks, and has its agent resolve that.");
    if (!job.resolved.empty()) return conflict_error(files, "`ez apply " + offer.name() + "` tries again.");
    EZ_ASSIGN(const bool began_uncommitted, agents::is_snapshot(git_, offer.work.base));
    if (began_uncommitted && landing_.applying.squash)
      return conflict_error(
          files,
          "It builds on changes that you had not committed. Commit them first, or leave --squash out.");
    EZ_ASSIGN(const Value run, get_("/v1/runs/" + offer.run));
    progress_.start = Value::Map{{"text", prompts::text("follow-up/only-resolve")}, {"checkout", git_.top()}};
    if (const std::int64_t budget = run.int_or("budget_microusd", 0); budget > 0) {
      const std::int64_t left = budget - run.int_or("cost_microusd", 0);
      if (left <= 0)
        return conflict_error(files, "Its budget is used up. `ez do --run " + offer.run +
                                         " --budget USD --apply 'Resolve the conflicts'` goes on.");
      progress_.start.set("cost_budget", static_cast<double>(left) / 1e6);
    }
    EZ_TRY(describe_worker(run));
    job.resolved = files;
    landing_.applying.allows_dropped_lines = false;  // they have not seen what it will drop
    return {};
  }

  const ApiRead& get_;
  const FetchWork& fetch_;
  const agents::Git& git_;
  ApplyProgress& progress_;
  Landing& landing_;
  std::set<std::size_t> read_now_;  // the offers whose runs this step has read
};

}  // namespace

Status prepare_apply(const ApiRead& get, const FetchWork& fetch, ApplyProgress& progress) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(progress.landing.applying.repository));
  EZ_ASSIGN(progress.next, ApplyPreparation(get, fetch, git, progress).decide());
  return {};
}

}  // namespace ez::jobs
