// devcontainer.json, as far as an environment can honour it: image, variables, folder and commands. What is
// of no use to an agent is left out with a word about it; what cannot be honoured is refused, with the way
// out. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "environments/egress.h"

namespace ez::environments {

struct DevContainer {
  std::string image;               // empty: the machine's own programs
  std::string folder;              // where the repository is to be; empty: not said
  std::string setup;               // a shell script, for once; empty: none
  std::string start;               // for each time that an attempt begins; empty: none
  std::vector<std::string> notes;  // for people: a line for each member that has no effect

  // Its variables over those of the image, which they may use.
  [[nodiscard]] Variables environment(const Variables& of_image) const;
  Variables variables;  // as written, with ${containerEnv:NAME} in them
};

// `text`: JSON with comments. `repository`: the name of the repository's folder, which the file may use.
// `image_given`: an image is named beside the file, and is taken to hold what the file would build.
// JSON_INVALID, with the place; INVALID_ARGUMENT: what cannot be honoured.
[[nodiscard]] Result<DevContainer> read_devcontainer(std::string_view text, std::string_view repository,
                                                     bool image_given = false);

}  // namespace ez::environments
