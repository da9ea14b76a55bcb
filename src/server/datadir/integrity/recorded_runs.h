// The runs of a data directory on which no server runs, read from its log and history without changing them.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/state.h"
#include "log/log.h"
#include "security/crypto/keyring.h"

namespace ez::datadir {

struct RecordedRuns {
  std::uint64_t next_run = 1;
  std::vector<RunId> strays;  // in history, but by the log they have not ended, or never began
  std::vector<std::pair<std::string, std::string>> workflow_files;  // the blob's owner, and its hash
};

// `visit` gets every run once; `in_history` says whether its references must have been written. A history
// that cannot be read is passed over. Errors: those of the log, DATA_DIR_LOCKED.
[[nodiscard]] Result<RecordedRuns> read_recorded_runs(
    const std::string& data, const security::Keyring* keys,
    const std::function<void(const core::Run& run, bool in_history)>& visit);
// The same with a log that is open and has not been started. It must not be polled afterwards.
[[nodiscard]] Result<RecordedRuns> replay_recorded_runs(
    const std::string& data, log::Log& commands, const security::Keyring* keys,
    const std::function<void(const core::Run& run, bool in_history)>& visit);

}  // namespace ez::datadir
