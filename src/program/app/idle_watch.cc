#include "app/idle_watch.h"

#include <unistd.h>

#include <charconv>
#include <cstdlib>

namespace ez::app {
namespace {

constexpr unsigned kIdleSeconds = 60, kIdleSecondsWithConsole = 8 * 3600;

std::chrono::seconds idle_patience(unsigned seconds) {
  const char* set = std::getenv("EZ_IDLE_SECONDS");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  const std::string_view text = set == nullptr ? "" : set;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return std::chrono::seconds(seconds);
}

}  // namespace

IdleWatch::IdleWatch() : starter_(::getppid()) {}

void IdleWatch::note_request(std::string_view route) {
  const bool of_worker = route == "/v1/work" || route == "/v1/health" || route.starts_with("/v1/work/") ||
                         route.starts_with("/v1/agents/");
  if (!of_worker) asked_ = true;
  if (route == "/v1/waiting") has_console_ = true;  // each of its pages asks
}

bool IdleWatch::may_end(bool needed) {
  const auto now = std::chrono::steady_clock::now();
  if (asked_.exchange(false) || needed || ::getppid() == starter_) since_ = now;
  const auto patience = idle_patience(has_console_ ? kIdleSecondsWithConsole : kIdleSeconds);
  return patience.count() > 0 && now - since_ >= patience;
}

}  // namespace ez::app
