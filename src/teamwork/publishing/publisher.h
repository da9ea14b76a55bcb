// Publisher: ends the waits of runs that publish (orchestration/publishing.h), each by one signal.
//
// What may pass is tried again with growing pauses; anything else pauses the task for a person. A paused run
// is still watched, and ends when its requests have. Thread-safe; four runs are served at a time.
#pragma once

#include "teamwork/jobs.h"
#include "teamwork/ports.h"

namespace ez::teamwork {

class Publisher {
 public:
  explicit Publisher(const Ports& ports) : ports_(ports) {}
  void start() { jobs_.start(); }
  void stop() { jobs_.stop(); }

  // None of these waits.
  void look_at(RunId run);
  void repository_changed(const std::string& url);
  // {run, state, problem, requests}.
  [[nodiscard]] Value view(const core::Run& run) const;
  // For a run that has ended; `done` gets the view. Errors: WRONG_STATE, OVERLOADED.
  [[nodiscard]] Status publish_ended(const Cow<core::Run>& run, const Value& rules,
                                     std::function<void(Result<Value>)> done);

 private:
  class Wait;
  struct Watched {
    Value requests;
    std::string problem;
  };

  const Ports& ports_;
  mutable std::mutex mutex_;
  std::map<RunId, Watched> watched_;
  Jobs jobs_{4};
};

}  // namespace ez::teamwork
