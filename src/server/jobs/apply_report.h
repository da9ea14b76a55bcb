// What people are told about an apply. Pure.
#pragma once

#include "jobs/apply_progress.h"

namespace ez::jobs {

// "main", or "HEAD".
[[nodiscard]] std::string branch_of_apply(const Applying& applying);
// With a capital letter and a full stop.
[[nodiscard]] std::string apply_sentence(std::string_view clause);
[[nodiscard]] Error conflict_error(const std::vector<std::string>& files, const std::string& hint);

// A sentence about what the apply waits for.
[[nodiscard]] std::string apply_wait_text(const ApplyProgress& progress);
// The schema `ApplyState` of the API.
[[nodiscard]] Value apply_state(const ApplyProgress& progress, std::size_t job, std::int64_t now_ms);
// Of an apply that has ended: lines that are safe to print.
[[nodiscard]] std::string apply_report(const ApplyProgress& progress);

}  // namespace ez::jobs
