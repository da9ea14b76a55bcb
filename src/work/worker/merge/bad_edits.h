// When merged batches of `ez do --each` fail their check, the edits that cause it are left out, and the rest
// is merged and checked again. The next list has those items (ADR 330).
//
// Threads: one at a time.
#pragma once

#include <span>

#include "checks/items/culprits.h"
#include "git/workspace/git_diff.h"
#include "worker/merge/merge_checks.h"

namespace ez::agents {

class BadEdits {
 public:
  // Both outlive it.
  BadEdits(const Job& job, MergeChecks& checks) : job_(job), checks_(checks) {}

  // After a run of the checks on the last link has failed. True: some of the changes, one for each link, now
  // have other commits. False for merges of other work.
  [[nodiscard]] bool leave_out(std::span<const MergedTree> links, std::span<MergeRequest> changes,
                               const MergeVerdict& verdict);
  // After `false`: a change that causes the failure and cannot be split.
  [[nodiscard]] std::optional<std::size_t> failing_change() const { return failing_change_; }
  void add_remarks(std::size_t change, std::vector<Remark>& remarks) const;

 private:
  struct Edit {
    Change file;
    std::optional<std::size_t> change;  // nullopt: it shares a file with another one
    bool is_separable = false;
  };
  using FailureOn = std::function<Result<std::optional<std::string>>(const std::string& commit)>;

  [[nodiscard]] Result<std::vector<checks::EditGroup>> read_edits(const Git& git,
                                                                  std::span<const MergedTree> links);
  // The cheapest check that tells the two commits apart.
  [[nodiscard]] Result<FailureOn> narrowed_check(const std::string& base, const std::string& head) const;
  [[nodiscard]] Result<bool> search(std::span<const MergedTree> links, std::span<MergeRequest> changes,
                                    const MergeVerdict& verdict);
  [[nodiscard]] Status take_back(const Git& git, const checks::Culprit& culprit,
                                 std::span<MergeRequest> changes);

  const Job& job_;
  MergeChecks& checks_;
  int searches_ = 0;
  std::map<std::string, Edit> edits_;  // of the last search, by path
  std::optional<std::size_t> failing_change_;
  std::multimap<std::size_t, Remark> remarks_;  // by change
};

}  // namespace ez::agents
