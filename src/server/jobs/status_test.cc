#include "jobs/status.h"

#include <gtest/gtest.h>

#include "base/value_members.h"

namespace ez::jobs {
namespace {

JobRun ended(const std::string& state, Place place, const std::string& outcome = "checked") {
  JobRun run{"", state, "Title", 1, 2, 100};
  run.facts.kind = "change";
  run.facts.repository = "/shop";
  run.facts.outcome = outcome;
  run.place = place;
  return run;
}

JobRun live(const std::string& waits_for = "") {
  JobRun run = ended("running", Place::kUnknown, "");
  run.finished_ms = 0;
  run.facts.waits_for = waits_for;
  return run;
}

JobRun as(std::string_view kind, JobRun run, const std::string& applies = "") {
  run.facts.kind = kind;
  run.facts.applies = applies;
  return run;
}

// Each run continues the one before.
std::string standing_of(std::vector<JobRun> runs) {
  for (std::size_t i = 0; i < runs.size(); ++i) {
    runs[i].id = "r" + std::to_string(i + 1);
    runs[i].facts.continues = "r" + std::to_string(i);
  }
  const Value::List jobs = derive_jobs(runs);
  EXPECT_EQ(jobs.size(), 1U);
  return std::string(jobs[0].string_or("run", "")) + " " + std::string(jobs[0].string_or("status", ""));
}

TEST(JobStatus, FollowsFromItsRunsAndTheRepository) {
  const JobRun ready = ended("succeeded", Place::kWaits), applied = ended("succeeded", Place::kApplied);
  const JobRun failed = ended("failed", Place::kUnknown, "failed"),
               cancelled = ended("cancelled", Place::kUnknown, "");
  JobRun discarded = ended("succeeded", Place::kGone);
  discarded.is_discarded = true;
  const std::pair<std::vector<JobRun>, std::string> cases[] = {
      {{live()}, "r1 working"},
      {{live("has a question")}, "r1 needs_you"},
      {{ready}, "r1 ready"},
      {{applied}, "r1 applied"},
      {{ended("succeeded", Place::kGone)}, "r1 discarded"},
      {{ended("succeeded", Place::kUnknown, "answered")}, "r1 done"},
      {{as("review", failed)}, "r1 failed"},
      {{cancelled}, "r1 discarded"},
      {{ready, live()}, "r2 working"},
      {{ready, applied}, "r2 applied"},
      {{ready, cancelled}, "r1 ready"},
      {{ready, failed, failed}, "r3 needs_you"},
      {{applied, failed}, "r2 failed"},
      {{applied, discarded}, "r1 applied"},
      {{discarded, discarded}, "r2 discarded"},
      {{applied, ended("succeeded", Place::kUnknown, "answered")}, "r2 applied"},
      {{cancelled, ready}, "r2 ready"},
      {{ready, as("check", live(), "r1 r7")}, "r1 working"},
      {{ready, as("check", failed, "r1 r7")}, "r1 ready"},
      {{ready, as("check", failed, "r1")}, "r1 needs_you"},
      {{applied, as("check", failed, "r1")}, "r1 applied"}};
  for (const auto& [runs, wanted] : cases) EXPECT_EQ(standing_of(runs), wanted);
}

TEST(JobStatus, AnUnreadMessageKeepsItFromBeingReady) {
  JobRun run = ended("succeeded", Place::kWaits);
  run.facts.reason = "its author has not read your message";
  EXPECT_EQ(standing_of({run}), "r1 needs_you");
}

TEST(JobStatus, ABlockedAgentAsksAndCanBeCleared) {
  JobRun blocked = ended("failed", Place::kUnknown, "blocked");
  blocked.facts.question = "Which version?";
  EXPECT_EQ(standing_of({blocked}), "r1 needs_you");
  EXPECT_EQ(derive_jobs({blocked})[0].string_or("note", ""), "\"Which version?\"");
  blocked.is_discarded = true;
  EXPECT_EQ(standing_of({blocked}), "r1 discarded");
}

TEST(JobStatus, ReviewsOfOneChangeAndTheirFixesAreOneJob) {
  std::vector<JobRun> runs;
  const auto row = [&](const std::string& named = "") {
    for (std::size_t i = 0; i < runs.size(); ++i) runs[i].id = "r" + std::to_string(i + 1);
    const Value job = derive_jobs(runs, {named})[0];
    std::string text;
    for (const char* key : {"id", "run", "status", "note"}) text.append(job.string_or(key, "")).append("|");
    return text;
  };
  JobRun review = as("review", ended("succeeded", Place::kUnknown, "needs_review"));
  review.facts.change = "refs/heads/tax";
  review.facts.bugs = "a b c ";
  review.dismissed = {"c"};
  runs = {review};
  EXPECT_EQ(row(), "r1|r1|needs_you|2 bugs, 1 dismissed|");
  for (const char* key : {"a", "b"}) {
    runs.push_back(ended("succeeded", Place::kWaits));
    runs.back().facts.fixes = "r1";
    runs.back().facts.fixed_key = key;
  }
  EXPECT_EQ(row(), "r1|r2|ready|fix ready|");
  EXPECT_EQ(row("r3"), "r1|r3|ready|fix ready|");
  runs[1].place = Place::kApplied;
  runs[2].place = Place::kGone;
  EXPECT_EQ(row(), "r1|r1|needs_you|1 fixed, 1 dismissed, 1 to check again with `ez review`|");
  review.facts.bugs.clear();
  review.facts.outcome = "checked";
  runs.push_back(review);
  EXPECT_EQ(row(), "r1|r4|done|checked|");
  review.facts.base = "later";
  runs.push_back(review);
  EXPECT_EQ(row(), "r5|r5|done|checked|");
}

TEST(JobStatus, AJobCostsWhatAllItsRunsCost) {
  std::vector<JobRun> runs(3, ended("succeeded", Place::kWaits));
  runs[0].id = runs[2].facts.continues = "r1";
  runs[1].id = "r2";
  runs[2].id = "r3";
  runs[2].finished_ms = 9;
  const Value::List jobs = derive_jobs(runs);
  EXPECT_EQ(texts_at(jobs[0], "runs"), (std::vector<std::string>{"r1", "r3"}));
  EXPECT_EQ(jobs[0].int_or("cost_microusd", 0), 200);
}

TEST(JobStatus, ScriptsGetTheResultOfAReviewThatNeedsAPerson) {
  const auto listed = [](JobRun run, const std::string& question) {
    run.id = "r1";
    run.facts.doubts = "a ";
    run.facts.question = question;
    Value job = derive_jobs({as("review", run)})[0];
    give_review_its_result_status(job);
    return std::string(job.string_or("status", "")) + "|" + std::string(job.string_or("shown_status", ""));
  };
  EXPECT_EQ(listed(ended("succeeded", Place::kUnknown, "needs_review"), ""), "failed|needs_you");
  EXPECT_EQ(listed(ended("succeeded", Place::kUnknown, "checked"), ""), "done|needs_you");
  EXPECT_EQ(listed(ended("failed", Place::kUnknown, "not_checked"), "Which?"), "failed|needs_you");
  EXPECT_EQ(listed(live("has a question"), "Which?"), "needs_you|");
}

}  // namespace
}  // namespace ez::jobs
