// The set-up job at the command line: for `ez env setup`, and as an offer of `ez do` and `ez review`.
#pragma once

#include "cli/do_job.h"

namespace ez::cli {

struct SetupOrder {
  jobs::Request request;  // with a jobs::Setup and its agent
  std::string top;
  bool commits = false;       // without a question
  bool only_accepts = false;  // the working tree and the branch stay as they are
};

struct SetupEnd {
  int status = kExitOk;
  bool is_accepted = false;  // the check is worth another try
};

// Runs the job, shows the accepted file, and writes and commits it as the person says.
[[nodiscard]] Result<SetupEnd> set_project_up(Session& session, const Arguments& given,
                                              const SetupOrder& order);

inline constexpr int kMaxCures = 3;  // that one command offers

// Nullopt: that run of `ez do` has not ended for this reason.
[[nodiscard]] std::optional<std::string> why_check_cannot_run(Api& api, const std::string& run);
// After such a run, whose request is in `order`: the consent that `cause` names, or else the set-up job. Asks
// at a terminal; elsewhere it names the command.
[[nodiscard]] Result<SetupEnd> offer_cure(Session& session, const Arguments& given, SetupOrder order,
                                          const std::string& cause);

}  // namespace ez::cli
