// Settles the merge of an item whose task has a resolver: an agent that works in a workspace in which the
// merge is in progress (merge_problem.h), at most ResolverNeed::tries times.
//
// It works inside the merge's lease, as a guest of the merging attempt: the same worker, sandbox limits, log,
// cancellation and fencing; what its model calls cost is the task's. Inside the sandbox, beside what
// workplace.h lists: /ez/merge (EZ_MERGE), read-only, with
//   base/<path>, ours/<path>, theirs/<path>   the sides of each file that conflicts, where they have it
//   conflict.txt, check.txt                   what conflicts; the end of what the failed check printed
//   merge.json                                try, tries, files, allowed, earlier tries
// An agent that asks a model gets the same as its prompt. Artifacts that it leaves are named
// resolver/<try>/<name>.
#pragma once

#include <string>
#include <vector>

#include "git/workspace/merge_problem.h"
#include "worker/attempt/attempt.h"

namespace ez::agents {

inline constexpr std::size_t kMaxShownSide = 8 * 1024;    // of one side, in a prompt
inline constexpr std::size_t kMaxShownSides = 96 * 1024;  // of all

class Resolver final : public MergeResolver {
 public:
  // Both outlive it. The job's item has a resolver. `environment` is always that of the merge's last
  // workspace.
  Resolver(const AttemptRequest& attempt, const EnvironmentResponse& environment);

  [[nodiscard]] bool may_try() const override;
  [[nodiscard]] Result<bool> settle(Workspace& place, const MergeProblem& problem) override;
  void refused(const Error& why) override;
  // The check failed on a merged tree; `printed` is the end of its output.
  void check_failed(const Error& why, const std::string& printed);
  // The merge is over.
  void report(bool merged, protocol::TaskResult& result);

 private:
  [[nodiscard]] Status show_merge(const Workspace& place, const MergeProblem& problem) const;
  [[nodiscard]] Status run_try(Workspace& workspace, const protocol::WorkItem& item,
                               const std::string& number);
  [[nodiscard]] protocol::WorkItem item_of_try(const Workspace& place, const MergeProblem& problem) const;

  const AttemptRequest& attempt_;
  const EnvironmentResponse& environment_;
  const protocol::ResolverNeed& need_;
  std::vector<protocol::ResolverTry> tries_;  // one without an error is not judged yet, or was taken
  std::vector<protocol::ArtifactRef> artifacts_;
  std::int64_t heard_ = 0;
  bool gave_up_ = false;  // another try would end the same way
  std::string check_;     // why the check failed
  std::string printed_;
  std::string way_out_;  // for a person, of the last result that was not taken
  std::size_t way_out_try_ = 0;
};

// What an agent that asks a model is told. Free of anything that differs from run to run.
[[nodiscard]] std::string resolver_prompt(const protocol::WorkItem& item, const Workspace& place,
                                          const MergeProblem& problem,
                                          const std::vector<protocol::ResolverTry>& earlier,
                                          const std::string& check, const std::string& printed);

}  // namespace ez::agents
