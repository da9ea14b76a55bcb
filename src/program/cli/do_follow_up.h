// `ez do --continue`: the message goes to the agent of an earlier job.
#pragma once

#include "cli/commands/run_file.h"
#include "cli/do_message.h"

namespace ez::cli {

struct EarlierJob {
  std::string run;
  std::string check;  // empty: it has none
  std::string agent;  // "type" or "type/model"
  bool pull_request = false;
};

// That of --run, or the latest of the repository here. No server is started. RUN_NOT_FOUND, WRONG_STATE, and
// INVALID_ARGUMENT for options that only a new job takes.
[[nodiscard]] Result<EarlierJob> find_earlier_job(const Session& session, const Arguments& given);

using FollowUpEnding = std::function<Result<int>(Api& api, const std::string& run)>;

// Follows the run in which the job goes on, unless `given` has `detach`.
[[nodiscard]] Result<int> follow_up_job(Session& session, const Arguments& given, const EarlierJob& job,
                                        const DoMessage& message, const std::string& top,
                                        const FollowUpEnding& ending);

}  // namespace ez::cli
