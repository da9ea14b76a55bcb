// The set-up job at the command line: for `ez env setup`, and as an offer of `ez do`.
#pragma once

#include "cli/do_job.h"

namespace ez::cli {

struct SetupOrder {
  jobs::Request request;  // with a jobs::Setup, its agent and its budget
  std::string top;
  bool has_server = false;  // as for run_job()
  bool commits = false;     // without a question
};

struct SetupEnd {
  int status = kExitOk;
  bool committed = false;
};

// Runs the job, shows the accepted file, and writes and commits it as the person says.
[[nodiscard]] Result<SetupEnd> set_project_up(Session& session, const Arguments& given,
                                              const SetupOrder& order);

// Whether that run of `ez do` has ended because its check cannot work.
[[nodiscard]] bool needs_setup(Api& api, const std::string& run);
// After such a run, whose request is in `order`. Asks at a terminal; elsewhere it names the command.
[[nodiscard]] Result<SetupEnd> offer_setup(Session& session, const Arguments& given, SetupOrder order);

}  // namespace ez::cli
