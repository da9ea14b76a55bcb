#include "models/ledger/ledger.h"

#include <algorithm>
#include <utility>

namespace ez::models {
namespace {

constexpr std::int64_t kMaxReservation = Room::kUnlimited / kMaxWaiters;  // so that sums cannot overflow

std::string holder_of(const LeaseInfo& info) {
  return info.task.empty() ? info.agent : "task " + info.task + " of " + to_text(info.run);
}

Error stale(const LeaseInfo& info) {
  return Error(Code::LeaseStale, "the work of " + holder_of(info) + " is over");
}

}  // namespace

void UsageSum::add(const UsageSum& other) {
  calls += other.calls;
  failed += other.failed;
  input_tokens += other.input_tokens;
  cache_read_tokens += other.cache_read_tokens;
  cache_write_tokens += other.cache_write_tokens;
  output_tokens += other.output_tokens;
  microusd += other.microusd;
  unconfirmed_microusd += other.unconfirmed_microusd;
  excess_microusd += other.excess_microusd;
}

UsageSum UsageSum::with_excess() const {
  UsageSum sum = *this;
  sum.microusd += std::exchange(sum.excess_microusd, 0);
  return sum;
}

AccountPtr Ledger::find(Fence fence) const {
  std::lock_guard lock(mutex_);
  const auto found = accounts_.find(fence.value);
  return found == accounts_.end() ? nullptr : found->second;
}

std::shared_ptr<BudgetPool> Ledger::pool_of(const LeaseInfo& info) {
  if (!info.shares_budget) return std::make_shared<BudgetPool>();
  if (auto known = pools_[info.run].lock()) return known;
  std::erase_if(pools_, [](const auto& entry) { return entry.second.expired(); });
  auto pool = std::make_shared<BudgetPool>();
  pools_[info.run] = pool;
  return pool;
}

void Ledger::open(Fence fence, std::function<void(Result<AccountPtr>)> opened) {
  if (AccountPtr known = find(fence)) return opened(std::move(known));
  bank_.find(fence, [this, opened = std::move(opened)](Result<LeaseInfo> found) {
    if (!found.ok()) return opened(found.error());
    AccountPtr account;
    {
      std::lock_guard lock(mutex_);
      const std::uint64_t key = found->fence.value;
      if (const auto known = accounts_.find(key); known != accounts_.end()) {
        account = known->second;
      } else if (accounts_.size() < kMaxAccounts) {
        account = std::make_shared<Account>(*found, pool_of(*found));
        accounts_.emplace(key, account);
      }
    }
    if (!account) return opened(Error(Code::Overloaded, "too many tasks use the model gateway at a time"));
    opened(std::move(account));
  });
}

AccountPtr Ledger::open_free(const std::string& principal, const std::string& name_space) {
  std::lock_guard lock(mutex_);
  // Principals are few: they are configured. Beyond the bound they share an account.
  const std::string key = free_accounts_.size() < kMaxWaiters ? principal + "\n" + name_space : "";
  AccountPtr& account = free_accounts_[key];
  if (!account) {
    LeaseInfo info;
    info.agent = principal;
    info.name_space = name_space;
    account = std::make_shared<Account>(std::move(info));
  }
  return account;
}

void Ledger::room(const AccountPtr& account, std::function<void(Result<Room>)> told) {
  const std::int64_t held_before = account->pool->held_microusd;  // a return may overtake the bank's answer
  bank_.room(account->info.fence,
             [account, held_before, told = std::move(told)](const Result<Room>& of_bank) {
               if (!of_bank.ok()) return told(of_bank);
               const BudgetPool& pool = *account->pool;
               const std::int64_t held = std::max(held_before, pool.held_microusd.load());
               Room room = *of_bank;
               const std::int64_t returning =
                   std::min(room.ceiling_microusd - room.free_microusd, held) - pool.unrecorded_microusd;
               room.ceiling_microusd = room.free_microusd + std::max<std::int64_t>(returning, 0);
               {
                 std::lock_guard lock(account->mutex_);
                 room.free_microusd = std::min(room.free_microusd + account->free_, room.ceiling_microusd);
               }
               told(room);
             });
}

void Ledger::spare(const AccountPtr& account, std::function<void(std::optional<std::int64_t>)> told) {
  const std::int64_t next_call = account->next_call_microusd;
  if (!account->has_budget() || next_call == 0) return told(std::nullopt);
  room(account, [next_call, told = std::move(told)](const Result<Room>& room) {
    if (!room.ok()) return told(std::nullopt);
    told(std::max<std::int64_t>(room->ceiling_microusd - std::max<std::int64_t>(next_call, 0), 0));
  });
}

void Ledger::reserve(const AccountPtr& account, std::int64_t microusd,
                     std::function<void(const Status&)> done) {
  Account::Waiter waiter{microusd, std::move(done)};
  const LeaseInfo& info = account->info;
  std::unique_lock lock(account->mutex_);
  std::optional<Error> refused;
  if (account->closed_) {
    refused = stale(info);
  } else if (info.fence.valid() && microusd > kMaxReservation) {
    refused = Error(Code::BudgetExceeded, "the call may cost more than any budget allows");
  } else if (account->waiters_.size() >= kMaxWaiters) {
    refused = Error(Code::Overloaded, "too many calls of this task wait for money");
  }
  if (refused) {
    lock.unlock();
    return waiter.done(*refused);
  }
  const bool unlimited = !info.fence.valid() || microusd == 0;
  if (unlimited || (account->waiters_.empty() && account->free_ >= microusd)) {
    if (!unlimited) {
      account->free_ -= microusd;
      account->reserved_ += microusd;
    }
    ++account->calls_;
    lock.unlock();
    return waiter.done({});
  }
  account->waiters_.push_back(std::move(waiter));
  lock.unlock();
  pump(account);
}

// Serves those that wait, in order: from what is free, then from the lease.
void Ledger::pump(const AccountPtr& account) {
  Account& a = *account;
  while (true) {
    std::function<void(const Status&)> granted;
    std::int64_t need = 0;
    std::int64_t want = 0;  // one draw serves all who wait
    bool fresh = false;
    {
      std::lock_guard lock(a.mutex_);
      if (a.waiters_.empty() || a.drawing_ || a.returning_ > 0 || a.closed_) return;
      Account::Waiter& first = a.waiters_.front();
      if (a.free_ >= first.need) {
        a.free_ -= first.need;
        a.reserved_ += first.need;
        ++a.calls_;
        granted = std::move(first.done);
        a.waiters_.pop_front();
      } else {
        need = first.need - a.free_;
        for (const Account::Waiter& waiter : a.waiters_) want += waiter.need;
        want -= a.free_;
        a.drawing_ = true;
        a.free_at_draw_ = a.free_;
        fresh = a.fresh_;
      }
    }
    if (granted) {
      granted({});
      continue;
    }
    a.pool->held_microusd += want;
    return bank_.draw(a.info.fence, need, want, fresh,
                      [this, account, want](const Result<std::int64_t>& drawn) {
                        account->pool->held_microusd -= want - (drawn.ok() ? *drawn : 0);
                        take_draw(account, drawn);
                      });
  }
}

void Ledger::take_draw(const AccountPtr& account, const Result<std::int64_t>& drawn) {
  Account& a = *account;
  const bool poor = !drawn.ok() && drawn.error().code() == Code::BudgetExceeded;
  std::function<void(const Status&)> failed;
  std::unique_lock lock(a.mutex_);
  a.drawing_ = false;
  // What a forgotten allowance held was counted as spent with the first draw that the log knows of.
  if (drawn.ok() || poor) a.fresh_ = false;
  if (drawn.ok()) {
    a.free_ += *drawn;
  } else if (a.waiters_.empty() || (poor && a.free_ != a.free_at_draw_)) {
    // It is closed, or a call gave something back meanwhile.
  } else {
    failed = std::move(a.waiters_.front().done);
    a.waiters_.pop_front();
  }
  changed(account, lock);
  if (failed) failed(drawn.error());
}

// Unlocks. The lease of a closed account may still live, cancelled, until the agent has answered.
void Ledger::changed(const AccountPtr& account, std::unique_lock<std::mutex>& lock) {
  if (account->closed_ || (account->free_ > 0 && account->reserved_ == 0 && account->waiters_.empty())) {
    lock.unlock();
    return record({account});
  }
  mark(account, lock);
  pump(account);
}

void Ledger::mark(const AccountPtr& account, std::unique_lock<std::mutex>& lock) {
  const bool known = account->dirty_;
  account->dirty_ = true;
  lock.unlock();
  if (known) return;
  bool first = false;
  {
    std::lock_guard mine(mutex_);
    first = dirty_.empty() && !flushing_;
    dirty_.push_back(account);
  }
  if (first && wake_) wake_();
}

void Ledger::settle(const AccountPtr& account, std::int64_t reserved_microusd, UsageKey key, UsageSum sum) {
  const bool leased = account->info.fence.valid();
  std::unique_lock lock(account->mutex_);
  if (leased) {
    sum.microusd = std::clamp<std::int64_t>(sum.microusd, 0, reserved_microusd);
    account->reserved_ -= reserved_microusd;
    account->free_ += reserved_microusd - sum.microusd;
    account->pool->unrecorded_microusd += sum.microusd;
  }
  --account->calls_;
  sum.unconfirmed_microusd = std::min(sum.unconfirmed_microusd, sum.microusd);
  account->total_.add(sum.with_excess());
  account->rows_[std::move(key)].add(sum);
  changed(account, lock);
}

void Ledger::release(const AccountPtr& account, std::int64_t reserved_microusd) {
  if (!account->info.fence.valid() || reserved_microusd == 0) return;
  std::unique_lock lock(account->mutex_);
  account->reserved_ -= reserved_microusd;
  account->free_ += reserved_microusd;
  changed(account, lock);
}

void Ledger::abandon(const AccountPtr& account, std::int64_t reserved_microusd) {
  release(account, reserved_microusd);
  std::lock_guard lock(account->mutex_);
  --account->calls_;
}

Ledger::Total Ledger::total(const AccountPtr& account) const {
  std::lock_guard lock(account->mutex_);
  return {account->total_, account->calls_, account->refused_, account->refusal_};
}

void Ledger::refused(const AccountPtr& account, std::string_view why) {
  std::lock_guard lock(account->mutex_);
  ++account->refused_;
  account->refusal_ = why;
}

std::uint64_t Ledger::on_over(const AccountPtr& account, std::function<void()> abort) {
  std::lock_guard lock(account->mutex_);
  if (account->closed_) return 0;
  const std::uint64_t id = account->next_abort_++;
  account->aborts_.emplace(id, std::move(abort));
  return id;
}

void Ledger::forget(const AccountPtr& account, std::uint64_t abort) {
  std::function<void()> dropped;  // may own the account: destroyed without the lock
  std::lock_guard lock(account->mutex_);
  const auto found = account->aborts_.find(abort);
  if (found == account->aborts_.end()) return;
  dropped = std::move(found->second);
  account->aborts_.erase(found);
}

void Ledger::close(Fence fence) {
  AccountPtr account;
  {
    std::lock_guard lock(mutex_);
    auto found = accounts_.extract(fence.value);
    if (!found) found = unrecorded_.extract(fence.value);
    if (!found) return;
    account = std::move(found.mapped());
  }
  std::deque<Account::Waiter> waiters;
  std::map<std::uint64_t, std::function<void()>> aborts;
  {
    std::lock_guard lock(account->mutex_);
    account->closed_ = true;
    waiters.swap(account->waiters_);
    aborts.swap(account->aborts_);
  }
  record({account});
  for (auto& [id, abort] : aborts) abort();
  for (const Account::Waiter& waiter : waiters) waiter.done(stale(account->info));
}

void Ledger::give_back(RunId run) {
  std::vector<AccountPtr> accounts;
  {
    std::lock_guard lock(mutex_);
    for (const auto& [fence, account] : accounts_) {
      if (account->info.run == run) accounts.push_back(account);
    }
  }
  record(accounts);
}

bool Ledger::flush() {
  std::vector<AccountPtr> dirty;
  {
    std::lock_guard lock(mutex_);
    dirty.swap(dirty_);
    unrecorded_.clear();  // they are dirty too
    flushing_ = true;
  }
  for (const AccountPtr& account : dirty) {
    std::lock_guard lock(account->mutex_);
    account->dirty_ = false;
  }
  record(dirty);
  std::lock_guard lock(mutex_);
  flushing_ = !dirty_.empty();
  return flushing_;
}

// One account's part of a batch.
struct Ledger::Statement {
  AccountPtr account;
  std::map<UsageKey, UsageSum> rows;
  std::int64_t returned_microusd = 0;

