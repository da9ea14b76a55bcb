// The readers behind read_ci(), and what they share.
#pragma once

#include "project/ci/jobs.h"

namespace ez::project {

inline constexpr std::size_t kMaxCiFiles = 100;
inline constexpr std::size_t kMaxCiJobs = 200;
inline constexpr std::size_t kMaxCiSteps = 10'000;  // that are looked at, in all
inline constexpr std::size_t kMaxMatrixRows = 256;  // as at GitHub
inline constexpr int kMaxCiNesting = 5;

[[nodiscard]] std::vector<CiJob> read_github_actions(const languages::FileTree& tree);
[[nodiscard]] std::vector<CiJob> read_gitlab_ci(const languages::FileTree& tree);

// The members of both maps; those of `over` win.
[[nodiscard]] Value laid_over(const Value& base, const Value& over);
[[nodiscard]] CiVariables known_variables(const Value& map);
// Each combination of the values of these axes.
[[nodiscard]] Value::List matrix_product(const Value::Map& axes);
// Unless another row of its matrix has the same commands.
void add_ci_job(std::vector<CiJob>& jobs, CiJob job);
// Says that a limit was reached.
void add_unread_jobs(std::vector<CiJob>& jobs);
// A job with a deployment environment keeps only what tells whether it has tests.
[[nodiscard]] CiJob unless_deployed(const Value& written, CiJob job);

}  // namespace ez::project
