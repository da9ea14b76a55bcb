// What an ACP agent reports during a turn (session/update, and the answer to session/prompt), as log lines,
// transcript and CliReport. Text comes in chunks, which are joined first so that secrets are found in it.
//
// Threads: one at a time.
#pragma once

#include <map>

#include "runners/conversation/conversation.h"
#include "runners/programs/cli_events.h"

namespace ez::agents {

class AcpEvents : public CliEvents {
 public:
  AcpEvents(AttemptLog& log, Conversation& talk) : CliEvents(log, talk.transcript()), talk_(talk) {}
  void end() override { flush_chunks(); }

 protected:
  void take_update(const Value& message);
  void take_call(const Value& call);
  void take_result(const Value& result);
  void take_failure(std::string reason, const std::string& text);
  void record(const Value& message);
  void flush_chunks();

 private:
  struct OpenCall {
    std::string title;
    bool shown = false;  // with its input
  };
  void take_cost(const Value& cost);

  const Conversation& talk_;
  std::map<std::string, OpenCall> open_calls_;  // by the hash of their id
  std::string chunks_;
  bool chunks_are_thought_ = false;
  std::string said_;  // since its last call
};

}  // namespace ez::agents
