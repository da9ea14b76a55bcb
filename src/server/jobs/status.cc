#include "jobs/status.h"

#include <algorithm>
#include <map>

#include "base/clock.h"
#include "base/split.h"
#include "base/value_members.h"
#include "config/repository_source.h"
#include "verdict/brief.h"

namespace ez::jobs {
namespace {

struct Standing {
  std::string_view status;
  std::string detail;
  const JobRun* run = nullptr;   // on which the person acts
  std::string note = "";         // for its row
  const JobRun* work = nullptr;  // that can be applied
  bool can_undo = false;
};

using Rounds = std::vector<const JobRun*>;  // a first run, its follow-ups and retries

struct RunsOfJob {
  Rounds all;                         // without the checks
  std::vector<Rounds> strands;        // the job's own, and of a review one for each fix
  std::vector<const JobRun*> checks;  // of its merges with the person's branch
};

bool is_live(const JobRun& run) { return run.finished_ms == 0; }

// What has ended in a mirror is settled at its forge.
bool can_be_settled(const JobRun& run) { return !config::is_mirrored(run.facts.repository); }

std::string outcome_words(const JobRun& run) {
  std::string words = run.facts.outcome;
  std::ranges::replace(words, '_', ' ');
  return words;
}

std::string why_or(const JobRun& run, const std::string& otherwise) {
  if (!run.facts.question.empty()) return '"' + run.facts.question + '"';
  return run.facts.reason.empty() ? otherwise : run.facts.reason;
}

Standing standing_of_live(const JobRun& run) {
  const std::string& waits = run.facts.waits_for;
  if (!waits.empty()) return {"needs_you", waits, &run, why_or(run, waits)};
  if (!run.pull_request.empty()) return {"done", "in review: " + run.pull_request, &run, "in review"};
  const std::string doing(run.progress.string_or("doing", run.state == "queued" ? "queued" : ""));
  return {"working", doing, &run, doing};
}

Standing standing_of_round(const JobRun& run) {
  const orchestration::JobFacts& facts = run.facts;
  if (is_live(run)) return standing_of_live(run);
  if (run.place == Place::kApplied && (run.state == "succeeded" || facts.kind != "goal"))
    return {"applied", facts.headline, &run, "applied", nullptr, run.is_recorded};
  if (run.is_discarded) return {"discarded", facts.headline, &run, "discarded"};
  if (run.state == "cancelled") return {"discarded", "cancelled", &run, "cancelled"};
  if (facts.kind == "review" && run.state == "succeeded")
    return {"done", facts.headline, &run, outcome_words(run)};
  if (!facts.question.empty() && can_be_settled(run))
    return {"needs_you", facts.headline, &run, why_or(run, "")};
  if (run.state == "succeeded" && !facts.reason.empty() && run.place != Place::kGone && can_be_settled(run))
    return {"needs_you", facts.reason, &run, facts.reason};
  const bool is_part = facts.kind == "change" && facts.outcome == "partly_checked";
  if ((run.state != "succeeded" && !is_part) || facts.outcome == "failed" || facts.outcome == "needs_review")
    return {"failed", facts.headline, &run, why_or(run, facts.headline)};
  if (!run.pull_request.empty()) return {"done", run.pull_request, &run, run.pull_request};
  if (run.place == Place::kWaits) return {"ready", facts.headline, &run, outcome_words(run), &run};
  if (run.place == Place::kGone) return {"discarded", facts.headline, &run, "discarded"};
  return {"done", facts.headline, &run, outcome_words(run)};
}

// A follow-up that came to nothing leaves the work before it.
Standing standing_of_rounds(const Rounds& rounds, const std::string& named) {
  const auto came_to_nothing = [](const Standing& one) {
    if (is_live(*one.run) || one.status == "applied" || one.status == "ready") return false;
    return one.run->is_discarded || one.run->state != "succeeded" || one.status == "failed" ||
           (one.run->facts.kind == "change" && one.run->facts.head.empty() && one.status == "done");
  };
  Standing now = standing_of_round(*rounds.back());
  if (now.run->is_discarded && now.run->id == named) return now;
  for (auto round = rounds.rbegin() + 1; round != rounds.rend() && came_to_nothing(now); ++round) {
    Standing before = standing_of_round(**round);
    if (came_to_nothing(before)) continue;
    if (now.status == "discarded") return before;
    if (now.status == "done" && before.status == "applied")
      return {"applied", before.detail, now.run, "applied; " + now.note, nullptr, before.can_undo};
    if (before.status != "ready") break;
    const std::string fate = now.status == "done" ? "left no change" : "failed";
    return {"needs_you", "its follow-up " + fate + "; " + (*round)->id + " is ready without it", now.run,
            (now.status == "needs_you" ? "" : "follow-up " + fate + ": ") + now.note, before.run};
  }
  return now;
}

Standing standing_of_work(const Rounds& rounds, const std::vector<const JobRun*>& checks,
                          const std::string& named) {
  Standing now = standing_of_rounds(rounds, named);
  if (now.status != "ready") return now;
  std::int64_t caught = 0;
  for (const JobRun* run : rounds) caught += run->facts.bugs_fixed;
  if (caught > 0) {
    now.note = join_texts({now.run->facts.outcome == "checked" ? "" : now.note,
                           verdict::count_of(caught, "bug") + " caught and fixed"},
                          "; ");
  }
  if (checks.empty()) return now;
  const JobRun& check = *checks.back();
  if (is_live(check))
    return {"working", "is checked with your branch", now.run, "applying; testing with your branch"};
  if (check.state == "failed" && check.facts.applies == now.run->id)
    return {"needs_you", "fails its check together with your branch", now.run, "fails with your branch",
            now.run};
  return now;
}

// The newest review counts, with what the person and its fixes have settled since.
Standing standing_of_review(const RunsOfJob& job, const std::string& named, std::vector<std::string>& fixed) {
  Standing now = standing_of_rounds(job.strands.front(), named);
  const JobRun& review = *now.run;
  std::optional<Standing> open_fix, applied_fix;
  for (auto strand = job.strands.begin() + 1; strand != job.strands.end(); ++strand) {
    Standing fix = standing_of_work(*strand, job.checks, named);
    fix.note = fix.status == "ready" ? "fix ready" : "fix: " + fix.note;
    if (std::ranges::count(*strand, named, &JobRun::id) > 0) return fix;
    const bool is_of_newest = strand->front()->facts.fixes == review.id;
    if (fix.status == "applied" && is_of_newest) {
      fixed.push_back(fix.run->facts.fixed_key);
      applied_fix = fix;
    }
    const bool calls = is_open_status(fix.status) ||
                       (fix.status == "failed" && is_of_newest && strand + 1 == job.strands.end());
    if (calls && (!open_fix || open_fix->status == "working")) open_fix = fix;
  }
  if (open_fix && !is_live(review) && open_fix->status != "failed") return *open_fix;
  if (now.status != "done") return now;
  verdict::FindingTally tally;
  for (const auto& [keys, open] :
       {std::pair(&review.facts.bugs, &tally.bugs), {&review.facts.doubts, &tally.others}}) {
    for (const std::string& key : split_ended(*keys, ' '))
      ++*(std::ranges::count(review.dismissed, key) > 0 ? &tally.dismissed
          : std::ranges::count(fixed, key) > 0          ? &tally.fixed
                                                        : open);
  }
  if (!tally.text().empty()) now.note = now.detail = tally.text();
  // A fix may have cured other findings too.
  if (applied_fix && tally.has_open()) {
    now.note = now.detail = verdict::join_present(
        {verdict::FindingTally{0, 0, tally.fixed, tally.dismissed}.text(),
         std::to_string(tally.bugs + tally.others) + " to check again with `ez review`"},
        ", ");
  }
  if (tally.has_open() && open_fix) now.note += "; its fix failed";
  if (tally.has_open() && can_be_settled(review)) now.status = "needs_you";
  return applied_fix && !tally.has_open()
             ? Standing{"applied", now.detail, applied_fix->run, now.note, nullptr, applied_fix->can_undo}
             : now;
}

Value::List actions_of(const Standing& now) {
  const JobRun& run = *now.run;
  Value::List actions;
  if (now.work != nullptr) actions.emplace_back("apply");
  if (run.facts.kind == "change") actions.emplace_back("reply");
  if (is_live(run)) actions.emplace_back("cancel");
  const bool is_undecided = now.status == "ready" || now.status == "needs_you" || now.status == "failed";
  if (!is_live(run) && is_undecided && can_be_settled(run)) actions.emplace_back("discard");
  if (now.can_undo) actions.emplace_back("undo");
  if (now.status == "discarded" && run.is_discarded) actions.emplace_back("restore");
  return actions;
}

std::int64_t changed_ms_of(const RunsOfJob& job) {
  return std::max(job.all.back()->created_ms, job.all.back()->finished_ms);
}

Value job_view(const RunsOfJob& job, const JobViewing& viewing) {
  const JobRun& first = *job.all.front();
  const bool is_review = first.facts.kind == "review";
  std::vector<std::string> fixed;
  Standing now = is_review ? standing_of_review(job, viewing.named, fixed)
                           : standing_of_work(job.strands.front(), job.checks, viewing.named);
  const bool is_tried = std::ranges::any_of(job.all, &JobRun::is_tried);
  if (is_tried) {
    now.note += kDraftNote;
    now.can_undo = true;
  }
  Value::List runs, checks;
  std::int64_t cost = 0, today = 0, of_subscription = 0;
  for (const JobRun* run : job.all) {
    runs.emplace_back(run->id);
    cost += run->cost_microusd;
    if (run->created_ms >= viewing.midnight_ms) today += run->cost_microusd;
    of_subscription += run->subscription_microusd;
  }
  for (const JobRun* run : job.checks) checks.emplace_back(run->id);
  const auto or_null = [](const std::string& text) { return text.empty() ? Value() : Value(text); };
  Value::Map view{{"id", first.id},
                  {"run", now.run->id},
                  {"runs", std::move(runs)},
                  {"checks", std::move(checks)},
                  {"kind", first.facts.kind},
                  {"title", or_null(first.title)},
                  {"repository", first.facts.repository},
                  {"status", now.status},
                  {"detail", now.detail},
                  {"note", now.note},
                  {"outcome", or_null(now.run->facts.outcome)},
                  {"actions", actions_of(now)},
                  {"cost_microusd", cost},
                  {"today_microusd", today},
                  {"subscription_microusd", of_subscription},
                  {"created_at", format_time(first.created_ms)},
                  {"changed_at", format_time(changed_ms_of(job))}};
  if (is_review) view.emplace_back("review", job.strands.front().back()->id);
  if (is_tried) view.emplace_back("tried", true);
  if (is_review && is_open_status(now.status) && !now.run->facts.fixed_key.empty())
    view.emplace_back("fixing", now.run->facts.fixed_key);
  if (!fixed.empty()) view.emplace_back("fixed", Value::List(fixed.begin(), fixed.end()));
  if (now.work != nullptr) view.emplace_back("work", now.work->id);
  if (now.status == "needs_you" && !now.run->facts.question.empty())
    view.emplace_back("question", now.run->facts.question);
  if (now.run->progress.is_map()) view.emplace_back("progress", now.run->progress);
  return view;
}

class JobGrouping {
 public:
  std::vector<RunsOfJob> of(const std::vector<JobRun>& runs) {
    for (const JobRun& run : runs) {
      for (const std::string_view id : split_ended<std::string_view>(run.facts.applies, ' ')) {
        if (const auto found = spots_.find(id); found != spots_.end() && run.facts.kind == "check")
          jobs_[found->second.job].checks.push_back(&run);
      }
      if (run.facts.kind == "check") continue;
      const Spot spot = spot_for(run);
      spots_[run.id] = spot;
      jobs_[spot.job].all.push_back(&run);
      jobs_[spot.job].strands[spot.strand].push_back(&run);
      if (!run.facts.change.empty()) last_reviews_[{run.facts.repository, run.facts.change}] = &run;
    }
    return std::move(jobs_);
  }