  void leave_pool() const {
    if (!account->info.fence.valid()) return;
    std::int64_t spent = 0;
    for (const auto& [key, sum] : rows) spent += sum.microusd;
    account->pool->unrecorded_microusd -= spent;
    account->pool->held_microusd -= spent + returned_microusd;
  }
};

void Ledger::record(const std::vector<AccountPtr>& accounts) {
  UsageBatch batch;
  const auto statements = std::make_shared<std::vector<Statement>>();  // the bank's answer may come later
  for (const AccountPtr& account : accounts) {
    const LeaseInfo& info = account->info;
    std::lock_guard lock(account->mutex_);
    const std::int64_t returned = account->waiters_.empty() ? std::exchange(account->free_, 0) : 0;
    if (returned == 0 && account->rows_.empty()) continue;
    for (const auto& [key, sum] : account->rows_)
      batch.rows.push_back({info.fence, info.name_space, key, sum});
    if (returned > 0) batch.returns.push_back({info.fence, returned});
    statements->push_back({account, std::exchange(account->rows_, {}), returned});
    ++account->returning_;
  }
  if (batch.empty()) return;
  bank_.record(std::move(batch), [this, statements](const Status& status) {
    const bool taken = status.ok() || status.error().code() == Code::OutcomeUnknown;
    for (const Statement& statement : *statements) {
      if (taken || !put_back(statement, status.error().code())) statement.leave_pool();
    }
  });
  for (const Statement& statement : *statements) {
    {
      std::lock_guard lock(statement.account->mutex_);
      --statement.account->returning_;
    }
    pump(statement.account);
  }
}

// The log did not take it: it is tried again with the next flush, and before the result of its lease.
// False: it is given up.
bool Ledger::put_back(const Statement& statement, Code why) {
  const AccountPtr& account = statement.account;
  std::unique_lock lock(account->mutex_);
  const bool closed = account->closed_;
  if (closed && why != Code::LogDiskFull && why != Code::Overloaded)
    return false;  // what was drawn counts as spent
  for (const auto& [key, sum] : statement.rows) account->rows_[key].add(sum);
  account->free_ += statement.returned_microusd;
  mark(account, lock);
  if (!closed) return true;
  std::lock_guard mine(mutex_);
  unrecorded_.emplace(account->info.fence.value, account);
  return true;
}

}  // namespace ez::models
