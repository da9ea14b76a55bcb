// What a run was asked for. It decides rules and defaults, whichever client asked and whatever its workflow
// is called (ADR 303). Workflows and work items carry it as `job`. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/value.h"

namespace ez {

enum class JobKind : std::uint8_t {
  kNone,    // a written workflow, or a goal
  kChange,  // agents change code
  kReview,  // a change that exists is judged
  kApply,   // finished work is judged together with the person's branch
  kSetup,
  kPreview,
};

struct JobRecord {
  JobKind kind = JobKind::kNone;
  bool is_from_outside = false;  // anybody may have written the request: an issue or a ticket

  [[nodiscard]] bool is_change() const { return kind == JobKind::kChange; }
  [[nodiscard]] bool is_own_change() const { return is_change() && !is_from_outside; }
  [[nodiscard]] bool is_review() const { return kind == JobKind::kReview; }
  [[nodiscard]] bool is_apply() const { return kind == JobKind::kApply; }
  [[nodiscard]] bool is_setup() const { return kind == JobKind::kSetup; }
  [[nodiscard]] bool is_preview() const { return kind == JobKind::kPreview; }
  bool operator==(const JobRecord&) const = default;
};

// The workflow under which jobs of that kind are registered. Access rules and filters use these names.
[[nodiscard]] std::string_view workflow_of_job(JobKind kind);

// {kind, from_outside}; null for kNone.
[[nodiscard]] Value job_record_value(const JobRecord& job);
// Where nothing is `stored`, as in all that earlier releases wrote, the workflow's name tells the kind.
[[nodiscard]] JobRecord read_job_record(const Value& stored, std::string_view workflow);
// From the view of a run.
[[nodiscard]] JobRecord job_of_run(const Value& view);

}  // namespace ez
