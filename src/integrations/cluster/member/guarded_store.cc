#include "cluster/member/guarded_store.h"

#include <type_traits>

#include "base/call_guard.h"
#include "cluster/log/term.h"

namespace ez::cluster {
namespace {

class GuardedStore final : public Store {
 public:
  GuardedStore(std::unique_ptr<Store> store, std::string kind, std::string name, Clock& clock)
      : store_(std::move(store)),
        guard_({.kind = std::move(kind),
                .name = std::move(name),
                .max_calls = 64,
                .breaker = {5, 50, 200}},  // far below a lease
               clock) {}

  Result<std::vector<Entry>> range(const KeyRange& keys, std::size_t limit) override {
    const auto read = [&] { return store_->range(keys, limit); };
    return keys.from == kLeaderKey ? read() : guarded(read);
  }
  Result<bool> commit(const Transaction& transaction) override {
    return guarded([&] { return store_->commit(transaction); });
  }

  Result<LeaseId> grant(std::chrono::seconds life) override { return store_->grant(life); }
  Result<bool> renew(LeaseId lease) override { return store_->renew(lease); }
  Status revoke(LeaseId lease) override { return store_->revoke(lease); }
  void watch(const std::string& key, const std::function<void()>& changed,
             const Cancellation& stop) override {
    store_->watch(key, changed, stop);
  }
  Status compact() override { return store_->compact(); }

 private:
  template <typename Ask>
  std::invoke_result_t<Ask> guarded(const Ask& ask) {
    auto call = guard_.begin();
    if (!call.ok()) return Error(Code::ClusterUnreachable, call.error().message());
    auto answer = ask();
    const bool silent = !answer.ok() && answer.error().code() == Code::ClusterUnreachable;
    silent ? call->failed(answer.error().message()) : call->succeeded();
    return answer;
  }

  const std::unique_ptr<Store> store_;
  CallGuard guard_;
};

}  // namespace

std::unique_ptr<Store> guarded_store(std::unique_ptr<Store> store, std::string kind, std::string name,
                                     Clock& clock) {
  return std::make_unique<GuardedStore>(std::move(store), std::move(kind), std::move(name), clock);
}

}  // namespace ez::cluster
