// EngineBank: the money of leases as the log keeps it (models::Bank over engine::Engine).
//
// Threads: everything from any thread; callbacks run on the engine's loop, or at once for refusals. When the
// engine stops, callbacks of questions that it no longer answers are dropped.
#pragma once

#include "api/shells.h"
#include "engine/engine.h"
#include "models/ledger/bank.h"

namespace ez::api {

class EngineBank final : public models::Bank {
 public:
  // `shells` may be null.
  explicit EngineBank(engine::Engine& engine, const Shells* shells = nullptr)
      : engine_(engine), shells_(shells) {}
  void find(Fence fence, std::function<void(Result<models::LeaseInfo>)> found) override;
  void room(Fence fence, std::function<void(Result<models::Room>)> told) override;
  void draw(Fence fence, std::int64_t need, std::int64_t want, bool fresh,
            std::function<void(Result<std::int64_t>)> drawn) override;
  void record(models::UsageBatch batch, std::function<void(const Status&)> done) override;

 private:
  engine::Engine& engine_;
  const Shells* const shells_;
};

}  // namespace ez::api
