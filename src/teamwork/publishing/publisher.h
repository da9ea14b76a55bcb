// Publisher: ends the waits of runs that publish (orchestration/publishing.h), each by one signal.
//
// What may pass is tried again with growing pauses; anything else pauses the task for a person. A paused run
// is still watched, and ends when its requests have; one that was closed unmerged cancels the run.
// Thread-safe; four runs are served at a time.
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
  // `done` gets {run, state, problem, requests}. The forge is asked about requests that outlived the run.
  void show(const Cow<core::Run>& run, const std::function<void(const Value&)>& done);
  // For a run that has ended; `done` gets the view. Errors: WRONG_STATE, OVERLOADED.
  [[nodiscard]] Status publish_ended(const Cow<core::Run>& run, const Value& rules,
                                     std::function<void(Result<Value>)> done);

 private:
  class Wait;
  struct Watched {
    Value requests;
    std::string problem;
  };

  [[nodiscard]] Value view(const core::Run& run) const;

  const Ports& ports_;
  mutable std::mutex mutex_;
  std::map<RunId, Watched> watched_;
  Jobs jobs_{4};
};

}  // namespace ez::teamwork
