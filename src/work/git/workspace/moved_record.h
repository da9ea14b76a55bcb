// A workspace that a killed worker left may be found at another path: its data directory was restored there.
#pragma once

#include <string>

namespace ez::agents {

// `folder` is where the workspace lies now; `repository` and `git_dir` are what its record says. They become
// those of the mirror or cache that came along with it. `repository` becomes empty when it belongs to the
// original of a copy, which must not be touched.
void follow_moved_record(const std::string& folder, std::string& repository, std::string& git_dir);

}  // namespace ez::agents
