// One sign-in file in a task's home, for one life of its agent. The task gets a copy without a single-use
// refresh token, which follows the person's file; nothing that the task writes goes back. A file of unknown
// format is mounted instead, since only the task's program can renew it.
//
// Threads: one at a time. A renewal that becomes due runs on a thread of its own.
#pragma once

#include <functional>
#include <future>

#include "base/cancellation.h"
#include "runners/sign_in/sign_in_file.h"
#include "sandbox/sandbox.h"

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

  // `home`: the task's, on this machine. SIGN_IN_MISSING, ENVIRONMENT_FAILED, TASK_CANCELLED, IO_FAILED.
  [[nodiscard]] Status show_in(SandboxSpec& spec, const std::string& home, const Cancellation& cancel);
  // Often while the agent lives, and once after its end. Errors: those of the guard.
  [[nodiscard]] Status follow();
  // After a life that failed with these words. True: its token had ended and there is a new one. False: the
  // sign-in was not the cause. SIGN_IN_MISSING, TASK_CANCELLED.
  [[nodiscard]] Result<bool> recover(std::string_view said, const Cancellation& cancel);
  [[nodiscard]] const SignInFile& file() const { return file_; }

 private:
  void take(SignInState state);
  [[nodiscard]] std::string name() const { return file_.entry.substr(file_.entry.rfind('/') + 1); }
  [[nodiscard]] Status write_copy(const std::string& text) const;

  const SignInFile file_;
  const std::string search_path_;
  const Guard guard_;
  std::string home_;
  UniqueFd folder_;  // of the copy; the task may put links on the path to it
  SignInState first_;
  SignInState shown_;
  std::string tried_;  // the access token whose renewal was last begun
  Cancellation ended_;
  std::future<void> renewal_;  // first to end
};

// Whether the program's error says that its token was refused.
[[nodiscard]] bool names_refusal(const SignInVendor& vendor, std::string_view said);

}  // namespace ez::agents