 private:
  struct Spot {
    std::size_t job = 0, strand = 0;
  };

  Spot spot_for(const JobRun& run) {
    if (const auto earlier = spots_.find(run.facts.continues); earlier != spots_.end())
      return earlier->second;
    if (const auto review = spots_.find(run.facts.fixes); review != spots_.end()) {
      RunsOfJob& job = jobs_[review->second.job];
      if (job.all.front()->facts.kind == "review") {
        job.strands.emplace_back();
        return {review->second.job, job.strands.size() - 1};
      }
    }
    // On a lasting branch such as main, another base is another change, unless findings were left.
    if (const auto last = last_reviews_.find({run.facts.repository, run.facts.change});
        last != last_reviews_.end()) {
      const orchestration::JobFacts& before = last->second->facts;
      const bool is_branch = before.change.starts_with("refs/") || before.change.starts_with("pull/");
      if (is_branch && (before.base == run.facts.base || !(before.bugs + before.doubts).empty()))
        return spots_.at(last->second->id);
    }
    jobs_.emplace_back().strands.emplace_back();
    return {jobs_.size() - 1, 0};
  }

  std::vector<RunsOfJob> jobs_;
  std::map<std::string_view, Spot> spots_;
  std::map<std::pair<std::string_view, std::string_view>, const JobRun*> last_reviews_;
};

}  // namespace

Value::List derive_jobs(const std::vector<JobRun>& runs, const JobViewing& viewing) {
  std::vector<RunsOfJob> jobs = JobGrouping().of(runs);
  std::ranges::reverse(jobs);
  std::ranges::stable_sort(jobs, std::greater(), changed_ms_of);
  Value::List views;
  for (const RunsOfJob& job : jobs) {
    if (viewing.named.empty() || std::ranges::count(job.all, viewing.named, &JobRun::id) > 0)
      views.push_back(job_view(job, viewing));
  }
  return views;
}

void add_apply_state(Value& job, const Value& apply) {
  const std::string_view phase = apply.string_or("phase", "");
  const bool is_held = phase == "refused" || phase == "needs_consent";
  const bool fits = phase == "applied" ? job.string_or("status", "") == "applied" : is_open_job(job);
  if (phase.empty() || !fits || (is_held && job.string_or("status", "") == "working")) return;
  job.set("apply", apply);
  // The cause of a refusal may be gone by now.
  if (is_held)
    job.set("note", (phase == "refused" ? "last try: " : "") + std::string(apply.string_or("text", "")));
  if (!is_held && job.string_or("status", "") == "ready") {
    job.set("status", "working");
    job.set("note", "applying");
    job.set("actions", Value::List{"reply", "discard"});
  }
  if (phase == "needs_consent") job.set("status", "needs_you");
  if (phase == "resolving" && job.string_or("status", "") == "working")
    job.set("note", "after a conflict: " + std::string(job.string_or("note", "")));
}

void give_review_its_result_status(Value& job) {
  const std::vector<std::string> actions = texts_at(job, "actions");
  if (job.string_or("status", "") != "needs_you" || job.string_or("review", "") != job.string_or("run", "") ||
      std::ranges::count(actions, "cancel") > 0)
    return;
  const std::string_view outcome = job.string_or("outcome", "");
  const bool is_blocked = job.find("question") != nullptr;
  job.set("status", is_blocked || outcome == "failed" || outcome == "needs_review" ? "failed" : "done");
  job.set("shown_status", "needs_you");
}

bool is_open_status(std::string_view status) {
  return status == "working" || status == "needs_you" || status == "ready";
}

bool is_open_job(const Value& job) { return is_open_status(job.string_or("status", "")); }

}  // namespace ez::jobs
