// Follows the logs of the tasks at work, each on a thread of its own, and keeps their activity in the
// picture. Its methods are for one thread.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <map>
#include <thread>

#include "cli/follow_state.h"

namespace ez::cli {

class StepStreams {
 public:
  using OnStep = std::function<void(const TaskPicture&, const LogStep&)>;  // called with the lock

  StepStreams(FollowState& state, OnStep on_step) : state_(state), on_step_(std::move(on_step)) {}
  // The calls of the API have to be cancelled before.
  ~StepStreams();

  // Starts on attempts that have begun. With the lock.
  void update();
  // Gives the last lines of attempts that are over a moment to arrive. Without the lock.
  void drain();

 private:
  struct Stream {
    std::string task;
    std::int64_t attempt = 0;
    bool ended = false;
    std::thread thread = {};
  };
  void read(Stream& stream);

  FollowState& state_;
  const OnStep on_step_;
  std::condition_variable ended_;
  std::list<Stream> streams_;
  std::map<std::string, std::int64_t> begun_;  // the latest attempt of each task that was followed
};

}  // namespace ez::cli
