// What ez has applied in a repository: one reference below refs/ez/applied/ for each run, named after the
// run's last commit (docs/formats/results.md). Runs no hook, filter or driver of the repository.
//
// Errors: GIT_FAILED.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "git/workspace/git.h"

namespace ez::jobs {

inline constexpr std::string_view kAppliedRefs = "refs/ez/applied/";

struct ApplyRecord {
  std::string run;
  std::string head, tip;    // as in Work
  std::string before;       // the person's commit, or a snapshot of their working tree
  std::string commit;       // that has the work; empty: it was left uncommitted
  std::string checkout;     // the person's branch as a full name, or HEAD
  std::string branch = "";  // the run's, if it moves to `commit`
  // Older records lack the following.
  std::string source = "";  // the run's branch in any case
  // Two commits, each of which differs from its first parent by a change of ez, whatever hooks added:
  std::string planned = "";                // to the person's branch
  std::string written = "";                // to their files, which may have had uncommitted edits
  std::vector<std::string> includes = {};  // heads of earlier runs that were applied with it
  std::string job = "";                    // as in Offer
  std::string draft_of = "";               // the `origin` of its offer, if that was a draft
  std::string replaces = "";               // the head of a draft, whose record ends with this one
  // Of a stored record:
  std::string id = "";        // a commit with the tree that came of it
  std::string found_by = "";  // its `head`, or that of an earlier run whose work it includes

  [[nodiscard]] const std::string& name() const { return job.empty() ? run : job; }
  [[nodiscard]] bool is_own() const { return found_by == head; }
};

[[nodiscard]] Result<std::optional<ApplyRecord>> find_apply(const agents::Git& git, const std::string& head);
// The latest first; 0: all.
[[nodiscard]] Result<std::vector<ApplyRecord>> list_applies(const agents::Git& git, std::size_t most = 0);
[[nodiscard]] Status record_apply(const agents::Git& git, const ApplyRecord& record, const std::string& tree);
[[nodiscard]] Status forget_apply(const agents::Git& git, const ApplyRecord& record);
// Removes the records that are older than 30 days and whose run's branch is gone. They hold text that the
// person has never committed.
[[nodiscard]] Status expire_applies(const agents::Git& git);
// Of the draft that a stored record has replaced.
[[nodiscard]] Status restore_draft_record(const agents::Git& git, const ApplyRecord& replacing);

// One line, without `id` and `found_by`.
[[nodiscard]] std::string record_line(const ApplyRecord& record);
[[nodiscard]] std::optional<ApplyRecord> parse_record_line(std::string_view line);

// The person's commit where that has replaced a run's `head` on its branch, and otherwise `head`.
[[nodiscard]] Result<std::string> head_after_apply(const agents::Git& git, const std::string& head);

// It is recorded, or the checked-out commit has `head`, merged or squashed. False where that cannot be told.
[[nodiscard]] bool is_applied(const std::string& repository, const std::string& head);

}  // namespace ez::jobs
