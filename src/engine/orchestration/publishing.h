// `publish` of a workflow as ordinary tasks behind those of the file (ADR 123):
//
//   pr-check-N    a `verify` once more, on the final tree
//   pr-open       waits until the server has pushed and opened the request
//   pr-review-K   waits for what comes back; its output says what round K has to do
//   pr-update-K   merges what others have committed
//   pr-revise-K   an agent that did the work answers; pr-revise-K-2 and so on for further agents
//
// Pure.
#pragma once

#include "orchestration/file/definition.h"

namespace ez::orchestration {

inline constexpr std::string_view kPublishingPrefix = "pr-";
inline constexpr std::string_view kOpenTask = "pr-open";
inline constexpr std::string_view kCheckTaskPrefix = "pr-check-";
inline constexpr std::string_view kPublisher = "ez";         // the principal that ends those waits
inline constexpr std::string_view kIssueLabel = "ez/issue";  // of a run that an issue started: "URL#NUMBER"
inline constexpr std::uint32_t kMaxFollowUps = 20;
inline constexpr std::int64_t kUsualFollowingMs = 14LL * 24 * 3'600'000;
// Workflows that the server derives from that of a run: to check a commit of its pull request, and to follow
// one that `ez pr` opened.
inline constexpr std::string_view kCheckWorkflow = "ez-pr-check";
inline constexpr std::string_view kFollowWorkflow = "ez-pr-follow";
[[nodiscard]] inline bool is_derived_workflow(std::string_view name) {
  return name == kCheckWorkflow || name == kFollowWorkflow;
}

[[nodiscard]] std::string review_task(std::uint32_t round);
[[nodiscard]] std::string update_task(std::uint32_t round);
// `author` counts from 0.
[[nodiscard]] std::string revise_task(std::uint32_t round, std::size_t author);
[[nodiscard]] bool is_publishing_task(const Workflow& workflow, std::string_view id);
[[nodiscard]] bool is_same_agent(const AgentNeed& one, const AgentNeed& other);
// Whether a pass of `task`'s check is one of the check of `other`, too.
[[nodiscard]] bool covers_check(const Task& task, const Task& other);
// A task without an id that only runs the `verify` of another one.
[[nodiscard]] Task check_task_like(const Task& checked);

struct FollowUp {
  std::uint32_t tries = 3;
  std::optional<AgentNeed> agent;  // none: those that did the work
  std::optional<Template> verify;  // none: their checks
};

// Of a workflow whose graph is sound. Without an agent that could answer there are no rounds.
void add_publishing_tasks(Workflow& workflow, const FollowUp& follow_up);

// The publisher cancels a run whose pull requests were turned down, with a comment that names them and ends
// so.
inline constexpr std::string_view kClosedUnmerged = " closed without being merged";
// `message`: of the error of a run that was cancelled.
[[nodiscard]] inline bool tells_closed_unmerged(std::string_view message) {
  return message.starts_with("cancelled by " + std::string(kPublisher) + ": ") &&
         message.ends_with(kClosedUnmerged);
}

}  // namespace ez::orchestration
