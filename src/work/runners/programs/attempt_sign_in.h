// The sign-in of a command-line agent over the lives of one attempt. Every token that the agent can read is
// guarded as a secret of the attempt. For a type without `sign_in` it does nothing.
//
// Threads: the attempt's.
#pragma once

#include <list>

#include "runners/programs/agent_sign_in.h"
#include "runners/sign_in/shown_sign_in.h"
#include "runners/work/runner.h"

namespace ez::agents {

class AttemptSignIn {
 public:
  AttemptSignIn(Workplace& place, const orchestration::AgentType& type, RunnerResponse& response)
      : place_(place), type_(type), response_(response) {}

  // Before a life. With SIGN_IN_MISSING, here and in end_life(), the response says whether the task waits.
  [[nodiscard]] Status show_in(SandboxSpec& spec);
  // When the program has printed its first line, or has ended.
  void withdraw();
  // Often during a life, and once at its end; an error stops it.
  [[nodiscard]] Status follow();
  // Takes the sign-in out of the task's home. True: the life failed because its token had ended, and the next
  // one has a new token. `has_worked`: its model answered.
  [[nodiscard]] Result<bool> end_life(const Status& lived, bool has_worked);

 private:
  [[nodiscard]] Result<AgentSignIn> find() const;
  [[nodiscard]] Status guard(const std::vector<std::string>& tokens);
  [[nodiscard]] Error put_off(const Error& error);

  Workplace& place_;
  const orchestration::AgentType& type_;
  RunnerResponse& response_;
  AgentFolders folders_;
  std::list<ShownSignIn> shown_;
  std::string guarded_;  // a token a line
  int idle_renewals_ = 0;
};

}  // namespace ez::agents
