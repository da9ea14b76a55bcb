#include "project/ci_jobs.h"

namespace ez::project {

std::vector<CiJob> read_ci(const languages::FileTree&) { return {}; }

}  // namespace ez::project
