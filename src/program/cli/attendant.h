// Between a followed run's dialogue and the server: fetches what tasks ask, and sends the replies. It has a
// thread of its own, so a slow server holds up neither keys nor Ctrl-C.
#pragma once

#include <condition_variable>
#include <deque>
#include <thread>

#include "cli/dialogue.h"
#include "cli/follow.h"
#include "cli/follow_state.h"

namespace ez::cli {

class Attendant {
 public:
  // The state's lock guards the dialogue too.
  Attendant(FollowState& state, Dialogue& dialogue, const FollowChoice& choice);
  // The calls of the API have to be cancelled before.
  ~Attendant();

  // The picture or the dialogue has changed.
  void wake() { wake_.notify_all(); }
  // With the lock.
  void send(PersonReply reply);
  // Gives replies that are under way a moment to be confirmed. Without the lock.
  void drain(std::chrono::seconds most);

 private:
  using Lock = std::unique_lock<std::mutex>;

  void work();
  [[nodiscard]] const TaskPicture* next_task() const;
  void post_reply(Lock& lock);
  [[nodiscard]] bool attend_to(const TaskPicture& task, Lock& lock);
  void take_default(const TaskPicture& task, const PersonRequest& request);

  FollowState& state_;
  Dialogue& dialogue_;
  const FollowChoice& choice_;
  std::condition_variable wake_;
  std::deque<PersonReply> replies_;
  std::string defaulted_;  // the task whose default is under way
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace ez::cli
