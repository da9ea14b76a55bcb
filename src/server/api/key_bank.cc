#include "api/key_bank.h"

#include "base/future.h"

namespace ez::api {

void KeyBank::find(Fence fence, std::function<void(Result<models::LeaseInfo>)> found) {
  if (!secrets::is_gateway_key(fence)) return leases_.find(fence, std::move(found));
  const auto key = keys_.find(fence);
  if (!key.ok()) return found(key.error());
  models::LeaseInfo lease;
  lease.fence = fence;
  lease.agent = "gateway-key:" + key->id;
  lease.name_space = key->name_space;
  lease.provider = key->provider;
  lease.models = key->models;
  lease.limit_microusd = key->budget_microusd;
  found(std::move(lease));
}

void KeyBank::room(Fence fence, std::function<void(Result<models::Room>)> told) {
  if (!secrets::is_gateway_key(fence)) return leases_.room(fence, std::move(told));
  const bool posted = writer_.post([this, fence, told] {
    const auto key = keys_.find(fence);
    if (!key.ok()) return told(key.error());
    told(models::Room{key->budget_microusd - key->drawn_microusd});
  });
  if (!posted) told(Error(Code::Overloaded, "too many keys of the gateway wait for money"));
}

void KeyBank::draw(Fence fence, std::int64_t need, std::int64_t want, bool fresh,
                   std::function<void(Result<std::int64_t>)> drawn) {
  if (!secrets::is_gateway_key(fence)) return leases_.draw(fence, need, want, fresh, std::move(drawn));
  if (!writer_.post([this, fence, need, want, drawn] { drawn(keys_.draw(fence, need, want)); }))
    drawn(Error(Code::Overloaded, "too many keys of the gateway wait for money"));
}

void KeyBank::record(models::UsageBatch batch, std::function<void(const Status&)> done) {
  for (models::UsageRow& row : batch.rows) {
    if (secrets::is_gateway_key(row.fence)) row.fence = {};
  }
  std::vector<models::AllowanceReturn> of_keys;
  std::erase_if(batch.returns, [&of_keys](const models::AllowanceReturn& given) {
    if (secrets::is_gateway_key(given.fence)) of_keys.push_back(given);
    return secrets::is_gateway_key(given.fence);
  });
  if (of_keys.empty()) return leases_.record(std::move(batch), std::move(done));
  // When the log refuses a batch the ledger keeps all its money, so a key gets its part back only after the
  // log's answer. What cannot be given back counts as spent.
  const auto recorded = future_of<void>([&](auto tell) {
    leases_.record(std::move(batch), [done, tell](const Status& status) {
      done(status);
      tell(status);
    });
  });
  (void)writer_.post([this, recorded, of_keys] {
    if (!recorded.get().ok()) return;
    for (const models::AllowanceReturn& given : of_keys) (void)keys_.give_back(given.fence, given.microusd);
  });
}

}  // namespace ez::api
