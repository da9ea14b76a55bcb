// What a preview shows: one commit of a run, and how it is run. Pure.
#pragma once

#include <functional>
#include <string>

#include "core/run.h"
#include "previews/settings.h"
#include "security/question.h"

namespace ez::previews {

struct Source {
  std::string name;  // the first label of its host; another for every commit
  RunId run;
  std::string task;  // empty: the run's own tree
  std::string commit;
  std::string name_space, workflow, started_by, repository;  // of the run
  std::string canonical;                                     // the workflow that runs the product

  // What the policy is asked about: the run that is shown.
  [[nodiscard]] security::Object object() const { return {workflow, started_by}; }
  // Of a run of that workflow.
  [[nodiscard]] Value inputs() const;
};

using FindUnmerged = std::function<Result<std::string>(const core::Task&)>;  // its commit; empty: none

// Errors: TASK_NOT_FOUND, WRONG_STATE (there is no commit to show), those of `unmerged`.
[[nodiscard]] Result<Source> source_of(const core::Run& run, const std::string& task,
                                       const Settings& settings, const FindUnmerged& unmerged);

// The workflow that runs products, as it is shown to people.
[[nodiscard]] std::string_view workflow_text();

}  // namespace ez::previews
