// The repositories of a run that is about to start: which one is meant, and what of it the run will not see.
#pragma once

#include <ostream>

#include "base/value.h"
#include "orchestration/file/definition.h"

namespace ez::cli {

// Gives `git` inputs that are missing the repository that the person stands in, and says so.
void choose_repositories(const orchestration::Workflow& workflow, Value& inputs, std::ostream& say);

// Says what is not committed, because a run works on the last commit. `file`: the workflow's own, which does
// not count.
void say_what_is_uncommitted(const orchestration::Workflow& workflow, const Value& inputs,
                             const std::string& file, bool is_taken, std::ostream& say);
// The same for one repository.
void say_uncommitted_in(const std::string& top, const std::string& file, bool is_taken, std::ostream& say);

}  // namespace ez::cli
