// The pictures that a goal's explorer took of the product, for its ending.
#pragma once

#include "cli/api_port.h"

namespace ez::cli {

// Saves them in the .git folder here, and names the files. Empty: there are none.
[[nodiscard]] std::string page_pictures_text(Api& api, const Value& view);

}  // namespace ez::cli
