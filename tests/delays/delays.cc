// Preloaded by scripts/delayed: holds threads up at disk syncs and where they hand work to one another.
// EZ_DELAY_SEED chooses where and for how long. Only ez and its test programs are delayed.
#include <dlfcn.h>
#include <poll.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <string_view>

namespace {

struct Kind {
  uint64_t one_in;
  uint64_t longest_us;
};
constexpr Kind kSync{2, 250'000};
constexpr Kind kHandOver{16, 30'000};
// A thread loses this much at once, and a fifth of its time in the long run, so that tests of load still end.
constexpr int64_t kBurstUs = 1'000'000;
constexpr int64_t kShare = 5;

uint64_t seed = 0;  // 0 in other programs
std::atomic<uint64_t> threads{0};
thread_local uint64_t state = 0;
thread_local int64_t repaid_at_us = 0;

uint64_t mixed(uint64_t value) {
  for (int round = 0; round < 3; ++round) value = (value ^ (value >> 31)) * 0x9e3779b97f4a7c15;
  return value ^ (value >> 31);
}

// The arguments count too, or every server of a suite would be held up at the same places.
[[gnu::constructor]] void choose_seed(int count, char** arguments) {
  const char* given = std::getenv("EZ_DELAY_SEED");
  const std::string_view name = program_invocation_short_name;
  if (given == nullptr || (name != "ez" && !name.ends_with("_tests"))) return;
  seed = mixed(std::strtoull(given, nullptr, 10));
  for (int at = 1; at < count; ++at)
    for (const unsigned char letter : std::string_view(arguments[at])) seed = mixed(seed + letter);
  seed |= 1;
}

int64_t draw_us(Kind kind) {
  if (seed == 0) return 0;
  if (state == 0) state = mixed(seed + ++threads);
  if (mixed(++state) % kind.one_in != 0) return 0;
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  const int64_t now_us = now.tv_sec * 1'000'000 + now.tv_nsec / 1000;
  if (repaid_at_us - now_us > kBurstUs * kShare) return 0;
  const auto delay_us = static_cast<int64_t>(mixed(++state) % kind.longest_us);
  repaid_at_us = std::max(repaid_at_us, now_us) + delay_us * kShare;
  return delay_us;
}

// Other threads can take `held` meanwhile, as they can while a woken thread waits for a core.
void hold_up(Kind kind, pthread_mutex_t* held = nullptr) {
  const timespec delay{0, draw_us(kind) * 1000};
  if (delay.tv_nsec == 0) return;
  if (held != nullptr) pthread_mutex_unlock(held);
  clock_nanosleep(CLOCK_MONOTONIC, 0, &delay, nullptr);  // leaves errno alone
  if (held != nullptr) pthread_mutex_lock(held);
}

int handed_over(int result, pthread_mutex_t* held = nullptr) {
  hold_up(kHandOver, held);
  return result;
}

template <auto& function>
auto original(const char* name) {
  static std::atomic<void*> found{nullptr};
  if (found == nullptr) found = dlsym(RTLD_NEXT, name);
  return reinterpret_cast<decltype(&function)>(found.load());
}

}  // namespace

int fsync(int fd) {
  hold_up(kSync);
  return original<fsync>(__func__)(fd);
}

int fdatasync(int fd) {
  hold_up(kSync);
  return original<fdatasync>(__func__)(fd);
}

int pthread_cond_signal(pthread_cond_t* cond) noexcept {
  return handed_over(original<pthread_cond_signal>(__func__)(cond));
}

int pthread_cond_broadcast(pthread_cond_t* cond) noexcept {
  return handed_over(original<pthread_cond_broadcast>(__func__)(cond));
}

int pthread_cond_wait(pthread_cond_t* cond, pthread_mutex_t* mutex) {
  return handed_over(original<pthread_cond_wait>(__func__)(cond, mutex), mutex);
}

int pthread_cond_clockwait(pthread_cond_t* cond, pthread_mutex_t* mutex, clockid_t clock,
                           const timespec* end) {
  return handed_over(original<pthread_cond_clockwait>(__func__)(cond, mutex, clock, end), mutex);
}

int epoll_wait(int fd, epoll_event* events, int most, int timeout) {
  return handed_over(original<epoll_wait>(__func__)(fd, events, most, timeout));
}

int ppoll(pollfd* fds, nfds_t count, const timespec* timeout, const sigset_t* signals) {
  return handed_over(original<ppoll>(__func__)(fds, count, timeout, signals));
}

int poll(pollfd* fds, nfds_t count, int timeout) {
  return handed_over(original<poll>(__func__)(fds, count, timeout));
}
