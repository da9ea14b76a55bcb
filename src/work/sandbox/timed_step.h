// Steps of an attempt, timed for its trace. They go to the server with the result (`spans`), and hold names
// and numbers only: nothing that a command or a model has said.
//
// A StepRecorder takes the TimedSteps of its own thread and of its step_thread()s; without one they do
// nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include "base/value.h"

namespace ez::agents {

class StepRecorder {
 public:
  StepRecorder();
  ~StepRecorder();
  StepRecorder(const StepRecorder&) = delete;
  StepRecorder& operator=(const StepRecorder&) = delete;

  // Null when there were none.
  [[nodiscard]] Value spans() const { return spans_; }

 private:
  friend class TimedStep;
  [[nodiscard]] std::int64_t now_us() const;

  StepRecorder* const outer_;
  const int outer_step_;
  const std::int64_t epoch_us_;  // wall time minus monotonic time
  std::mutex mutex_;
  int begun_ = 0;
  Value spans_;
};

class TimedStep {
 public:
  // `step`: environment, workspace, agent, sandbox, tool, verify, commit, vote. `subject`: which agent or
  // tool.
  explicit TimedStep(std::string_view step, std::string_view subject = {});
  ~TimedStep() { end(); }
  TimedStep(const TimedStep&) = delete;
  TimedStep& operator=(const TimedStep&) = delete;

  void fail(std::string_view code) { span_.set("error", code); }
  void end();
  // TimedStep(…).ends_with(work()) times the work, and hands its Status or Result on.
  template <typename Outcome>
  [[nodiscard]] Outcome ends_with(Outcome outcome) {
    if (!outcome.ok()) fail(outcome.error().name());
    end();
    return outcome;
  }

 private:
  StepRecorder* recorder_ = nullptr;
  int parent_ = 0;
  Value span_;
};

// Does `work` as a step below the caller's present one. The caller joins it before its recorder ends.
[[nodiscard]] std::thread step_thread(std::string step, std::function<void()> work);

}  // namespace ez::agents
