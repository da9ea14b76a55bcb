// Backups without a running server.
#pragma once

#include <functional>

#include "base/result.h"
#include "base/value.h"
#include "config/options.h"

namespace ez::backup {

// For cli::Ports. On the main thread, before any other has started.
[[nodiscard]] Result<Value> run_command(const config::BackupCommand& command);

// At the start, so that a member does not find out when it has to take over. INVALID_ARGUMENT.
[[nodiscard]] Status check_schedule(const config::ServeOptions& options);
// Before a single server opens its directory: backs it up if another version of ez wrote it.
[[nodiscard]] Status back_up_before_upgrade(const config::ServeOptions& options,
                                            const std::function<bool()>& stopping);

}  // namespace ez::backup
