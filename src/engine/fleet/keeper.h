// Keeper: which workers of a pool to start and to stop, the same for pods and for processes.
//
// Cheap sites fill first. A worker that is outdated or in the wrong place goes only when enough others are
// ready, idle ones first. A site whose workers keep failing rests for ever longer while the next takes over,
// and is then tried with a single worker.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "fleet/pool.h"

namespace ez::fleet {

// Where workers can run: a machine, or a group of nodes.
struct Site {
  std::string name;
  std::int64_t max_workers = kMaxPoolWorkers;
  double cost = 0;  // of a worker for an hour
  bool spot = false;
};

// Those of the pool, and kSteady when one of the sites is not spot capacity.
[[nodiscard]] std::vector<std::string> capabilities_at(std::vector<std::string> own,
                                                       const std::vector<Site>& sites);
// With no more workers than the sites have room for.
[[nodiscard]] ScalePolicy within_sites(ScalePolicy policy, const std::vector<Site>& sites);

struct Member {
  std::string name;
  std::string site;
  bool up = true;  // as far as its machine knows
  bool stopping = false;
  bool outdated = false;
  std::string failure{};  // it has ended or cannot begin, and why
};

struct Steps {
  enum class Cause : std::uint8_t {
    kSurplus,
    kBroken,
    kFailed
  };  // only the last is stopped without draining
  struct Stop {
    std::string name;
    Cause cause;
    std::string why;
  };
  std::vector<std::size_t> start;  // a site for each
  std::vector<Stop> stop;
  std::int64_t ready = 0;
  bool settled = false;  // time alone changes nothing
};

class Keeper {
 public:
  [[nodiscard]] Steps plan(const std::vector<Site>& sites, const std::vector<Member>& members,
                           const Advice& advice, std::int64_t now_ms);
  // For PoolReport::sites.
  [[nodiscard]] std::map<std::string, std::string> troubles(const std::vector<Site>& sites) const;

 private:
  struct Life {
    std::int64_t born_ms = 0;
    std::int64_t well_ms = 0;  // when it was last ready, or could not be judged
    std::uint64_t turn = 0;    // the last plan() that saw it
    bool was_ready = false;
    bool well = false;
  };
  struct Failing {
    std::int64_t rounds = 0;  // workers that fail together are one
    std::int64_t failed_ms = 0;
    std::int64_t rests_until_ms = 0;
    bool on_trial = false;
    std::string why;
  };
  struct Living {
    const Member* member;
    bool ready;
    bool busy;
    std::int64_t born_ms;
  };
  [[nodiscard]] std::vector<Living> sort_out(const std::vector<Member>& members, const Advice& advice,
                                             std::int64_t now_ms, Steps& steps);
  void blame(const std::string& site, const Life& life, const std::string& why, std::int64_t now_ms);
  void credit(const std::string& site, const Life& life, std::int64_t now_ms);
  [[nodiscard]] std::int64_t room_at(const Site& site, const std::vector<Living>& living,
                                     std::int64_t now_ms) const;

  std::map<std::string, Life> lives_;
  std::map<std::string, Failing> failing_;  // by site
  std::uint64_t turn_ = 0;
};

}  // namespace ez::fleet
