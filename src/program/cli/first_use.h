// For commands that may be the first thing that somebody gives to ez: a secret, a lesson.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// Where no server is named and there is no data directory, a server makes it what it has to be.
[[nodiscard]] Status create_data_directory(Session& session, const Arguments& arguments);

}  // namespace ez::cli
