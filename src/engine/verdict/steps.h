// The steps of a verdict: what each check said of one tree. Pure.
#pragma once

#include "verdict/facts.h"

namespace ez::verdict {

// Whether the script can fail. `true` is how a workflow says that there is no check.
[[nodiscard]] bool is_check(std::string_view script);
// "`make test`"
[[nodiscard]] std::string name_of(const CheckFacts& check);
// "a, b, c and others"
[[nodiscard]] std::string first_names(std::vector<std::string> names);

// `evidence`: of the task whose check it is; empty for any other check.
[[nodiscard]] Step step_on(const std::string& commit, const CheckFacts& check, const Evidence& evidence);
// Of flagged work: its own check. A task that failed has none, since its error may be that of another task's
// check, or of a set-up.
[[nodiscard]] std::optional<Step> step_before_merge(const TaskFacts& task);
// Nothing where the check passed without the work, which is a finding.
[[nodiscard]] std::optional<Step> red_before_step(const TaskFacts& task);
[[nodiscard]] std::optional<Origin> origin_of(const TaskFacts& task);

}  // namespace ez::verdict
