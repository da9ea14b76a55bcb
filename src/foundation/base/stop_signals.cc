#include "base/stop_signals.h"

#include <poll.h>
#include <pthread.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <vector>

#include "base/check.h"

namespace ez {
namespace {

constexpr std::array<int, 3> kStopSignals{SIGTERM, SIGINT, SIGHUP};

std::atomic<const Wake*> stop_wake{nullptr};
std::atomic<int> stop_caught{0};
std::atomic<pid_t> stop_process{0};

extern "C" void catch_stop(int signal) {
  if (::getpid() != stop_process.load()) {  // a child on its way to exec: the signal is meant for it
    std::signal(signal, SIG_DFL);
    ::raise(signal);
    return;
  }
  const int saved = errno;
  stop_caught.store(signal);
  if (const Wake* wake = stop_wake.load()) wake->notify();
  errno = saved;
}

void mask_stops(int how) {
  sigset_t set;
  sigemptyset(&set);
  for (const int signal : kStopSignals) sigaddset(&set, signal);
  ::pthread_sigmask(how, &set, nullptr);
}

}  // namespace

StopSignals::StopSignals() {
  EZ_CHECK(wake_.valid(), "the kernel gives no descriptors for signals");
  std::signal(SIGPIPE, SIG_IGN);
  mask_stops(SIG_BLOCK);
  stop_process.store(::getpid());
  outer_ = stop_wake.exchange(&wake_);
  struct sigaction action {};
  action.sa_handler = catch_stop;
  action.sa_flags = SA_RESTART;
  sigemptyset(&action.sa_mask);
  for (std::size_t i = 0; i < kStopSignals.size(); ++i) ::sigaction(kStopSignals[i], &action, &former_[i]);
}

StopSignals::~StopSignals() {
  for (std::size_t i = 0; i < kStopSignals.size(); ++i) ::sigaction(kStopSignals[i], &former_[i], nullptr);
  stop_wake.store(outer_);
  if (outer_ == nullptr) mask_stops(SIG_UNBLOCK);
}

// The signals are let in only here, so they interrupt no other call and no other thread.
int StopSignals::wait_for(std::chrono::milliseconds duration, std::initializer_list<int> also) {
  std::vector<pollfd> fds{{wake_.descriptor(), POLLIN, 0}};
  for (const int fd : also) fds.push_back({fd, POLLIN, 0});
  mask_stops(SIG_UNBLOCK);
  (void)::poll(fds.data(), fds.size(), static_cast<int>(duration.count()));
  mask_stops(SIG_BLOCK);
  wake_.drain();
  return stop_caught.exchange(0);
}

void StopSignals::wake() { wake_.notify(); }

}  // namespace ez
