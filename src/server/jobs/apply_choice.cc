#include "jobs/apply_choice.h"

#include <algorithm>
#include <map>

#include "base/ids.h"
#include "base/job_record.h"
#include "base/name_list.h"
#include "base/split.h"
#include "base/value_members.h"
#include "config/repository_source.h"
#include "http/url.h"
#include "jobs/apply_checks.h"
#include "jobs/apply_draft.h"
#include "jobs/apply_report.h"
#include "orchestration/job_workflow.h"

namespace ez::jobs {
namespace {

constexpr int kMaxContinuedRuns = 50;
constexpr int kMaxListedOpenJobs = 2'000;

Result<Value> run_summary_of(const ApiRead& get, std::string_view run) {
  return get("/v1/runs/" + std::string(run) + "?tasks=false");
}

bool has_run_ended(const Value& run) { return !member_at(run, "finished_at").is_null(); }

bool needs_closing(const Value& run) { return member_at(run, "items").bool_or("can_be_closed", false); }

class WorkChoice {
 public:
  WorkChoice(const ApiRead& get, const FetchWork& fetch, const agents::Git& git, ApplyProgress& progress,
             std::size_t job)
      : get_(get),
        fetch_(fetch),
        git_(git),
        progress_(progress),
        job_(progress.jobs[job]),
        offer_(progress.landing.offers[job]) {}

  Status choose() {
    EZ_ASSIGN(const JobRounds rounds, rounds_of_job(get_, job_.asked));
    offer_.job = rounds.job;
    EZ_ASSIGN(const Value run, newest_work(rounds));
    const std::string id(run.string_or("id", ""));
    if (!progress_.started_by.empty() && run.string_or("started_by", "") != progress_.started_by)
      return Error(Code::PermissionDenied, "somebody else has started " + id,
                   "Run `ez apply " + rounds.job + "` in your checkout.");
    EZ_ASSIGN(const std::optional<Work> draft, draft_of(run));
    job_.stage = JobToApply::Stage::kQueued;
    if (draft) {
      offer_ = {id, "", *draft};
    } else if (is_run_at_work(run) && job_.awaited != id) {
      job_.stage = JobToApply::Stage::kAwaited;
      job_.awaited = id;
      progress_.landing.applying.allows_dropped_lines = false;  // they have not seen what it will drop
    } else if (needs_closing(run) && job_.awaited != id) {
      offer_.run = id;
      job_.stage = JobToApply::Stage::kAwaited;
      job_.awaited.clear();
    } else {
      if (job_.asked != id && job_.asked != rounds.job && job_.awaited != id)
        progress_.landing.applying.allows_dropped_lines = false;  // their consent was for another run
      EZ_TRY(heed_follow_up(run, rounds));
      EZ_TRY(read_offer(run));
    }
    offer_.job = rounds.job;
    offer_.origin = rounds.runs.front();
    offer_.is_draft = draft.has_value();
    for (const std::string& shown : {id, rounds.shown}) {
      if (!draft && std::ranges::count(job_.shown_at, shown) == 0) job_.shown_at.push_back(shown);
    }
    return {};
  }

 private:
  // Without any work, the newest run, whose offer then says why.
  Result<Value> newest_work(const JobRounds& rounds) {
    job_.notes.clear();
    EZ_ASSIGN(const Value newest, get_("/v1/runs/" + rounds.runs.back()));
    if (!has_run_ended(newest) || !job_.resolved.empty()) return newest;
    if (needs_closing(newest) && job_.awaited.empty() &&
        (newest.string_or("state", "") != "cancelled" || rounds.runs.back() == job_.asked))
      return newest;
    if (refuse_unfinished(newest).ok()) {
      if (rounds.runs.back() != job_.asked)
        job_.notes.push_back("This is the newest work of " + rounds.job + ", from " + rounds.runs.back() +
                             ".");
      return newest;
    }
    for (auto id = rounds.runs.rbegin() + 1; id != rounds.runs.rend(); ++id) {
      EZ_ASSIGN(const Value run, get_("/v1/runs/" + *id));
      if (!refuse_unfinished(run).ok()) continue;
      const std::string_view state = newest.string_or("state", "");
      const char* fate = state == "failed"      ? " failed"
                         : state == "cancelled" ? " was cancelled"
                                                : " has no work to apply";
      job_.notes.push_back("The follow-up " + rounds.runs.back() + fate + ", so this is the work before it.");
      return run;
    }
    return newest;
  }

