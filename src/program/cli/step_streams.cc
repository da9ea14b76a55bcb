#include "cli/step_streams.h"

#include <algorithm>

#include "cli/log_steps.h"
#include "cli/session.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxStepStreams = 16;
constexpr std::chrono::milliseconds kStepDrainTime{200};

}  // namespace

StepStreams::~StepStreams() {
  for (Stream& stream : streams_) stream.thread.join();
}

void StepStreams::update() {
  for (Stream& stream : streams_) {
    if (stream.ended) stream.thread.join();
  }
  streams_.remove_if([](const Stream& stream) { return stream.ended; });
  for (const TaskPicture& task : state_.picture.tasks) {
    if (streams_.size() == kMaxStepStreams) return;
    if (state_.picture.is_change_job() && !task.group.empty()) continue;  // too many to read along
    if (!is_at_work(task) || std::exchange(begun_[task.id], task.attempt) == task.attempt) continue;
    Stream& stream = streams_.emplace_back(Stream{task.id, task.attempt});
    stream.thread = std::thread([this, &stream] { read(stream); });
  }
}

void StepStreams::drain() {
  std::unique_lock lock(state_.mutex);
  ended_.wait_for(lock, kStepDrainTime, [&] { return std::ranges::all_of(streams_, &Stream::ended); });
}

void StepStreams::read(Stream& stream) {
  StepReader reader;
  const std::string target =
      task_target(state_.run, stream.task, "/attempts/" + std::to_string(stream.attempt) + "/logs");
  // Without its log, a task is still shown by its state.
  (void)state_.api.stream(target, "", [&](const ApiEvent& event) {
    if (event.name != "log") return event.name != "end";
    const std::vector<LogStep> steps = reader.take(event.data, system_clock().now_ms());
    const std::lock_guard lock(state_.mutex);
    TaskPicture& task = *state_.picture.find(stream.task);
    if (task.attempt == stream.attempt) task.activity = reader.activity();
    for (const LogStep& step : steps) on_step_(task, step);
    state_.signals.wake();
    return true;
  });
  const std::lock_guard lock(state_.mutex);
  stream.ended = true;
  ended_.notify_all();
}

}  // namespace ez::cli
