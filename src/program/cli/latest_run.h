// The run that is meant when a command names none.
#pragma once

#include <functional>

#include "cli/session.h"

namespace ez::cli {

using RunTest = std::function<bool(const Value& summary)>;

// The summary of the newest run on the repository here, by its folder or one of its remotes; outside a
// repository, of the newest run. RUN_NOT_FOUND when none of the newest 200 is one.
[[nodiscard]] Result<Value> latest_run(Api& api, const RunTest& wanted = {});

// Adds the latest run as that operand if it is missing, and says so on standard error.
[[nodiscard]] Result<Arguments> with_latest_run(Session& session, Arguments arguments,
                                                std::string_view operand = "RUN", const RunTest& wanted = {});

// Before a command that names a run and no server. Says so on standard error if that is a job of another
// repository, or one that has gone on in a later run. Commands that act on a job get its newest run.
void heed_job_name(const Session& session, std::string_view command, Arguments& arguments);

inline constexpr OperandSpec kRunOrLatest{"RUN", "the run, for example r12 (this repository's latest)",
                                          false};

// For a command that only reads, and has the operand kRunOrLatest.
template <auto kCommand>
Result<int> on_latest_run(Session& session, const Arguments& given) {
  EZ_ASSIGN(const Arguments arguments, with_latest_run(session, given));
  return kCommand(session, arguments);
}

}  // namespace ez::cli
