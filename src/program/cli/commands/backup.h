// `ez backup` and `ez restore`, and the options with which other commands back up.
#pragma once

#include "cli/session.h"

namespace ez::cli {

[[nodiscard]] std::vector<Command> backup_commands();
// --backup, --backup-key, --backup-every and --backup-keep. INVALID_ARGUMENT.
[[nodiscard]] Result<config::BackupSchedule> read_backup_schedule(const Arguments& arguments);
// For people: what was backed up, and what was not.
[[nodiscard]] std::string backup_text(const Value& backup);

}  // namespace ez::cli
