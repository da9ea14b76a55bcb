// Ledger: reads and changes the records of pull requests in the log (core/outcomes.h). Thread-safe; calls
// wait for the engine, and have its errors.
#pragma once

#include "core/experience.h"
#include "teamwork/ports.h"

namespace ez::teamwork {

using SharedPull = std::shared_ptr<const core::pb::PullRecord>;

// Takes what the forge says. An outcome that git has to decide stays open, for judge.h.
void take_forge_state(const forge::PullRequest& request, core::pb::PullRecord& pull);

class Ledger {
 public:
  explicit Ledger(const Ports& ports) : ports_(ports) {}

  [[nodiscard]] Status read(const std::function<void(const core::State&)>& look) const;
  // The record of the same pull request, also under a former name of its repository; null: there is none.
  [[nodiscard]] Result<SharedPull> find(const core::pb::PullRecord& like) const;
  // Logs `after` if it differs from `before`, which may be null; tells whether it did. OVERLOADED: the record
  // has changed since it was read.
  [[nodiscard]] Result<bool> replace(const SharedPull& before, core::pb::PullRecord after);
  [[nodiscard]] Status add(const core::pb::RepositoryPast& past) const;

 private:
  const Ports& ports_;
  std::mutex writing_;
};

}  // namespace ez::teamwork
