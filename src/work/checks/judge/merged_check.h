// A check on a merged tree, in a workplace of its own: at a merge, on the final tree, or for a person
// (ADR 223).
//
// Threads: any number at once.
#pragma once

#include "checks/compare/old_and_flaky.h"
#include "checks/run/check_memory.h"

namespace ez::agents::checks {

struct MergedRequest {
  std::string commit;
  std::string before;  // the commit without the changes; empty: there is none
  std::string script;
  bool of_change = false;     // as in Excuses
  bool with_outputs = false;  // of earlier checks; otherwise it has a clean checkout
  bool certain = false;       // as in VisitRequest
  bool shared = true;         // the script is also the check of work that `before` has
  Reuse reuse = Reuse::kPassed;
  const Value* agent_work = nullptr;          // of the lease's `checks`; null: no tests are compared
  decltype(Excuses::may_stay) may_stay = {};  // empty: the old failures that the attempt has agreed on
};

struct MergedCheck {
  CheckRun run;
  TestList lost;                           // passed earlier, and nobody has accepted that they no longer run
  bool compared = true;                    // false: the tests of an earlier tree could not be had
  std::vector<CheckRun> more_suites = {};  // as in Judgement

  // Adds to what other checks of the same tree have put there (docs/formats/proof.md).
  void add_facts(Value& evidence) const;
};

[[nodiscard]] MergedCheck check_merged(const Job& job, const MergedRequest& request);

}  // namespace ez::agents::checks
