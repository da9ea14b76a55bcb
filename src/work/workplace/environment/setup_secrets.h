// SetupSecrets: what `environment.secrets` names. They are fetched only when a setup runs, are given to
// nothing else, and are cut out of its output and of the files that it leaves.
//
// Threads: one at a time.
#pragma once

#include <string>

#include "workplace/environment/environment_plan.h"
#include "workplace/job/attempt_secrets.h"

namespace ez::agents {

class SetupSecrets {
 public:
  // `source`: null where there is no lease; the setup then runs without them. The errors of the source.
  [[nodiscard]] Status load(SecretPort* source, const protocol::WorkItem& item, const EnvironmentPlan& plan,
                            LogSpool& log, const Cancellation& cancel);
  // Null: there are none.
  [[nodiscard]] const AttemptSecrets* get() const { return loaded_ ? &secrets_ : nullptr; }
  // From all files below these folders, in which no process may be alive. ENVIRONMENT_FAILED, IO_FAILED.
  [[nodiscard]] Status cut_from(const std::vector<std::string>& folders, LogSpool& log) const;

 private:
  AttemptSecrets secrets_;
  bool loaded_ = false;
};

}  // namespace ez::agents
