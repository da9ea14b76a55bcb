// What workers say of their agents about once a second, in the leader's memory only. A command-line agent
// that has a message waiting gets no further answer of a model: its call is held here, which shows its worker
// that it stands between two turns and can be stopped without loss.
//
// Thread-safe. Bounds: one record for each lease, forgotten when it is not renewed.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "core/run.h"

namespace ez::api {

class LiveAgents {
 public:
  struct Report {
    std::int64_t heard = 0;
    bool guest = false;      // one of several agents of the lease: it only fetches messages
    bool steerable = false;  // its calls are held while a message waits
    bool hold = false;       // and in any case
    std::string silence;     // why it seems stuck; empty: it does not
    std::string taken_by;
  };
  using Refuse = std::function<void()>;

  explicit LiveAgents(Clock& clock) : clock_(clock) {}

  // Whether a call of it is held.
  bool renew(Fence fence, Report report);
  // A message of that number is there.
  void told(Fence fence, std::int64_t number);
  void forget(Fence fence);
  [[nodiscard]] std::optional<Report> find(Fence fence) const;
  // True: the call is not to be made, and `refuse` is called once the agent may go on.
  [[nodiscard]] bool hold(Fence fence, Refuse refuse);
  // Sets `silent` in the view of a run that has such agents.
  void add_silent(Value& view, const core::Run& run) const;

 private:
  struct Record {
    Report report;
    std::int64_t told = 0;
    std::int64_t seen_ms = 0;
    std::vector<Refuse> held;
    [[nodiscard]] bool holds() const { return report.hold || (report.steerable && told > report.heard); }
  };

  Clock& clock_;
  mutable std::mutex mutex_;
  std::map<Fence, Record> records_;
  std::int64_t swept_ms_ = 0;
};

}  // namespace ez::api
