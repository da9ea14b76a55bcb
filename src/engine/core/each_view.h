// How far a job of `ez do --each` is (orchestration/each_job.h). Pure.
#pragma once

#include "core/run.h"

namespace ez::verdict {
struct ItemFacts;
}

namespace ez::core {

[[nodiscard]] bool is_each_job(const Run& run);
// Whether a task of that id has succeeded.
[[nodiscard]] bool has_succeeded(const Run& run, std::string_view task);

// It only merges and judges the work of a job that has stopped (ADR 335).
[[nodiscard]] bool is_closing_run(const Run& run);
// Whether such a run may follow this one.
[[nodiscard]] bool can_be_closed(const Run& run);

// How the first list was read, for the workers that read later ones.
[[nodiscard]] std::int64_t list_form_of(const Run& run);

// On the findings of the whole change.
[[nodiscard]] bool awaits_decision(const Run& run);

// Of the first agent or a batch, once its attempt has succeeded.
[[nodiscard]] std::int64_t items_done_by(const Task& task);
[[nodiscard]] std::vector<std::string> item_names(const Run& run, const Task& batch);
// By path, the last failure for which a merge has left out its edit.
[[nodiscard]] std::map<std::string, std::string> left_out_edits(const Run& run);
// Whether it is a review whose faults were worked on and judged again.
[[nodiscard]] bool is_replaced_review(const Run& run, const Task& task);

// Nullopt until the items have been listed, and for other runs.
[[nodiscard]] std::optional<verdict::ItemFacts> item_facts(const Run& run);
// 0 likewise.
[[nodiscard]] std::int64_t items_left(const Run& run);
// The member `items` of a run's view; null likewise.
[[nodiscard]] Value items_view(const Run& run);

}  // namespace ez::core
