// etcd in memory, on the clock of a test: its limits and its leases. Thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <mutex>

#include "base/clock.h"
#include "cluster/store/store.h"

namespace ez::cluster {

class FakeEtcd final : public Store {
 public:
  explicit FakeEtcd(Clock& clock) : clock_(clock) {}

  Result<std::vector<Entry>> range(const KeyRange& keys, std::size_t limit) override {
    if (!answers_reads) return Error(Code::ClusterUnreachable, "no answer");
    const auto lock = enter();
    std::vector<Entry> found;
    for (auto at = values_.lower_bound(keys.from); at != values_.end() && at->first < keys.to && limit-- > 0;
         ++at)
      found.push_back({at->first, at->second.first});
    return found;
  }

  Result<bool> commit(const Transaction& transaction) override {
    const auto lock = enter();
    std::size_t bytes = 0;
    for (const Entry& entry : transaction.puts) bytes += entry.value.size();
    for (const Entry& entry : transaction.conditions) bytes += entry.value.size();
    if (bytes > 3 * kMaxTransactionBytes || transaction.puts.size() + transaction.erases.size() > 128)
      return Error(Code::ClusterRefused, "request is too large");
    if (transaction.lease != 0 && !leases_.contains(transaction.lease)) return false;
    for (const auto& [key, value] : transaction.conditions) {
      const auto found = values_.find(key);
      if (found == values_.end() ? !value.empty() : found->second.first != value) return false;
    }
    for (const KeyRange& keys : transaction.erases)
      values_.erase(values_.lower_bound(keys.from), values_.lower_bound(keys.to));
    for (const auto& [key, value] : transaction.puts) values_[key] = {value, transaction.lease};
    return true;
  }

  Result<LeaseId> grant(std::chrono::seconds life) override {
    const auto lock = enter();
    leases_[++last_lease_] = {life.count() * 1'000'000, clock_.monotonic_us()};
    return last_lease_;
  }

  Result<bool> renew(LeaseId lease) override {
    const auto lock = enter();
    if (leases_.contains(lease)) leases_[lease].renewed_us = clock_.monotonic_us();
    return leases_.contains(lease);
  }

  Status revoke(LeaseId lease) override {
    const auto lock = enter();
    end_lease(lease);
    return {};
  }

  // It breaks at once.
  void watch(const std::string&, const std::function<void()>& changed, const Cancellation&) override {
    changed();
  }
  Status compact() override { return {}; }  // it keeps no past, as after a compaction with every change

  void lose_leases() {
    const auto lock = enter();
    while (!leases_.empty()) end_lease(leases_.begin()->first);
  }

  std::atomic<bool> answers_reads{true};

 private:
  struct Lease {
    std::int64_t life_us, renewed_us;
  };

  void end_lease(LeaseId lease) {
    leases_.erase(lease);
    std::erase_if(values_, [lease](const auto& entry) { return entry.second.second == lease; });
  }

  std::unique_lock<std::mutex> enter() {
    std::unique_lock lock(mutex_);
    for (auto at = leases_.begin(); at != leases_.end();) {
      const auto [id, lease] = *at++;
      if (clock_.monotonic_us() >= lease.renewed_us + lease.life_us) end_lease(id);
    }
    return lock;
  }

  Clock& clock_;
  std::mutex mutex_;
  std::map<std::string, std::pair<std::string, LeaseId>> values_;
  std::map<LeaseId, Lease> leases_;
  LeaseId last_lease_ = 0;
};

}  // namespace ez::cluster
