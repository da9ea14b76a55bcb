#include "runners/conversation/check_turns.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kTurnLook{100};

}  // namespace

CheckTurns::CheckTurns(const Workplace& place)
    : pipe_path_(place.ez_dir() + "/checks/.turn"), go_path_(place.ez_dir() + "/checks/.go") {
  if (::mkfifo(pipe_path_.c_str(), 0600) != 0) return;
  pipe_ = UniqueFd(::open(pipe_path_.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  if (!pipe_.valid()) {
    ::unlink(pipe_path_.c_str());
    return;
  }
  server_ = std::thread([this, &sandbox = place.job().host.sandbox] { serve(sandbox); });
}

CheckTurns::~CheckTurns() {
  if (!server_.joinable()) return;
  stop_.cancel();
  server_.join();
  ::unlink(pipe_path_.c_str());
}

// Without a writer, a pipe is at its end.
bool CheckTurns::is_check_running() const {
  char byte = 0;
  return ::read(pipe_.get(), &byte, 1) != 0;
}

void CheckTurns::serve(const Sandbox& sandbox) const {
  while (!stop_.wait_for(kTurnLook)) {
    if (!is_check_running()) continue;
    const auto turn = sandbox.take_turn(CoreWait::kInLine, &stop_);
    if (!write_file(go_path_, "").ok()) continue;
    while (is_check_running() && !stop_.wait_for(kTurnLook)) {
    }
    ::unlink(go_path_.c_str());
  }
}

}  // namespace ez::agents
