// Ledger: reserve before a call leaves, settle when it is over, exact under any concurrency
// (ADR 29).
//
//   lease's reserve ── draw (log) ──▶ free ── reserve ──▶ reserved by calls ── settle ──▶ rows (log, batched)
//                   ◀─ give back ────────◀──────────────────────────── rest ──┘
//
// A draw is durable before a call that needs it leaves, and a crash counts what was drawn and not recorded as
// spent. So only what waiting calls need is drawn, and the rest goes back when an account's last call ends,
// or with the next flush while others are under way.
//
// A reservation that does not fit is refused with BUDGET_EXCEEDED; room() says whether waiting can help.
//
// Threads. Everything is thread-safe; callbacks come on the caller's thread or on one of the bank's.
// Bounds: kMaxAccounts, kMaxWaiters per account.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "models/ledger/bank.h"
#include "models/ledger/call_outages.h"

namespace ez::models {

inline constexpr std::size_t kMaxAccounts = 100'000;
inline constexpr std::size_t kMaxWaiters = 1'000;

class Ledger;

// Shared by the accounts that draw from the same budget.
struct BudgetPool {
  std::atomic<std::int64_t> held_microusd{0};        // asked of the bank, and not yet recorded or returned
  std::atomic<std::int64_t> unrecorded_microusd{0};  // the part of it that is spent
};

// The money of one lease, or of one principal without a lease.
class Account {
 public:
  explicit Account(LeaseInfo given, std::shared_ptr<BudgetPool> shared = std::make_shared<BudgetPool>())
      : info(std::move(given)), pool(std::move(shared)), fresh_(info.has_open) {}
  [[nodiscard]] bool has_budget() const { return info.limit_microusd >= 0; }

  const LeaseInfo info;
  const std::shared_ptr<BudgetPool> pool;
  CallOutages outages;
  // The least that a call like its last one reserves; 0: that one was free; -1: it has made none.
  std::atomic<std::int64_t> next_call_microusd{-1};

 private:
  friend class Ledger;
  struct Waiter {
    std::int64_t need = 0;
    std::function<void(const Status&)> done;
  };
  std::mutex mutex_;
  // Guarded by mutex_:
  std::int64_t free_ = 0;
  std::int64_t reserved_ = 0;
  std::int64_t free_at_draw_ = 0;
  std::uint64_t calls_ = 0;  // that hold a reservation, also one of nothing
  std::deque<Waiter> waiters_;
  std::map<UsageKey, UsageSum> rows_;  // not yet recorded
  UsageSum total_;                     // of all that was settled since the account was opened
  std::uint64_t refused_ = 0;
  std::string refusal_;
  std::map<std::uint64_t, std::function<void()>> aborts_;
  std::uint64_t next_abort_ = 1;
  std::uint32_t returning_ = 0;  // batches that the bank has not been given yet: no draw may overtake them
  bool fresh_ = false;
  bool drawing_ = false;
  bool closed_ = false;
  bool dirty_ = false;  // in Ledger::dirty_
};
using AccountPtr = std::shared_ptr<Account>;

class Ledger {
 public:
  // The bank outlives the ledger.
  // `wake` (any thread, quick) is called when there is something for flush() to do.
  explicit Ledger(Bank& bank, std::function<void()> wake = nullptr) : bank_(bank), wake_(std::move(wake)) {}

  // The account of a live lease; found in memory when it was asked for before. Errors: LEASE_STALE,
  // OVERLOADED.
  void open(Fence fence, std::function<void(Result<AccountPtr>)> opened);
  // The same when it is in memory, otherwise null.
  [[nodiscard]] AccountPtr known(Fence fence) const { return find(fence); }
  // An account without a lease: calls are counted, nothing limits them.
  [[nodiscard]] AccountPtr open_free(const std::string& principal, const std::string& name_space);

  // `done` once: OK when so much is set aside, BUDGET_EXCEEDED, LEASE_STALE, OVERLOADED, or the log's error.
  void reserve(const AccountPtr& account, std::int64_t microusd, std::function<void(const Status&)> done);
  // What reserve() could get. The ceiling exceeds what is free only by what calls of this ledger may still
  // return, so a wait for it ends. Errors: those of Bank::room().
  void room(const AccountPtr& account, std::function<void(Result<Room>)> told);
  // What the account can spend before a call like its last one is refused. Nothing: no budget stops it.
  void spare(const AccountPtr& account, std::function<void(std::optional<std::int64_t>)> told);
  // Gives a reservation back unused. The call stays under way, with a reservation of nothing.
  void release(const AccountPtr& account, std::int64_t reserved_microusd);
  // The call is over, and there is nothing to record.
  void abandon(const AccountPtr& account, std::int64_t reserved_microusd);
  // The call is over; at most what was reserved is counted.
  void settle(const AccountPtr& account, std::int64_t reserved_microusd, UsageKey key, UsageSum sum);

  // The money did not suffice for a call, however short its answer would be.
  void refused(const AccountPtr& account, std::string_view why);

  // What the account's calls came to since it was opened, and how many are under way.
  struct Total {
    UsageSum sum;
    std::uint64_t under_way = 0;
    std::uint64_t refused = 0;  // calls for which the money did not suffice
    std::string refusal;        // the last one's reason
  };
  [[nodiscard]] Total total(const AccountPtr& account) const;

  // `abort` is called when the lease is over, on any thread; 0 when it is over already (abort is not called).
  [[nodiscard]] std::uint64_t on_over(const AccountPtr& account, std::function<void()> abort);
  void forget(const AccountPtr& account, std::uint64_t abort);

  // The lease is over, or its agent is about to say so: its calls are broken off, what is known is recorded
  // before this returns (in the order of the bank), and the key is no longer good. Calls under way keep what
  // they reserved; it counts as spent unless they settle before the lease ends.
  void close(Fence fence);
  // Gives back what the accounts of a run do not need just now; for a run that is about to be cancelled.
  void give_back(RunId run);

  // Records what is not recorded and gives back what is free. Call it a moment after `wake`; true: again in a
  // moment.
  bool flush();

 private:
  [[nodiscard]] std::shared_ptr<BudgetPool> pool_of(const LeaseInfo& info);  // with mutex_
  void pump(const AccountPtr& account);
  void take_draw(const AccountPtr& account, const Result<std::int64_t>& drawn);
  void changed(const AccountPtr& account, std::unique_lock<std::mutex>& lock);
  void mark(const AccountPtr& account, std::unique_lock<std::mutex>& lock);
  struct Statement;
  void record(const std::vector<AccountPtr>& accounts);
  [[nodiscard]] bool put_back(const Statement& statement, Code why);
  [[nodiscard]] AccountPtr find(Fence fence) const;

  Bank& bank_;
  const std::function<void()> wake_;
  mutable std::mutex mutex_;
  std::unordered_map<std::uint64_t, AccountPtr> accounts_;  // by fence
  std::map<std::string, AccountPtr> free_accounts_;         // by principal and namespace
  std::map<RunId, std::weak_ptr<BudgetPool>> pools_;
  std::vector<AccountPtr> dirty_;
  std::unordered_map<std::uint64_t, AccountPtr> unrecorded_;  // closed ones for which the log had no room
  bool flushing_ = false;  // flush() is running, or is going to be called again
};

}  // namespace ez::models
