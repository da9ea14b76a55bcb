// The settings files that `ez up` was given, kept in the data directory for the runs that it leaves live.
// Without them, a server that a command starts later would send those runs to another provider.
#pragma once

#include <string>

#include "config/options.h"

namespace ez::app {

void keep_settings(const config::ServeOptions& options);
void forget_settings(const std::string& data);
// Unchanged for a server that a person starts.
[[nodiscard]] config::ServeOptions with_kept_settings(config::ServeOptions options);

}  // namespace ez::app
