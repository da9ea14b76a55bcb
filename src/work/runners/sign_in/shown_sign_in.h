// One sign-in file, for one life of an agent. The program gets it without a single-use refresh token, and
// nothing that the task writes goes back. When the token ends, the life does, and the next has a new one.
// A program that shares its sandbox with its commands gets a copy in its home. A file of unknown format is
// mounted instead, since only the task's program can renew it.
//
// Threads: one at a time.
#pragma once

#include <functional>

#include "base/cancellation.h"
#include "runners/sign_in/hand_over.h"

namespace ez::agents {

class ShownSignIn {
 public:
  // Is given each token before the task can read it, and those that the task obtains.
  using Guard = std::function<Status(const std::vector<std::string>& tokens)>;

  ShownSignIn(SignInFile file, std::string search_path, Guard guard)
      : file_(std::move(file)), search_path_(std::move(search_path)), guard_(std::move(guard)) {}
  ~ShownSignIn();  // removes the copy
  ShownSignIn(const ShownSignIn&) = delete;
  ShownSignIn& operator=(const ShownSignIn&) = delete;

  // SIGN_IN_MISSING, ENVIRONMENT_FAILED, TASK_CANCELLED, IO_FAILED.
  [[nodiscard]] Status show_in(SandboxSpec& spec, const AgentFolders& folders, const Cancellation& cancel);
  // Often while the agent lives, and once after its end. Errors: those of the guard.
  [[nodiscard]] Status follow();
  // After a life that failed with these words. True: its token had ended and there is a new one. False: the
  // sign-in was not the cause. SIGN_IN_MISSING, TASK_CANCELLED.
  [[nodiscard]] Result<bool> recover(std::string_view said, const Cancellation& cancel);
  [[nodiscard]] const SignInFile& file() const { return file_; }

 private:
  [[nodiscard]] std::string name() const { return file_.entry.substr(file_.entry.rfind('/') + 1); }

  const SignInFile file_;
  const std::string search_path_;
  const Guard guard_;
  std::string home_;  // that has the copy
  bool is_apart_ = false;
  UniqueFd folder_;  // of the copy; the task may put links on the path to it
  SignInState shown_;
};

// Whether the program's error says that its token was refused.
[[nodiscard]] bool names_refusal(const SignInVendor& vendor, std::string_view said);

}  // namespace ez::agents
