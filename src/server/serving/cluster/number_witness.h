// Tells the member's witness which numbers the state has given out.
#pragma once

#include "cluster/log/witness.h"
#include "engine/change_listener.h"

namespace ez::serving {

class NumberWitness : public engine::ChangeListener {
 public:
  explicit NumberWitness(cluster::Witness& witness) : witness_(witness) {}

  void changed(const core::State& state, std::span<const core::RunEvent>, std::uint64_t) final {
    witness_.note(cluster::NextNumbers{state.next_run, state.next_agent, state.next_fence});
  }
  void finished(const Cow<core::Run>&) override {}
  bool full() const override { return false; }
  Status flush() override { return {}; }

 private:
  cluster::Witness& witness_;
};

}  // namespace ez::serving
