// A commit of a job's pull request gets the task of `ez review`, without a reviewer, and its status renders
// the verdict (ADR 305).
#pragma once

#include "teamwork/publishing/publication.h"

namespace ez::teamwork {

// The task that judges by the script of `check`. `author`: the job's task, whose tests it protects alike.
[[nodiscard]] orchestration::Task judging_task(orchestration::Task check, const orchestration::Task& author,
                                               const Proposal& proposal);
// The inputs of its run, which begins at their `base`. `staged`: of `commit`. Blocks.
[[nodiscard]] Result<Value> judging_inputs(const Publication& publication, const Proposal& proposal,
                                           const std::string& commit, const std::string& staged);

// Nullopt: it is another kind of task, or it has not judged.
[[nodiscard]] std::optional<verdict::Verdict> head_verdict(const core::Run& run, std::uint32_t task);
// `is_trusted`: somebody who may write to the project has accepted the commit, as by putting it into the
// merge queue.
[[nodiscard]] bool stops_merge(const verdict::Verdict& verdict, bool is_trusted);
// For the description of a status. What needs a look comes first, and last the comment that accepts it, if
// any.
[[nodiscard]] std::string status_line(const verdict::Verdict& verdict, const std::string& dismissal);

}  // namespace ez::teamwork
