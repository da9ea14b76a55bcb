// The console: the pages of web/ as they were built (web/dist), which the build puts into the program.
//
// They hold nothing of anybody: the page gets all that it shows from the API, with the token of who looks at
// it. So its routes are open. What a browser may do with them is closed: nothing but this server is asked, no
// other page may show them in a frame, and text never becomes markup or script.
#pragma once

#include <span>
#include <string_view>

#include "base/embedded_file.h"
#include "http/router.h"

namespace ez::api {

// Made by the build from web/dist.
[[nodiscard]] std::span<const EmbeddedFile> console_files();

void add_console_routes(http::Router& router);

}  // namespace ez::api
