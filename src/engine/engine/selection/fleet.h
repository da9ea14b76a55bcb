// Who could do a task: the workers of a state by type, their places and their models. Lives for one look at
// it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/state.h"

namespace ez::core::pb {
class Bid;
}

namespace ez::engine {

// The workers of one type that have certain capabilities.
struct Crew {
  std::int64_t places = 0;          // 0: there is none
  std::int64_t free = 0;            // less the tasks that were chosen for them and wait
  std::int64_t rests_until_ms = 0;  // when the first of them can work
  bool paused = false;
  std::vector<const core::pb::ModelOffer*> offers;
  std::set<core::NamespaceId> in_line;  // namespaces of which a chosen task waits
  std::int64_t waiting = 0;             // tasks that wait to be chosen for them
};

struct AgentOption {
  std::string agent;  // "type/model"
  const core::pb::ModelOffer* offer;
  Crew* crew;
  const core::pb::Bid* bid = nullptr;  // null: its record speaks for it
};

class Fleet {
 public:
  Fleet(const core::State& state, std::int64_t now_ms);

  // With a run: those that may serve it.
  [[nodiscard]] Crew& crew(const std::string& type, const std::vector<std::string>& capabilities,
                           const core::Run* run = nullptr);
  // All that `auto` chooses from.
  [[nodiscard]] std::vector<AgentOption> all_options(const std::vector<std::string>& capabilities,
                                                     const core::Run* run = nullptr);
  // Of a task whose agent is not chosen: the one that it names.
  [[nodiscard]] std::vector<AgentOption> options(const core::Run& run, const orchestration::Task& definition);
  // "type/model", or the first model of "type". Its crew has no places if no worker serves it.
  [[nodiscard]] AgentOption option(const std::string& name);
  // The workers to which the task is offered, and the bids of those that are still there.
  [[nodiscard]] std::vector<const core::Agent*> bidders(const core::Run& run,
                                                        const orchestration::Task& definition) const;
  void add_bids(std::vector<AgentOption>& out, const core::Run& run, const core::Task& task);
  // Workers come one after the other when a server starts: a task that is ready since then waits for the
  // rest.
  [[nodiscard]] bool is_gathering(std::int64_t ready_ms) const;

 private:
  void add(std::vector<AgentOption>& out, const std::string& name,
           const std::vector<std::string>& capabilities, const core::Run* run);

  const core::State& state_;
  const std::int64_t now_ms_;
  std::map<std::string, std::vector<const core::Agent*>> workers_;     // by type, the newest first
  std::map<std::string, Crew> crews_;                                  // by class_key and those left out
  std::map<std::string, std::vector<const core::Agent*>> restricted_;  // by type: those that serve only some
};

}  // namespace ez::engine
