// Brings the work of runs into what the person has now: a three-way merge, the check of its result, and one
// commit of theirs for each job (ADR 274).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/value.h"
#include "jobs/applied.h"
#include "jobs/dropped_lines.h"
#include "jobs/work.h"

namespace ez::jobs {

struct Applying {
  std::string repository;  // the top of the person's working tree
  bool squash = false;     // one commit in any case: also of a goal, or of work that began uncommitted
  bool signoff = false;
  bool commits = true;            // false: only the files change
  bool allows_unchecked = false;  // they named the check, or decide with the verdict before them
  bool allows_failed_setups = false;
  bool allows_dropped_lines = false;
  std::string ref = "";  // of their branch when the run began, or "HEAD"; empty: whichever they are on now
  std::string program = "";  // as in CheckoutUpdate
};

// Before anything is spent: notes the branch, and looks whether a commit could be made.
// REPOSITORY_INVALID with the way out.
[[nodiscard]] Status prepare_applying(Applying& applying);

struct Offer {
  std::string run;
  std::string branch;
  Work work;
  bool is_job = true;  // the others keep their own commits where they can
};

// `run`: its view, with tasks; `review`: that of its review. WRONG_STATE unless it has succeeded;
// VERIFY_FAILED when nothing has checked it; REPOSITORY_INVALID when its branch is gone or was rewritten.
[[nodiscard]] Result<Offer> offer_of(const Applying& applying, const Value& run, const Value& review);

struct Applied {
  enum class Fate { kCommitted, kUncommitted, kPresent, kConflicts, kRefused };
  Fate fate = Fate::kPresent;
  std::string commit = "";
  std::vector<std::string> conflicts = {};
  std::vector<std::string> notes = {};    // for the person
  Status refusal = {};                    // what the check, git or a hook said; its hint is the way on
  std::vector<DroppedLine> dropped = {};  // if it is refused for those
};

// `commit` is on no branch, and merges the work of those runs, one after the other. VERIFY_FAILED.
using CommitCheck = std::function<Status(const std::string& commit, const std::vector<std::string>& runs)>;

// One answer for each offer. They are checked together, and in halves if that fails. A tree that a run has
// checked itself is not checked again. CALL_CANCELLED from `check` ends all of it.
[[nodiscard]] Result<std::vector<Applied>> apply_offers(const Applying& applying,
                                                        const std::vector<Offer>& offers,
                                                        const CommitCheck& check);

// Takes an apply back, so that its job is ready again. Its commit is removed if it is the last one and no
// remote has it, and reverted otherwise. Only what ez wrote leaves the files (ADR 286). Gives what it did,
// for people. REPOSITORY_INVALID for a conflict.
[[nodiscard]] Result<std::string> undo_apply(const Applying& applying, const ApplyRecord& record);

}  // namespace ez::jobs
