#include "sandbox/timed_step.h"

#include <utility>
#include "base/clock.h"
#include "protocol/task_result.h"

namespace ez::agents {
namespace {

// Tools and commands leave room for the check and the commit that come after them.
constexpr int kMaxInnerSteps = protocol::kMaxResultSpans - 50;

thread_local StepRecorder* step_recorder = nullptr;

}  // namespace

StepRecorder::StepRecorder()
    : outer_(std::exchange(step_recorder, this)),
      epoch_us_(system_clock().now_ms() * 1000 - system_clock().monotonic_us()) {}

StepRecorder::~StepRecorder() { step_recorder = outer_; }

std::int64_t StepRecorder::now_us() const { return epoch_us_ + system_clock().monotonic_us(); }

TimedStep::TimedStep(std::string_view step, std::string_view subject) {
  if (step_recorder == nullptr) return;
  if (step_recorder->begun_ >= (step_recorder->innermost_ == 0 ? protocol::kMaxResultSpans : kMaxInnerSteps))
    return;
  recorder_ = step_recorder;
  const int id = ++recorder_->begun_;
  parent_ = std::exchange(recorder_->innermost_, id);
  span_ = Value::Map{{"id", id}, {"parent", parent_}, {"step", step}, {"start_us", recorder_->now_us()}};
  if (!subject.empty()) span_.set("subject", subject);
}

void TimedStep::end() {
  if (recorder_ == nullptr) return;
  span_.set("end_us", recorder_->now_us());
  recorder_->spans_.push(std::move(span_));
  recorder_->innermost_ = parent_;
  recorder_ = nullptr;
}

}  // namespace ez::agents
