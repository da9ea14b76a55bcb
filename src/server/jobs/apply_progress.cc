#include "jobs/apply_progress.h"

#include <algorithm>

#include "base/ids.h"
#include "base/value_fields.h"

namespace ez {

template <typename T>
struct NumberForm {
  static T read(const Value& value) { return static_cast<T>(value.is_int() ? value.as_int() : 0); }
  static Value write(T number) { return static_cast<std::int64_t>(number); }
};
template <>
struct ValueForm<std::size_t> : NumberForm<std::size_t> {};
template <>
struct ValueForm<jobs::Applied::Fate> : NumberForm<jobs::Applied::Fate> {};
template <>
struct ValueForm<jobs::JobToApply::Stage> : NumberForm<jobs::JobToApply::Stage> {};
template <>
struct ValueForm<jobs::ApplyProgress::Next> : NumberForm<jobs::ApplyProgress::Next> {};

template <>
struct ValueForm<Status> {
  static Status read(const Value& value) {
    const CodeInfo* known = find_code(value.string_or("code", ""));
    return Error(known == nullptr ? Code::Internal : known->code, value.string_or("message", ""),
                 value.string_or("hint", ""));
  }
  static Value write(const Status& status) {
    if (status.ok()) return {};
    const Error& error = status.error();
    return Value::Map{{"code", error.name()}, {"message", error.message()}, {"hint", error.hint()}};
  }
};

}  // namespace ez

namespace ez::jobs {
namespace {

constexpr std::int64_t kProgressFormat = 1;  // raise it when a member or an enumerator changes its meaning

bool is_whole_progress(const ApplyProgress& progress) {
  using Next = ApplyProgress::Next;
  const Landing& landing = progress.landing;
  const std::size_t count = progress.jobs.size();
  if (count > kMaxAppliedAtOnce || landing.offers.size() != count || landing.answers.size() != count)
    return false;
  const auto has_work = [&](std::size_t offer) {
    if (offer >= count) return false;
    const Work& work = landing.offers[offer].work;
    return agents::is_object_id(work.base) && agents::is_object_id(work.tip) &&
           agents::is_object_id(work.head);
  };
  for (std::size_t i = 0; i < count; ++i) {
    const Applied& answer = landing.answers[i];
    if (!parse_run_id(progress.jobs[i].asked) ||
        (answer.fate == Applied::Fate::kRefused && answer.refusal.ok()))
      return false;
  }
  for (const auto& group : landing.groups) {
    if (group.empty() || !std::ranges::all_of(group, has_work)) return false;
  }
  const Next next = progress.next;
  if (next < Next::kPrepare || next > Next::kDone) return false;
  if ((next == Next::kStartResolver || next == Next::kAwaitAgent) && progress.job >= count) return false;
  if (!std::ranges::all_of(landing.landed, has_work)) return false;
  if (!landing.plan) return next != Next::kStartCheck && next != Next::kAwaitCheck && next != Next::kLand;
  return !landing.groups.empty() && !landing.plan->steps.empty() &&
         std::ranges::all_of(landing.plan->steps, has_work, &PlanStep::offer);
}

}  // namespace

ApplyProgress order_apply(const Applying& applying, const std::vector<std::string>& runs) {
  ApplyProgress progress{Landing{applying}};
  progress.takes_all = runs.empty();
  for (const std::string& run : runs) add_job_to_apply(progress, run);
  return progress;
}

void add_job_to_apply(ApplyProgress& progress, const std::string& run) {
  progress.jobs.push_back({run});
  progress.landing.offers.emplace_back().run = run;
  progress.landing.answers.emplace_back();
}

void refuse_job(ApplyProgress& progress, std::size_t job, const Error& error) {
  progress.jobs[job].stage = JobToApply::Stage::kDone;
  progress.landing.answers[job] = {.fate = Applied::Fate::kRefused, .refusal = error};
}

void accept_dropped_lines(ApplyProgress& progress, std::size_t job) {
  progress.jobs[job].stage = JobToApply::Stage::kQueued;
  progress.landing.applying.allows_dropped_lines = true;
  progress.landing.groups.push_back({job});
  progress.next = ApplyProgress::Next::kPrepare;
}

bool is_in_a_group(const Landing& landing, std::size_t offer) {
  return std::ranges::any_of(landing.groups,
                             [&](const auto& group) { return std::ranges::count(group, offer) > 0; });
}

void abandon_apply(ApplyProgress& progress, const Error& error) {
  for (std::size_t i = 0; i < progress.jobs.size(); ++i) {
    if (progress.jobs[i].stage != JobToApply::Stage::kDone) refuse_job(progress, i, error);
  }
  progress.landing.groups.clear();
  progress.landing.plan.reset();
  progress.next = ApplyProgress::Next::kDone;
}

void note_settled_jobs(ApplyProgress& progress) {
  for (std::size_t i = 0; i < progress.jobs.size(); ++i) {
    JobToApply::Stage& stage = progress.jobs[i].stage;
    if (stage == JobToApply::Stage::kQueued && !is_in_a_group(progress.landing, i) &&
        progress.landing.answers[i].fate != Applied::Fate::kConflicts)
      stage = JobToApply::Stage::kDone;
  }
}

Value progress_value(const ApplyProgress& progress) {
  Value value = write_fields(progress);
  value.set("format", kProgressFormat);
  return value;
}

Result<ApplyProgress> read_progress(const Value& value) {
  ApplyProgress progress;
  if (value.int_or("format", 0) == kProgressFormat && read_fields(value, progress) &&
      is_whole_progress(progress))
    return progress;
  return Error(Code::RequestInvalid,
               "this is not the progress of an apply that this version of ez can go on with");
}

}  // namespace ez::jobs
