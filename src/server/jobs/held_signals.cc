#include "jobs/held_signals.h"

#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdio>
#include <mutex>

#include "base/ascii.h"
#include "base/display_text.h"

namespace ez::jobs {
namespace {

std::atomic<int> held_signal{0};
std::mutex holders_mutex;
int signal_holders = 0;

Cancellation& interruption_by_signal() {
  static Cancellation interruption;
  return interruption;
}

extern "C" void hold_signal(int number) {
  held_signal.store(number);
  interruption_by_signal().cancel();
}

void replace_stop_handlers(void (*from)(int), void (*to)(int)) {
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction action{};
    if (::sigaction(number, nullptr, &action) == 0 && action.sa_handler == from) std::signal(number, to);
  }
}

}  // namespace

HeldSignals::HeldSignals() {
  interruption_by_signal();  // the handler must not be the one that constructs it
  const std::lock_guard lock(holders_mutex);
  if (signal_holders++ == 0) replace_stop_handlers(SIG_DFL, hold_signal);
}

HeldSignals::~HeldSignals() {
  const std::lock_guard lock(holders_mutex);
  if (--signal_holders > 0) return;
  replace_stop_handlers(hold_signal, SIG_DFL);
  if (const int number = held_signal.load()) ::kill(::getpid(), number);
}

const Cancellation& HeldSignals::interruption() { return interruption_by_signal(); }

void HeldSignals::say_if_interrupted(std::string_view text) {
  if (interruption().cancelled())
    std::fputs(("\nInterrupted. " + printable(strip(text)) + "\n").c_str(), stderr);
}

}  // namespace ez::jobs
