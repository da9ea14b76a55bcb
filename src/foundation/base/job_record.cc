#include "base/job_record.h"

#include "base/value_members.h"

namespace ez {
namespace {

struct JobKindNames {
  JobKind kind;
  std::string_view word, workflow;
};

constexpr JobKindNames kJobKindNames[] = {{JobKind::kChange, "change", "do"},
                                          {JobKind::kReview, "review", "ez-review"},
                                          {JobKind::kApply, "apply", "do-check"},
                                          {JobKind::kSetup, "setup", "ez-env-setup"},
                                          {JobKind::kPreview, "preview", "ez-preview"}};

JobKindNames names_of_job_kind(JobKind kind) {
  for (const JobKindNames& names : kJobKindNames) {
    if (names.kind == kind) return names;
  }
  return {};
}

}  // namespace

std::string_view workflow_of_job(JobKind kind) { return names_of_job_kind(kind).workflow; }

Value job_record_value(const JobRecord& job) {
  if (job.kind == JobKind::kNone) return {};
  Value value = Value::Map{{"kind", names_of_job_kind(job.kind).word}};
  if (job.is_from_outside) value.set("from_outside", true);
  return value;
}

JobRecord read_job_record(const Value& stored, std::string_view workflow) {
  for (const JobKindNames& names : kJobKindNames) {
    if (stored.is_map() ? stored.string_or("kind", "") == names.word : workflow == names.workflow)
      return {names.kind, stored.bool_or("from_outside", false)};
  }
  return {};
}

JobRecord job_of_run(const Value& view) {
  return read_job_record(member_at(view, "job"), view.string_or("workflow", ""));
}

}  // namespace ez
