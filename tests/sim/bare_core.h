// The real core without a kernel: each command is applied at once, and kept as a log.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/apply.h"
#include "core/snapshot.h"

namespace ez::sim {

class BareCore {
 public:
  core::Reply send(core::pb::Command command);
  // Registers the file in the namespace "default". An error in it aborts.
  void add_workflow(const std::string& source);
  RunId start_run(const std::string& workflow);
  AgentId add_agent(const std::string& name, const std::string& type, std::uint32_t capacity, bool merges,
                    bool metered = false);
  // All tasks that wait for an agent.
  [[nodiscard]] std::vector<core::pb::Assign::Item> ready_tasks() const;
  std::vector<core::Lease> assign(AgentId agent, const std::vector<core::pb::Assign::Item>& items);
  core::Reply::Result report(const core::Lease& lease, core::pb::ReportResult result);
  // What the gateway is allowed; 0: refused. An earlier allowance that it has not settled is lost.
  [[nodiscard]] std::int64_t draw(const core::Lease& lease, std::int64_t need, std::int64_t want);
  // One call through the model gateway, which draws `need` for it. False: the budget refuses it.
  [[nodiscard]] bool call_model(const core::Lease& lease, std::int64_t need, std::int64_t cost);
  void pass(std::int64_t ms);
  // Time in which the server could do nothing.
  void sleep(std::int64_t ms, bool disk_full);
  [[nodiscard]] std::int64_t now_ms() const { return now_ms_; }

  // It is encoded only by the next crash, as if by a thread that is slow.
  void begin_snapshot();
  // Goes on with what the last snapshot and the log after it give. False: that is another state.
  [[nodiscard]] bool crash();
  [[nodiscard]] bool equals_its_replay() const;

  [[nodiscard]] const core::State& state() const { return state_; }
  // Live or finished.
  [[nodiscard]] const core::Run& run(RunId id) const;

  std::uint32_t semantics = core::kSemantics;

 private:
  void replay(core::State& state, std::size_t first) const;

  core::State state_;
  std::map<RunId, Cow<core::Run>> finished_;
  std::vector<std::pair<core::pb::Command, std::uint32_t>> log_;  // each with its semantics
  std::optional<core::Frozen> snapshot_;
  std::int64_t now_ms_ = 1'800'000'000'000;
};

}  // namespace ez::sim
