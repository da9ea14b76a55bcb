// What lists and cost reports need to know of a run. History stores it beside the record, so that they
// never decode one. Pure.
#pragma once

#include <string>

#include "core/run.h"

namespace ez::core {

// {url, number, repository, state} of each, as the run last recorded them.
[[nodiscard]] Value::List pull_requests_of(const Run& run);
[[nodiscard]] bool waits_for_review(const Run& run);
// A task that `publish` added and that was skipped, or whose follow-up round has not begun.
[[nodiscard]] bool is_unused_task(const Run& run, const Task& task);

// A map with the members of docs/formats/history.md#digests; empty members are left out.
[[nodiscard]] Value run_digest(const Run& run);
// Sets title, issue, pull_requests, waiting_for_review and progress.
void show_digest(const Value& digest, Value& view);

}  // namespace ez::core
