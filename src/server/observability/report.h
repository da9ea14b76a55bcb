// The figures of `ez report --since`, from the records of finished runs. A figure without data is left out.
#pragma once

#include "observability/run_figures.h"
#include "observability/store.h"

namespace ez::observability {

class Report {
 public:
  Report(Store& store, std::int64_t from_ms, std::int64_t to_ms)
      : from_ms_(from_ms), to_ms_(to_ms), uptimes_(store.uptimes()), known_waits_(store.waits()) {}

  // In a cluster: when it had a leader, in place of this server's uptime. From and to, by their starts.
  void use_leader_times(std::vector<std::pair<std::int64_t, std::int64_t>> spans) { led_ = std::move(spans); }
  void add(const core::Run& run);
  // {"from", "to", "runs", "figures": [{name, title, value, unit, method}], "left_out": [{name, title, why}]}
  [[nodiscard]] Value view() const;

 private:
  // How long the server ran, and how long it could have.
  [[nodiscard]] std::pair<std::int64_t, std::int64_t> uptime_ms() const;

  const std::int64_t from_ms_, to_ms_;
  const std::vector<std::pair<std::int64_t, std::int64_t>> uptimes_;
  std::optional<std::vector<std::pair<std::int64_t, std::int64_t>>> led_;
  const std::map<RunId, HumanWaits> known_waits_;
  std::int64_t runs_ = 0, succeeded_ = 0, failed_ = 0, turned_down_ = 0, watched_ = 0, cost_microusd_ = 0;
  std::vector<std::int64_t> durations_ms_;
  RunFigures work_;
  HumanWaits waits_;
};

}  // namespace ez::observability
