// Task runners for any language. Their files are read, and nothing is run.
#pragma once

#include "languages/commands.h"

namespace ez::languages::tasks {

[[nodiscard]] TaskRunner make_runner();
[[nodiscard]] TaskRunner just_runner();
[[nodiscard]] TaskRunner taskfile_runner();
[[nodiscard]] TaskRunner mise_runner();

}  // namespace ez::languages::tasks
