// The workflow of `ez review`. Its worker adds the rest (worker/review).
#include "base/shortened.h"
#include "expression/expression.h"
#include "jobs/workflows.h"
#include "orchestration/request_size.h"
#include "orchestration/review_job.h"

namespace ez::jobs {

Value review_task(Value& workflow, const Request& request, const std::string& check,
                  const std::string& commit) {
  Value task = Value::Map{{"verify", Template::escape(check.empty() ? "true" : check)},
                          {"review", Value::Map{{"probes", true}, {"rounds", 1}}},
                          {"timeout", separate_check_time(workflow)},
                          {"retry", Value::Map{{"max_attempts", 1}, {"lost", "retry"}}},
                          {"on_failure", "fail"}};
  // The task goes to a worker that has the reviewer. Only an older worker reads `run` or `prompt`.
  const std::string& reviewer = request.reviewer.empty() ? request.agent : request.reviewer;
  if (!request.review) set_within(task, "env", orchestration::kWithoutReviewer, "1");
  if (reviewer.empty() || !request.review) {
    task.set("run", "echo 'ez review needs a newer worker'; exit 1");
  } else {
    task.set("agent", agent_value(reviewer));
    if (request.reviewer.empty()) set_within(task, "env", orchestration::kUnnamedReviewer, "1");
    task.set("prompt", "Change nothing. Answer that ez review needs a newer worker.");
    set_within(task, "review", "agents", Value::List{reviewer.substr(0, reviewer.find('/'))});
  }
  set_within(task, "env", orchestration::kReviewedCommit, commit);
  return task;
}

void add_review_of_commit(Value& workflow, const Request& request, const Review& review,
                          const std::string& check) {
  const auto add_input = [&](std::string_view name, const std::string& text) {
    set_within(workflow, "inputs", name, Value::Map{{"type", "string"}, {"default", text}});
  };
  add_input("base", review.base);
  add_input("commit", review.commit);
  // Control characters grow when they are replaced, so that comes before the cut.
  add_input("request", shortened(shortened(review.asked, SIZE_MAX), orchestration::kMaxRequestBytes));
  add_input(orchestration::kChangeName, review.name);
  if (!review.title.empty() && !review.is_asked_by_caller)
    add_input("title", shortened(review.title, SIZE_MAX));
  const Value yes = Value::Map{{"type", "bool"}, {"default", true}};
  if (review.reads_again) set_within(workflow, "inputs", orchestration::kReadsAgain, yes);
  if (review.base_is_guessed) set_within(workflow, "inputs", orchestration::kGuessedBase, yes);
  workflow.set("base", "${{ inputs.base }}");
  Value task = review_task(workflow, request, check, "${{ inputs.commit }}");
  task.set("id", "change");
  // What a stranger says of a change excuses nothing in it.
  set_within(task, "env", review.untrusted && !review.is_asked_by_caller ? "DESCRIBED" : "ASKED",
             "${{ inputs.request }}");
  if (review.untrusted) set_within(task, "env", orchestration::kUntrustedCommit, "${{ inputs.commit }}");
  workflow.set("tasks", Value::List{task});
}

}  // namespace ez::jobs
