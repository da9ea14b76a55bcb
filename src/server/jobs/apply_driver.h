// The person's half of an apply: it carries out what jobs/apply_prepare.h decides, with their credentials and
// their git (ADR 307). The terminal runs it, and the server does for the console.
#pragma once

#include "jobs/apply_progress.h"

namespace ez::jobs {

class ApplyHost {
 public:
  virtual ~ApplyHost() = default;
  [[nodiscard]] virtual Result<Value> get(const std::string& target) = 0;
  [[nodiscard]] virtual Result<Value> post(const std::string& target, const Value& body) = 0;
  [[nodiscard]] virtual Status prepare(ApplyProgress& progress) = 0;
  // Before each wait: for the checkout's turn, a check or an agent.
  [[nodiscard]] virtual Status begin_wait(const ApplyProgress& progress) = 0;
  // May show the run until it has ended or needs a person. False: the driver polls it.
  [[nodiscard]] virtual Result<bool> follow(const ApplyProgress&) { return false; }
  // True: the driver returns and cancels nothing, so that the last wait can be resumed.
  [[nodiscard]] virtual bool is_stopping() const { return false; }
};

// Blocks until every job has its answer; an error is also the answer of those that had none. Applies of one
// checkout take turns. A wait lasts a day at most.
[[nodiscard]] Status drive_apply(ApplyHost& host, ApplyProgress& progress);

}  // namespace ez::jobs
