#include "sandbox/timed_step.h"

#include <utility>
#include "base/clock.h"
#include "protocol/task_result.h"

namespace ez::agents {
namespace {

// Tools and commands leave room for the check and the commit that come after them.
constexpr int kMaxInnerSteps = protocol::kMaxResultSpans - 50;

thread_local StepRecorder* step_recorder = nullptr;
thread_local int innermost_step = 0;

}  // namespace

StepRecorder::StepRecorder()
    : outer_(std::exchange(step_recorder, this)),
      outer_step_(std::exchange(innermost_step, 0)),
      epoch_us_(system_clock().now_ms() * 1000 - system_clock().monotonic_us()) {}

StepRecorder::~StepRecorder() {
  step_recorder = outer_;
  innermost_step = outer_step_;
}

std::int64_t StepRecorder::now_us() const { return epoch_us_ + system_clock().monotonic_us(); }

TimedStep::TimedStep(std::string_view step, std::string_view subject) {
  if (step_recorder == nullptr) return;
  const std::lock_guard lock(step_recorder->mutex_);
  if (step_recorder->begun_ >= (innermost_step == 0 ? protocol::kMaxResultSpans : kMaxInnerSteps)) return;
  recorder_ = step_recorder;
  const int id = ++recorder_->begun_;
  parent_ = std::exchange(innermost_step, id);
  span_ = Value::Map{{"id", id}, {"parent", parent_}, {"step", step}, {"start_us", recorder_->now_us()}};
  if (!subject.empty()) span_.set("subject", subject);
}

void TimedStep::end() {
  if (recorder_ == nullptr) return;
  span_.set("end_us", recorder_->now_us());
  const std::lock_guard lock(recorder_->mutex_);
  recorder_->spans_.push(std::move(span_));
  innermost_step = parent_;
  recorder_ = nullptr;
}

std::thread step_thread(std::string step, std::function<void()> work) {
  return std::thread(
      [recorder = step_recorder, parent = innermost_step, name = std::move(step), run = std::move(work)] {
        step_recorder = recorder;
        innermost_step = parent;
        const TimedStep timed(name);
        run();
      });
}

}  // namespace ez::agents
