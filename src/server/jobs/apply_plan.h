// Offers on their way into a checkout: together, and in halves if that fails (ADR 274). Planning needs only
// the repository. Admitting and landing a plan use the person's own git, perhaps in another process.
#pragma once

#include "jobs/apply.h"
#include "jobs/checkout_update.h"

namespace ez::jobs {

struct PlanStep {
  std::size_t offer = 0;
  PlannedCommit commit;
  std::string merge;     // of the work onto the steps before it
  std::string replaces;  // as in ApplyRecord

  static void fields(auto& io, auto& it) {
    io("offer", it.offer);
    io("commit", it.commit);
    io("merge", it.merge);
    io("replaces", it.replaces);
  }
};

// What some offers make of the checkout as it is now.
struct ApplyPlan {
  Checkout at;
  std::string from;  // its commit, or a snapshot of its files
  bool commits = false;
  std::vector<PlanStep> steps;  // at least one; the last `merge` is the commit to check
  bool is_checked = false;      // a run has checked that very tree

  static void fields(auto& io, auto& it) {
    io("at", it.at);
    io("from", it.from);
    io("commits", it.commits);
    io("steps", it.steps);
    io("is_checked", it.is_checked);
  }
};

struct Landing {
  Applying applying;
  std::vector<Offer> offers = {};
  std::vector<Applied> answers = {};                  // one for each offer; final once it is in no group
  std::vector<std::vector<std::size_t>> groups = {};  // of offers that land together, the next one first
  std::optional<ApplyPlan> plan = {};                 // of the first group
  std::int64_t outdated_plans = 0;                    // likewise
  std::vector<std::size_t> landed = {};               // offers, in the order of their commits

  static void fields(auto& io, auto& it) {
    io("applying", it.applying);
    io("offers", it.offers);
    io("answers", it.answers);
    io("groups", it.groups);
    io("plan", it.plan);
    io("outdated_plans", it.outdated_plans);
    io("landed", it.landed);
  }
};

// Adds groups for those offers.
[[nodiscard]] Status queue_offers(const agents::Git& git, Landing& landing,
                                  const std::vector<std::size_t>& offers);
// Sets the plan, unless no group has anything left to land.
void plan_next_group(const agents::Git& git, Landing& landing);
// Halves the first group, or refuses its only offer.
void fail_group(Landing& landing, const Error& error);

// Before a check is paid for: whether the person's files and hooks allow the plan.
[[nodiscard]] Status admit_plan(const agents::Git& git, Landing& landing);
// Lands the first group or fails it. If the branch has moved, the group stays for a new plan.
void land_plan(const agents::Git& git, Landing& landing);

}  // namespace ez::jobs
