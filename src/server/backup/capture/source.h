// What a backup is taken of, and the moment that it shows.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::cluster {
struct Backing;
}
namespace ez::core {
struct Frozen;
}
namespace ez::engine {
class Engine;
}

namespace ez::backup {

struct Source {
  std::string data;
  std::string version{};
  engine::Engine* engine = nullptr;     // null: no server runs, and the caller has the directory's lock
  cluster::Backing* cluster = nullptr;  // of a leader
  bool has_cluster_key = false;
  std::function<bool()> still_leads{};
  std::function<bool()> stopping{};  // any thread; for work that must not be paced
};

class Moment {
 public:
  // Calls `pin` between two turns of the engine's loop, so it must be quick. Also SHUTTING_DOWN.
  [[nodiscard]] static Result<Moment> take(const Source& source, const std::function<Status()>& pin);

  // False for the log of an attempt that began later, whose number a restored server gives out again.
  // `path` is "RUN/" or "RUN/TASK.ATTEMPT".
  [[nodiscard]] bool knows_attempt(std::string_view path) const;
  // Names the local repositories of live runs, which no backup includes.
  void note_local_repositories(std::vector<std::string>& notes) const;

 private:
  std::shared_ptr<const core::Frozen> state_;  // null: no server runs. Shared, so the type can be incomplete
};

// DISK_FULL when the server's log would come near its reserve.
[[nodiscard]] Status check_scratch_room(const std::string& folder);

}  // namespace ez::backup
