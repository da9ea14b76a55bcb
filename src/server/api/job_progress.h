// What a working job is doing, for all screens (ADR 310). Reads the run and the server's memory, on any
// thread.
#pragma once

#include "core/run.h"
#include "protocol/author_report.h"

namespace ez::api {

struct Services;

// The schema `JobProgress`. Null once the run has ended, and for a written workflow.
[[nodiscard]] Value progress_of(const Services& services, const core::Run& run);

// The tasks whose agents write its change, without rounds that may never begin.
[[nodiscard]] std::vector<std::uint32_t> authors_of_job(const core::Run& run);
// What a running task has shown of its work; `head` is empty where it has not.
[[nodiscard]] protocol::Draft draft_of(const Services& services, const core::Run& run, std::uint32_t task);
// Its work may still change, or fail a check.
[[nodiscard]] bool is_still_draft(const core::Run& run);

}  // namespace ez::api
