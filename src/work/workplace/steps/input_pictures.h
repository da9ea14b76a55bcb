// The images that an agent's inputs name as /ez/pictures/SHA256.EXTENSION: artifacts, such as those of the
// issue that started the run.
#pragma once

#include "workplace/job/job.h"

namespace ez::agents {

// Fetches at most kMaxPictures of them into `folder`. One that is gone or is no image is named in the log and
// left out. Errors: IO_FAILED, DISK_FULL, and those of the way to the server.
[[nodiscard]] Status fetch_input_pictures(const Job& job, const std::string& folder);

}  // namespace ez::agents
