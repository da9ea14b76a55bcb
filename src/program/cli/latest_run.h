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

// A sentence, if the arguments name no server, and a job of another repository than the one here.
[[nodiscard]] std::string job_of_elsewhere(const Session& session, const Arguments& arguments);

inline constexpr OperandSpec kRunOrLatest{"RUN", "the run, for example r12 (this repository's latest)",
                                          false};

// For a command that only reads, and has the operand kRunOrLatest.
template <auto kCommand>
Result<int> on_latest_run(Session& session, const Arguments& given) {
  EZ_ASSIGN(const Arguments arguments, with_latest_run(session, given));
  return kCommand(session, arguments);
}

}  // namespace ez::cli
