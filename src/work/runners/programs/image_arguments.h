// The placeholder {image} in the command of an agent that takes images as options.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// The word once for each image in /ez/files that the prompt names; kMaxPictures at most.
[[nodiscard]] std::vector<std::string> image_arguments(const Workplace& place, std::string_view word,
                                                       std::string_view prompt);

}  // namespace ez::agents
