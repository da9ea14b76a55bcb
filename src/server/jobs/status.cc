#include "jobs/status.h"

#include <algorithm>
#include <map>

#include "base/clock.h"
#include "base/split.h"

namespace ez::jobs {
namespace {

struct Standing {
  std::string_view status;
  std::string detail;
  const JobRun* run = nullptr;  // on which the person acts
};

struct RunsOfJob {
  std::vector<const JobRun*> rounds;  // the first run, its follow-ups and retries
  std::vector<const JobRun*> checks;  // of its merges with the person's branch
};

bool is_live(const JobRun& run) { return run.finished_ms == 0; }

Standing standing_of_live(const JobRun& run) {
  if (!run.facts.waits_for.empty()) return {"needs_you", run.facts.waits_for, &run};
  if (!run.pull_request.empty()) return {"done", "in review: " + run.pull_request, &run};
  return {"working", run.state == "queued" ? "queued" : "", &run};
}

Standing standing_of_round(const JobRun& run) {
  const orchestration::JobFacts& facts = run.facts;
  if (is_live(run)) return standing_of_live(run);
  if (run.place == Place::kApplied && (run.state == "succeeded" || facts.kind != "goal"))
    return {"applied", facts.headline, &run};
  if (run.state == "cancelled") return {"discarded", "cancelled", &run};
  const bool is_part = facts.kind == "change" && facts.outcome == "partly_checked";
  if ((run.state != "succeeded" && !is_part) || facts.outcome == "failed" || facts.outcome == "needs_review")
    return {"failed", facts.headline, &run};
  if (!run.pull_request.empty()) return {"done", run.pull_request, &run};
  if (run.place == Place::kWaits) return {"ready", facts.headline, &run};
  return {run.place == Place::kGone ? "discarded" : "done", facts.headline, &run};
}

Standing standing_of_job(const RunsOfJob& job) {
  Standing now = standing_of_round(*job.rounds.back());
  // A follow-up that came to nothing leaves the work before it.
  for (auto round = job.rounds.rbegin() + 1; round != job.rounds.rend(); ++round) {
    if (now.status != "failed" && now.run->state != "cancelled") break;
    const Standing before = standing_of_round(**round);
    if (before.status == "failed" || (*round)->state == "cancelled") continue;
    if (now.status != "failed") return before;
    if (before.status == "ready")
      return {"needs_you", "its follow-up failed; " + (*round)->id + " is ready without it", now.run};
    break;
  }
  if (now.status != "ready" || job.checks.empty()) return now;
  const JobRun& check = *job.checks.back();
  if (is_live(check)) return {"working", "is checked with your branch", now.run};
  if (check.state == "failed" && check.facts.applies == now.run->id)
    return {"needs_you", "fails its check together with your branch", now.run};
  return now;
}

Value job_view(const RunsOfJob& job, std::int64_t changed_ms) {
  const Standing now = standing_of_job(job);
  const JobRun& first = *job.rounds.front();
  Value::List runs, checks;
  std::int64_t cost = 0, of_subscription = 0;
  for (const JobRun* run : job.rounds) {
    runs.emplace_back(run->id);
    cost += run->cost_microusd;
    of_subscription += run->subscription_microusd;
  }
  for (const JobRun* run : job.checks) checks.emplace_back(run->id);
  const auto or_null = [](const std::string& text) { return text.empty() ? Value() : Value(text); };
  return Value::Map{{"id", first.id},
                    {"run", now.run->id},
                    {"runs", std::move(runs)},
                    {"checks", std::move(checks)},
                    {"kind", first.facts.kind},
                    {"title", or_null(first.title)},
                    {"repository", first.facts.repository},
                    {"status", now.status},
                    {"detail", now.detail},
                    {"outcome", or_null(now.run->facts.outcome)},
                    {"cost_microusd", cost},
                    {"subscription_microusd", of_subscription},
                    {"created_at", format_time(first.created_ms)},
                    {"changed_at", format_time(changed_ms)}};
}

}  // namespace

Value::List derive_jobs(const std::vector<JobRun>& runs) {
  std::vector<RunsOfJob> jobs;
  std::map<std::string_view, std::size_t> job_of;
  for (const JobRun& run : runs) {
    if (run.facts.kind == "check") {
      for (const std::string_view id : split_between<std::string_view>(run.facts.applies, ' ')) {
        if (const auto found = job_of.find(id); found != job_of.end())
          jobs[found->second].checks.push_back(&run);
      }
      continue;
    }
    const auto earlier = job_of.find(run.facts.continues);
    const std::size_t index = earlier == job_of.end() ? jobs.size() : earlier->second;
    if (index == jobs.size()) jobs.emplace_back();
    jobs[index].rounds.push_back(&run);
    job_of[run.id] = index;
  }
  const auto changed_ms = [](const RunsOfJob& job) {
    return std::max(job.rounds.back()->created_ms, job.rounds.back()->finished_ms);
  };
  std::ranges::reverse(jobs);
  std::ranges::stable_sort(jobs, std::greater(), changed_ms);
  Value::List views;
  for (const RunsOfJob& job : jobs) views.push_back(job_view(job, changed_ms(job)));
  return views;
}

bool is_open_job(const Value& job) {
  const std::string_view status = job.string_or("status", "");
  return status == "working" || status == "needs_you" || status == "ready";
}

}  // namespace ez::jobs