  Result<std::optional<Work>> draft_of(const Value& run) const {
    const std::string id(run.string_or("id", ""));
    if (!progress_.landing.applying.takes_drafts() || has_run_ended(run) ||
        config::is_mirrored(std::string(run.string_or("repository", ""))))
      return std::optional<Work>();
    EZ_ASSIGN(const Value review, get_("/v1/runs/" + id + "/review"));
    if (!review.bool_or("draft", false)) return std::optional<Work>();
    EZ_ASSIGN(Work work, draft_work(git_, id, std::string(review.string_or("base", "")),
                                    std::string(review.string_or("head", ""))));
    if (const std::string_view base = review.string_or("conflict_base", ""); agents::is_object_id(base))
      work.conflict_base = base;
    return std::optional(std::move(work));
  }

  Status heed_follow_up(const Value& run, const JobRounds& rounds) {
    const std::string id(run.string_or("id", ""));
    const std::string shows = "`ez review " + (id == rounds.shown ? rounds.job : id) + "` shows its work";
    if (!job_.resolved.empty() && member_at(run, "verdict").string_or("outcome", "") == "needs_review")
      return Error(Code::RepositoryInvalid,
                   "the checks flagged how its agent resolved the conflict in " + name_list(job_.resolved),
                   shows + ", for you to approve or send back.");
    if (!job_.resolved.empty() && !refuse_unfinished(run).ok())
      return conflict_error(job_.resolved, "Its agent has not resolved that; " + shows + ".");
    if (!has_run_ended(run) && id != job_.asked)
      return Error(Code::WrongState, "the follow-up " + id + " of " + rounds.job + " needs you",
                   shows + "; after `ez cancel " + id + "`, the work before it can be applied.");
    if (job_.awaited != id) return {};
    // Nobody has asked for more than the conflict, so the person sees that first.
    for (const Value& finding : list_at(member_at(run, "verdict"), "findings")) {
      if (finding.string_or("kind", "") == "beyond_conflict")
        return Error(Code::RepositoryInvalid, finding.string_or("text", ""),
                     shows + "; `ez apply " + rounds.job + "` accepts it.");
    }
    if (!job_.resolved.empty()) job_.notes = warnings_of_run(run);
    return {};
  }

  // The person's commit on which the work began. A retry or a changed goal begins on the work of an earlier
  // run.
  Result<std::string> first_base(Value run) const {
    EZ_ASSIGN(const std::string head, git_.commit_of("HEAD"));
    std::string base;
    const auto is_within = [&](std::string_view commit) {
      if (!agents::is_object_id(base) || !agents::is_object_id(commit)) return false;
      const Result<bool> is_older = git_.is_ancestor(base, std::string(commit));
      return is_older.ok() && *is_older;
    };
    for (int i = 0; i < kMaxContinuedRuns; ++i) {
      if (base.empty() || is_within(run.string_or("head", ""))) {
        EZ_ASSIGN(const Value review, get_("/v1/runs/" + std::string(run.string_or("id", "")) + "/review"));
        base = std::string(review.string_or("base", base));
      }
      const std::string earlier(run.string_or("resumed_from", ""));
      if (earlier.empty() || is_within(head)) break;
      EZ_ASSIGN(run, run_summary_of(get_, earlier));
    }
    return base;
  }

  Status read_offer(const Value& run) {
    EZ_TRY(refuse_unfinished(run));
    const std::string id(run.string_or("id", ""));
    if (config::is_mirrored(std::string(run.string_or("repository", ""))) &&
        !is_applied(git_.top(), std::string(run.string_or("head", ""))))
      EZ_TRY(fetch_(id));
    EZ_ASSIGN(Value review, get_("/v1/runs/" + id + "/review"));
    if (review.string_or("kind", "") != "job") {
      EZ_ASSIGN(const std::string base, first_base(run));
      review.set("base", base);
    }
    Applying rules = progress_.landing.applying;
    // As with a message that its author has not read.
    if (const Value& job = member_at(review, "job");
        job.string_or("status", "") == "needs_you" && job.string_or("run", "") == id &&
        job.find("work") == nullptr && run.string_or("state", "") == "succeeded" && !rules.allows_unchecked)
      return Error(Code::WrongState, job.string_or("detail", ""), "--unchecked applies it as it is.");
    const Result<ChecksOfRun> checks = checks_of_run(get_, run);  // an error counts once they are needed
    rules.allows_unchecked = rules.allows_unchecked || rules.allows_unchecked_as_shown ||
                             (checks.ok() && !checks->commands.empty());
    EZ_ASSIGN(offer_, offer_of(rules, run, review));
    EZ_ASSIGN(const std::string tip, git_.commit_of("refs/heads/" + offer_.branch));
    job_.had_branch = !tip.empty();
    return {};
  }

