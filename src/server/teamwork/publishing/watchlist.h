// Watchlist: decides when the pull requests of a run are read again.
//
// A webhook wakes the runs that it names. Polling has a fixed allowance for each forge: a few runs are all
// read at every poll; of many, those that changed in their repository's list, and a few more in turn, since
// CI and conflicts do not show there. One entry for each followed run. Thread-safe.
#pragma once

#include "teamwork/jobs.h"
#include "teamwork/ports.h"

namespace ez::teamwork {

struct WatchedRequest {
  std::string repository;
  std::int64_t number = 0;
  std::string branch;
  std::string base;
  std::string head;
  std::optional<std::string> stamp;  // request_stamp(); none: it has not been read

  bool operator==(const WatchedRequest&) const = default;
};

// What a list of open pull requests shows of one; empty when it is not open.
[[nodiscard]] std::string request_stamp(const forge::PullRequest& request, const std::string& queue_commit);

class Watchlist {
 public:
  // It wakes the job that is named after a run, and adds one for each forge.
  Watchlist(const Ports& ports, Jobs& jobs) : ports_(ports), jobs_(jobs) {}

  void watch(const core::Run& run, const forge::ForgeSettings& forge, std::vector<WatchedRequest> requests);
  void forget(RunId run);
  void take_webhook(const forge::WebhookSubject& subject);
  // How long until the run is to be read; none: nothing calls for it. With zero, it counts as read.
  [[nodiscard]] Jobs::Pause take_turn(RunId run);
  // Whether its forge has too many runs to read them all at once.
  [[nodiscard]] bool is_crowded(RunId run) const;

 private:
  using Time = std::chrono::steady_clock::time_point;
  using Repository = std::pair<std::string, std::string>;  // namespace and address
  struct Entry {
    std::string name_space;
    std::string forge;
    std::chrono::milliseconds poll{};
    std::vector<WatchedRequest> requests;
    Time changed{}, read{}, called{};
    std::optional<Time> due;
  };
  struct Listing {
    std::map<std::int64_t, std::string> stamps;
    bool is_known = false;
    std::size_t rest = 0;  // polls to leave out
  };

  [[nodiscard]] Jobs::Pause sweep(const std::string& forge, std::map<Repository, Listing>& listings);
  void compare_list(const Repository& repository, Listing& listing);
  // The caller of these holds the mutex.
  void wake_in_turn(const std::string& forge);
  void wake(RunId run, Entry& entry, Time due);
  [[nodiscard]] std::int64_t runs_at(const std::string& forge) const;

  const Ports& ports_;
  Jobs& jobs_;
  mutable std::mutex mutex_;
  std::map<RunId, Entry> entries_;
};

}  // namespace ez::teamwork
