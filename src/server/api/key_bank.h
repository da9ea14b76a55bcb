// KeyBank: the money of gateway keys (secrets/gateway_keys.h), in front of the bank of leases. What their
// calls cost also goes to that bank, as costs of their namespace.
//
// Threads: as models::Bank. One thread of its own does what waits for the disk, in order.
#pragma once

#include "api/background.h"
#include "models/ledger/bank.h"
#include "secrets/gateway_keys.h"

namespace ez::api {

class KeyBank final : public models::Bank {
 public:
  // Both outlive it.
  KeyBank(secrets::GatewayKeys& keys, models::Bank& leases) : keys_(keys), leases_(leases) {}
  void find(Fence fence, std::function<void(Result<models::LeaseInfo>)> found) override;
  void room(Fence fence, std::function<void(Result<models::Room>)> told) override;
  void draw(Fence fence, std::int64_t need, std::int64_t want, bool fresh,
            std::function<void(Result<std::int64_t>)> drawn) override;
  void record(models::UsageBatch batch, std::function<void(const Status&)> done) override;
  // After the gateway has stopped, and before the engine does.
  void stop() { writer_.stop(); }

 private:
  secrets::GatewayKeys& keys_;
  models::Bank& leases_;
  Background writer_{"ez-key-bank", 1, 4 * secrets::kMaxGatewayKeys, 1};
};

}  // namespace ez::api
