#include "app/idle_watch.h"

#include <unistd.h>

#include <charconv>
#include <cstdlib>

namespace ez::app {
namespace {

std::chrono::seconds idle_patience() {
  const char* set = std::getenv("EZ_IDLE_SECONDS");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  const std::string_view text = set == nullptr ? "" : set;
  unsigned seconds = 60;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return std::chrono::seconds(seconds);
}

}  // namespace

IdleWatch::IdleWatch() : starter_(::getppid()), patience_(idle_patience()) {}

void IdleWatch::note_request(std::string_view route) {
  const bool of_worker = route == "/v1/work" || route == "/v1/health" || route.starts_with("/v1/work/") ||
                         route.starts_with("/v1/agents/");
  if (!of_worker) asked_ = true;
}

bool IdleWatch::may_end(bool needed) {
  const auto now = std::chrono::steady_clock::now();
  if (asked_.exchange(false) || needed || ::getppid() == starter_) since_ = now;
  return patience_.count() > 0 && now - since_ >= patience_;
}

}  // namespace ez::app
