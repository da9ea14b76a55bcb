// Step: the runner does the task, and fixes what a check has found.
#pragma once

#include "runners/work/runner.h"
#include "sandbox/timed_step.h"

namespace ez::agents {

class WorkStep {
 public:
  // The runner and the request's place outlive it.
  WorkStep(Runner& runner, RunnerRequest request) : runner_(runner), request_(std::move(request)) {}
  WorkStep(const WorkStep&) = delete;
  WorkStep& operator=(const WorkStep&) = delete;

  [[nodiscard]] Status run() {
    TimedStep step("agent", request_.place.item().agent_type);
    return step.ends_with(runner_.work(request_, response));
  }
  [[nodiscard]] Result<bool> fix(const Error& failure, const std::string& text) {
    TimedStep step("agent", request_.place.item().agent_type);
    return step.ends_with(runner_.fix(request_, response, failure, text));
  }
  [[nodiscard]] Status hear() {
    TimedStep step("agent", request_.place.item().agent_type);
    return step.ends_with(runner_.hear(request_, response));
  }
  // Once, however it ended. Nothing runs in the place afterwards.
  void finish() {
    request_.place.stop();
    runner_.finish(request_, response);
  }

  RunnerResponse response;

 private:
  Runner& runner_;
  const RunnerRequest request_;
};

}  // namespace ez::agents