  const ApiRead& get_;
  const FetchWork& fetch_;
  const agents::Git& git_;
  ApplyProgress& progress_;
  JobToApply& job_;
  Offer& offer_;
};

}  // namespace

bool is_run_at_work(const Value& run) {
  return !has_run_ended(run) && run.string_or("state", "") != "paused" &&
         run.int_or("waiting_for_person", 0) == 0 && !run.bool_or("waiting_for_review", false);
}

std::vector<std::string> warnings_of_run(const Value& run) {
  std::vector<std::string> texts;
  for (const Value& finding : list_at(member_at(run, "verdict"), "findings")) {
    if (finding.string_or("severity", "") != "note")
      texts.push_back(apply_sentence(finding.string_or("text", "")));
  }
  return texts;
}

Result<JobRounds> rounds_of_job(const ApiRead& get, const std::string& run) {
  if (!parse_run_id(run))
    return Error(Code::RunNotFound, "'" + run + "' is not the id of a run; they look like r12");
  EZ_ASSIGN(const Value found, get("/v1/jobs?run=" + run));
  const Value job = list_at(found, "items").empty() ? Value() : list_at(found, "items")[0];
  JobRounds rounds{std::string(job.string_or("id", run)), std::string(job.string_or("run", run)),
                   texts_at(job, "runs")};
  if (job.string_or("kind", "") == "review") {
    std::map<std::string, std::string> origins;  // of the runs of fixes
    for (const std::string& id : rounds.runs) {
      EZ_ASSIGN(const Value view, run_summary_of(get, id));
      const auto earlier = origins.find(std::string(view.string_or("resumed_from", "")));
      if (job_of_run(view).is_change()) origins[id] = earlier == origins.end() ? id : earlier->second;
    }
    const std::string origin = origins[origins.contains(run) ? run : rounds.shown];
    std::erase_if(rounds.runs,
                  [&](const std::string& id) { return origin.empty() || origins[id] != origin; });
    if (origins[rounds.shown] != origin) rounds.shown = run;
  }
  if (rounds.runs.empty()) rounds.runs = {run};
  return rounds;
}

Status choose_ready_jobs(const ApiRead& get, ApplyProgress& progress) {
  const Applying& applying = progress.landing.applying;
  EZ_ASSIGN(const Value open, get("/v1/jobs?status=open&limit=" + std::to_string(kMaxListedOpenJobs) +
                                  "&repository=" + http::percent_encode(applying.repository)));
  std::map<RunId, Value> ready;
  for (const Value& job : list_at(open, "items")) {
    // Those of another working tree are meant for its branch.
    if (job.string_or("status", "") == "ready" && job.string_or("repository", "") == applying.repository)
      ready[parse_run_id(job.string_or("id", "")).value_or(RunId())] = job;
  }
  std::vector<std::string> elsewhere;
  std::size_t more = 0;
  for (const auto& [id, job] : ready) {
    const std::string run(job.string_or("run", ""));
    if (!applying.only.empty() && std::ranges::count(applying.only, run) == 0) continue;
    EZ_ASSIGN(const Value view, run_summary_of(get, run));
    if (!job_of_run(view).is_change()) continue;
    const std::string home(member_at(view, "labels").string_or(orchestration::kBranchLabel, ""));
    if (!home.empty() && home != branch_of_apply(applying)) {
      elsewhere.push_back(to_text(id) + " (" + home + ")");
    } else if (progress.jobs.size() < kMaxAppliedAtOnce) {
      add_job_to_apply(progress, run);
    } else {
      ++more;
    }
  }
  if (!elsewhere.empty())
    progress.notes.push_back("Begun on another branch, and left out: " + name_list(elsewhere) +
                             ". `ez apply JOB` applies one here.");
  if (more > 0) progress.notes.push_back(std::to_string(more) + " more are ready.");
  return {};
}

Status choose_work(const ApiRead& get, const FetchWork& fetch, const agents::Git& git,
                   ApplyProgress& progress, std::size_t job) {
  return WorkChoice(get, fetch, git, progress, job).choose();
}

}  // namespace ez::jobs
