// Brings the work of runs into what the person has now: a three-way merge, the check of its result, and one
// commit of theirs for each job (ADR 274).
#pragma once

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
  bool commits = true;                     // false: only the files change
  bool allows_unchecked = false;           // they named the check, or decide with the verdict before them
  bool allows_unchecked_as_shown = false;  // only where their branch gets the tree of that work
  bool allows_failed_setups = false;
  bool allows_dropped_lines = false;
  std::string ref = "";  // of their branch when the run began, or "HEAD"; empty: whichever they are on now
  std::string program = "";            // as in CheckoutUpdate
  std::vector<std::string> only = {};  // of all ready jobs, the runs that they have agreed to; empty: any

  [[nodiscard]] bool takes_drafts() const { return !commits && allows_unchecked; }

  static void fields(auto& io, auto& it) {
    io("repository", it.repository);
    io("squash", it.squash);
    io("signoff", it.signoff);
    io("commits", it.commits, true);
    io("allows_unchecked", it.allows_unchecked);
    io("allows_unchecked_as_shown", it.allows_unchecked_as_shown);
    io("allows_failed_setups", it.allows_failed_setups);
    io("allows_dropped_lines", it.allows_dropped_lines);
    io("ref", it.ref);
    io("program", it.program);
    io("only", it.only);
  }
};

// Before anything is spent: notes the branch, and looks whether a commit could be made.
// REPOSITORY_INVALID with the way out.
[[nodiscard]] Status prepare_applying(Applying& applying);

struct Offer {
  std::string run;
  std::string branch;
  Work work;
  bool is_job = true;       // the others keep their own commits where they can
  std::string job = "";     // its name for people; empty: `run`
  std::string origin = "";  // the first run of this work
  bool is_draft = false;
  bool has_joint_check = false;  // the whole check has not run on its own tree

  [[nodiscard]] const std::string& name() const { return job.empty() ? run : job; }

  static void fields(auto& io, auto& it) {
    io("run", it.run);
    io("branch", it.branch);
    io("work", it.work);
    io("is_job", it.is_job, true);
    io("job", it.job);
    io("origin", it.origin);
    io("is_draft", it.is_draft);
    io("has_joint_check", it.has_joint_check);
  }
};

// Of the view of a run, with tasks.
[[nodiscard]] bool has_joint_check(const Value& run);
// WRONG_STATE unless the run of that view has finished work.
[[nodiscard]] Status refuse_unfinished(const Value& run);
[[nodiscard]] Status refuse_unchecked(const Applying& applying, const Value& run);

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
  std::string subject = "";               // of its commit message

  static void fields(auto& io, auto& it) {
    io("fate", it.fate, true);
    io("commit", it.commit);
    io("conflicts", it.conflicts);
    io("notes", it.notes);
    io("refusal", it.refusal);
    io("dropped", it.dropped);
    io("subject", it.subject);
  }
};

// Takes an apply back, so that its job is ready again. Its commit is removed if it is the last one and no
// remote has it, and reverted otherwise. Only what ez wrote leaves the files (ADR 286). Gives what it did,
// for people. REPOSITORY_INVALID for a conflict.
[[nodiscard]] Result<std::string> undo_apply(const Applying& applying, const ApplyRecord& record);

struct UndoneApply {
  std::string run, job;
  std::string text;
  bool is_draft = false;
};
// The latest apply of one of those runs; without any, of all. WRONG_STATE if there is none.
[[nodiscard]] Result<UndoneApply> undo_latest_apply(const Applying& applying,
                                                    const std::vector<std::string>& runs);

}  // namespace ez::jobs
