// Work that its attempt leaves to a person: it waits on its branch in the state of a conflict, with one of
// these errors, and is approved, retried or rejected like one.
#pragma once

#include <string>
#include <string_view>

#include "core/run.h"

namespace ez::core {

// Approved, the work is merged.
inline constexpr std::string_view kReviewNeeded = "REVIEW_NEEDED";
// It is the test that was written for the task; approved, the work begins.
inline constexpr std::string_view kTestReviewNeeded = "TEST_REVIEW_NEEDED";

[[nodiscard]] inline bool holds_work(std::string_view code) {
  return code == kReviewNeeded || code == kTestReviewNeeded;
}

[[nodiscard]] inline bool needs_review(const Task& task) {
  return task.state == TaskState::kConflict && task.get().error.code == kReviewNeeded;
}

[[nodiscard]] inline std::string held_work_message(const TaskDetail& detail) {
  if (detail.error.code == kTestReviewNeeded)
    return "The test for this task is on " + detail.branch +
           ". Approve to let the work begin, or retry for another test.";
  return "The work on " + detail.branch + " needs a review: " + detail.error.message +
         ". Approve to merge it, or retry the task.";
}

}  // namespace ez::core
