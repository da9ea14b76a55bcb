// The files that the test writers of a goal have handed in: `test_files` of an item's `goal`.
//
// Errors: GIT_FAILED, IO_FAILED. Threads: of the Workplace.
#pragma once

#include "checks/reading/protected_paths.h"
#include "git/workspace/git_diff.h"
#include "workplace/workplace.h"

namespace ez::agents::checks {

// A commit on no branch. What others have changed in a file since stays, but where it conflicts.
[[nodiscard]] Result<std::string> with_given_tests(const Git& git, const std::string& commit,
                                                   const protocol::GoalWork& goal);
// Likewise in the working tree, which holds `base`. Only protected files are staged, so that the work of an
// earlier attempt does not replace them (earlier_work.h).
[[nodiscard]] Result<std::string> lay_given_tests(const Workplace& place, const std::string& base);
// The change only brings one of those files, as a writer has handed it in.
[[nodiscard]] bool is_supplied(const protocol::GoalWork& goal, const Change& change);
// Undoes the changes since `base` to tests and their fixtures, and names those files.
[[nodiscard]] Result<std::vector<std::string>> restore_given_tests(const Workplace& place,
                                                                   const std::string& base);

// As goals::keep_test_files() takes it. `start`: a commit of the run's branch. CHECK_REFUSED unless it is
// text, or absent.
[[nodiscard]] Result<Value> test_file_value(const Git& git, const std::string& start,
                                            const std::string& commit, const std::string& path);
// As an import would: by its name without the extension, at the end of a path or as a module.
[[nodiscard]] bool mentions_file(std::string_view text, std::string_view path);

}  // namespace ez::agents::checks
