// Tells what the author of a job replies to a message from its summary of the work. Its last answer is a
// reply if no file has changed since it got the message (ADR 309).
//
// Threads: the attempt's.
#pragma once

#include "runners/conversation/conversation.h"

namespace ez::agents {

class Replies {
 public:
  // All three outlive it, and the request has a conversation.
  Replies(Runner& agent, const RunnerRequest& request, RunnerResponse& response);
  Replies(const Replies&) = delete;
  Replies& operator=(const Replies&) = delete;

  // The message of a follow-up, on work whose output was `earlier`.
  [[nodiscard]] Status note_follow_up(const Value& earlier);
  // After a turn, sets `summary` and `reply` of the output. `earlier` is the output before that turn. An
  // agent that has only replied so far is asked for its summary.
  [[nodiscard]] Status sort_answer(const Value& earlier);

 private:
  [[nodiscard]] Status note_message();
  [[nodiscard]] Status ask_for_summary();
  void add_reply(std::string_view text);

  Runner& agent_;
  const RunnerRequest& request_;
  RunnerResponse& response_;
  std::optional<std::string> tree_at_message_;  // of this turn's last one; empty: nothing was changed yet
  Value followed_;                              // the summary of the run before
};

}  // namespace ez::agents
