// The scores of the state, with what the leader has changed and not logged yet. Lives for one look at a
// state.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "core/state.h"
#include "orchestration/selection/policy.h"

namespace ez::core::pb {
class PullLesson;
class SelectAgents;
}  // namespace ez::core::pb

namespace ez::engine {

namespace selection = orchestration::selection;

[[nodiscard]] constexpr double to_usd(std::int64_t microusd) { return static_cast<double>(microusd) / 1e6; }
[[nodiscard]] constexpr double to_hours(std::int64_t ms) { return static_cast<double>(ms) / 3.6e6; }
[[nodiscard]] std::int64_t to_microusd(double usd);
[[nodiscard]] std::int64_t to_ms(double hours);

// Of a pb::CheckBefore.
[[nodiscard]] selection::Trust trust_in(int check);
[[nodiscard]] selection::Score score_of(const core::pb::AgentScore& record);

class Scorebook {
 public:
  using Record = std::shared_ptr<const core::pb::AgentScore>;
  explicit Scorebook(const core::Experience& experience) : experience_(experience) {}

  // Null: it was never chosen there.
  [[nodiscard]] Record find(const std::string& name_space, const std::string& agent);
  // The same, or what it starts with. Another version of a model keeps the rating, and learns quickly again.
  [[nodiscard]] Record current(const std::string& name_space, const std::string& agent,
                               const core::pb::ModelOffer& offer);
  [[nodiscard]] const std::map<std::string, Record>& all(const std::string& name_space) {
    return page_of(name_space).records;
  }
  [[nodiscard]] std::uint64_t clock(const std::string& name_space);

  void note_chosen(const Record& record);
  void learn(const core::pb::AgentVerdict& verdict);
  void learn(const core::pb::StartingScore& start);
  // Replaces what the pull request taught before.
  [[nodiscard]] core::pb::PullLesson learn(const core::pb::PullRecord& pull);
  void write_changes(core::pb::SelectAgents& command) const;

 private:
  void shift_rating(const Record& record, double change, int pull_requests);

  struct Page {
    std::map<std::string, Record> records;  // by agent
    std::uint64_t clock = 0;
  };
  Page& page_of(const std::string& name_space);

  const core::Experience& experience_;
  std::map<std::string, Page> pages_;
};

}  // namespace ez::engine
