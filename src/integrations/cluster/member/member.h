// Member: one server's place in a cluster. It is on the list of members, shows that it is alive, knows who
// leads, and campaigns when it is told to. Threads of its own keep that up.
//
// Thread-safe, but campaign() and resign() come from one thread. What returns a Result asks the store.
#pragma once

#include <mutex>
#include <optional>
#include <thread>

#include "base/value.h"
#include "cluster/log/replicated_log.h"
#include "cluster/member/backing.h"
#include "cluster/member/service_times.h"
#include "cluster/member/store_loss.h"

namespace ez::cluster {

struct MemberOptions {
  std::string name, url, version;
  std::function<void()> wake;  // the leader has changed, or this one should stop leading. Any thread.
};

// Who leads, as far as one member knows.
struct LeaderView {
  std::string url;  // empty: nobody
  bool self = false;
  bool vacant = false;    // a campaign may win
  bool in_touch = false;  // the store has said so within the last two leases
  bool stuck = false;     // vacant for longer than a lease, or this one has lately failed to take over
};

// What a member last read from the store: twice a lease.
struct ClusterFigures {
  std::uint64_t epoch = 0;
  std::int64_t alive = 0, missing = 0;
  std::int64_t loss_ms = 0;  // StoreLoss::at_ms
};

class Member {
 public:
  // Errors besides the store's: VERSION_BARRIER, CLUSTER_MISMATCH (a server that runs has the name).
  [[nodiscard]] static Result<std::unique_ptr<Member>> join(Backing& backing, MemberOptions options);
  ~Member();

  [[nodiscard]] LeaderView leader() const;
  // Why it cannot stay a member.
  [[nodiscard]] std::optional<Error> failure() const;
  // The log that this server applies now; null before that one ends.
  void observe(ReplicatedLog* log);
  // What is wrong with it; empty: nothing. `unfit`: it should not lead for that reason.
  void set_trouble(std::string trouble, bool unfit = true);
  // Why it has just failed to take over; empty: it has not.
  void set_obstacle(std::string obstacle);

  // Null: another one leads. The term is renewed until resign().
  [[nodiscard]] Result<std::shared_ptr<Term>> campaign();
  void resign();
  // What the term writes: the newest semantics that all members know, and never older ones than before.
  [[nodiscard]] Result<std::uint32_t> settle_semantics(Term& term);
  // It was asked to, or has trouble that another has not, or a new term would write newer semantics.
  [[nodiscard]] bool should_resign() const { return should_resign_; }

  // The term's server has begun to answer, or is about to stop.
  void set_serving(bool serving);
  // Up to now.
  [[nodiscard]] Result<ServiceTimes::Spans> service_times();
  [[nodiscard]] ClusterFigures figures() const;
  // Those whose version lacks a feature. Without "shares_records" a member keeps audit records and uptime
  // only on its own disk; without "seals_forge_tokens" it cannot read those in secrets.db.
  [[nodiscard]] Result<std::vector<std::string>> older_members(
      std::string_view feature = "shares_records") const;

  // NOT_LEADER.
  [[nodiscard]] Result<Value> status() const;
  // The same without a term. Its leader is empty while there is none, and its epoch the last one's.
  [[nodiscard]] Result<Value> status_in_store() const;
  // The members of status(), as the leader last read them: twice a lease. The leader has the field
  // "compaction" while the store refuses that.
  [[nodiscard]] Value::List seen_members() const;
  // WRONG_STATE: nobody else could lead.
  [[nodiscard]] Status step_down();
  // MEMBER_NOT_FOUND; WRONG_STATE: it runs.
  [[nodiscard]] Status remove(const std::string& name);

 private:
  Member(Backing& backing, MemberOptions options);
  [[nodiscard]] Status enrol();
  [[nodiscard]] Status show_life();
  void read_leader();
  [[nodiscard]] Status survey();
  void note_service();
  void compact_when_due();
  void keep_up();
  void keep_watching(const char* key, const std::function<void()>& changed);
  [[nodiscard]] Result<Value::List> members(std::string_view leader) const;
  [[nodiscard]] Result<Value> describe(std::string_view leader, std::uint64_t epoch,
                                       std::uint64_t semantics) const;
  [[nodiscard]] bool has_obstacle() const;  // under the mutex
  [[nodiscard]] std::chrono::milliseconds beat() const;

  Backing& backing_;
  Store& store_;
  const MemberOptions options_;
  const Entry listed_;
  LeaseId lease_ = 0;  // like the next two: keep_up()'s
  std::string shown_;
  std::int64_t compact_at_us_ = 0;
  ServiceTimes service_times_{store_, backing_.lease * 2};
  std::atomic<bool> serving_{false};
  std::atomic<std::uint32_t> semantics_{0};  // of the term; 0: it has none
  std::atomic<bool> should_resign_{false};

  mutable std::mutex mutex_;
  Value leader_;
  Value::List seen_members_;
  std::int64_t leader_read_us_ = 0, leader_since_us_ = 0, obstacle_until_us_ = 0;
  std::shared_ptr<Term> term_;
  ReplicatedLog* log_ = nullptr;
  std::string trouble_, obstacle_, compaction_refusal_;
  ClusterFigures figures_;
  bool unfit_ = false;
  std::optional<Error> failure_;

  Cancellation stop_;
  std::vector<std::jthread> threads_;
  std::jthread renewer_;
};

}  // namespace ez::cluster
