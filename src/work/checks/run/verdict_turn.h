// One check's use of the verdict cache: it takes a known verdict, or runs and leaves its own.
//
// A check that runs git may depend on history and references, which no key holds, so it leaves no verdict.
// Every git command reads HEAD; the sandbox gets a copy of that file, which is watched.
//
// Threads: one at a time.
#pragma once

#include "checks/run/verdict_cache.h"
#include "checks/run/verdict_key.h"

namespace ez::agents::checks {

class VerdictTurn {
 public:
  // Waits when the same check is running and its verdict might serve.
  VerdictTurn(const Job& job, const CheckedTree& tree, const CheckCommand& command, bool quiet = false);
  // Wakes those that wait for this check.
  ~VerdictTurn();
  VerdictTurn(const VerdictTurn&) = delete;
  VerdictTurn& operator=(const VerdictTurn&) = delete;

  // Nullopt: the check has to run.
  [[nodiscard]] const std::optional<CheckRun>& known() const { return known_; }
  // As in CheckRun; after run(), unless the verdict is known.
  [[nodiscard]] std::string store_key() const { return is_storable_ && (known_ || found_) ? key_ : ""; }
  // Calls `check`, which runs it in that place, and keeps its verdict.
  [[nodiscard]] CheckRun run(Workplace& place, const RunInPlace& check);

 private:
  [[nodiscard]] std::optional<CheckRun> stored_verdict(const CheckCommand& command) const;
  void forget_stored_unless(const CheckRun& ran) const;

  const Job& job_;
  std::string key_;
  bool is_storable_ = false;
  bool used_git_ = false;              // in any run(); a sequence may take several
  std::shared_ptr<VerdictSlot> slot_;  // null: it is not cached
  std::optional<CheckRun> known_;
  std::optional<KnownVerdict> found_;
};

}  // namespace ez::agents::checks
