// Advisor: all that a server decides about its fleet. It is shown the world again and again, and says how
// large each pool should be, who gets no work, and what is news. Not thread-safe.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "fleet/agent_health.h"
#include "fleet/health_board.h"
#include "fleet/trends.h"

namespace ez::fleet {

// Tasks that ask for the same of an agent, and that only the lack of one holds back.
struct Backlog {
  struct Deadline {
    std::int64_t left_ms = 0;  // of the task's run
    std::int64_t tasks_below = 0;
    std::int64_t own_ms = -1;  // as seen before, like the path that waits for it; -1: not known
    std::int64_t below_ms = -1;
    double weight = 1;  // how many tasks it stands for
  };
  std::string type;
  std::vector<std::string> capabilities{};
  std::int64_t ready = 0;
  std::int64_t oldest_wait_ms = 0;
  std::int64_t running = 0;
  std::vector<Deadline> deadlines{};
};

// Of the models of an agent type whose limits are known.
struct TokenUse {
  std::int64_t total = 0;
  std::int64_t limit_a_minute = 0;
};

struct Sight {
  std::vector<AgentCall> calls;  // since the last sight, like the next
  std::vector<AttemptEnd> ends;
  std::vector<SeenAgent> agents;
  std::vector<Backlog> backlogs;
  std::map<std::string, TokenUse> tokens;  // by agent type
  std::vector<Finding> findings;           // of everything but agents and sites
};

struct PoolChange {
  std::string pool;
  std::int64_t at_ms = 0;
  std::int64_t from = 0;
  std::int64_t to = 0;
  std::string why;
};

struct Orders {
  std::set<std::uint64_t> set_aside;
  std::vector<std::uint64_t> remove;  // agents whose process has ended
  std::vector<Finding> news;
  std::vector<PoolChange> changes;
};

class Advisor {
 public:
  struct Pool {
    PoolReport report;
    Scaler scaler;
    std::int64_t reported_ms = 0;
    Demand demand{};
    ScaleDecision decision{};
    Advice advice{};
    std::deque<PoolChange> changes{};  // the newest
  };

  // `heal_all`: also agents of no pool are set aside.
  explicit Advisor(bool heal_all = false) : heal_all_(heal_all) {}

  // What the last look() decided for it. A pool that is not reported for half a minute is forgotten.
  Advice report(PoolReport report, std::int64_t now_ms);
  [[nodiscard]] Orders look(Sight sight, std::int64_t now_ms);

  [[nodiscard]] const std::map<std::string, Pool>& pools() const { return pools_; }
  [[nodiscard]] const HealthBoard& board() const { return board_; }

 private:
  struct TypeRecord {
    double busy_ms = 0;  // these three fade together
    double attempts = 0;
    double tokens = 0;
    TokenUse token_use;
    std::deque<Resources> used;
    FailureTrend checks;
    std::int64_t checked_ms = 0;
    std::int64_t seen_ms = 0;
  };
  void learn(const Sight& sight, std::int64_t now_ms);
  void scale(Pool& pool, std::vector<Backlog>& backlogs, std::int64_t now_ms, Orders& orders);
  void add_type_findings(Sight& sight, const std::vector<AgentVerdict>& verdicts, std::int64_t now_ms);

  bool heal_all_;
  AgentHealth health_;
  HealthBoard board_;
  std::map<std::string, Pool> pools_;  // by id
  std::map<std::string, TypeRecord> types_;
  std::set<std::string> ended_;  // members that reports have dropped since the last look
  std::int64_t looked_ms_ = 0;
};

}  // namespace ez::fleet
