// The task of `ez env setup`: tries what the rules have learned, and if that fails has an agent propose a
// description until one passes the trial.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskResult run_setup_task(const AttemptRequest& request,
                                                  std::unique_ptr<Runner> agent);

}  // namespace ez::agents
