// Whether a run has work that may be applied, and which.
#include <algorithm>

#include "base/job_record.h"
#include "base/value_members.h"
#include "git/workspace/goal_branch.h"
#include "jobs/apply.h"

namespace ez::jobs {
namespace {

bool has_setup_failures(const Value& task) {
  return !list_at(member_at(member_at(task, "evidence"), "tests"), "setup_failures").empty();
}

bool was_checked_jointly(const Value& task) {
  return member_at(member_at(task, "merge_check"), "tests").find("joint") != nullptr;
}

// A goal leaves its branch behind while that is checked out, and a person may have added to a branch.
Result<std::string> tip_of_offer(const agents::Git& git, const Offer& offer, const Value& run) {
  const std::string& head = offer.work.head;
  EZ_ASSIGN(const std::string tip, git.commit_of("refs/heads/" + offer.branch));
  EZ_ASSIGN(const std::string ahead, git.commit_of(agents::ahead_ref(offer.branch)));
  if (tip == head || ahead == head) return head;
  EZ_ASSIGN(const auto record, find_apply(git, head));
  if (record && record->is_own()) return record->tip;
  if (is_applied(git.top(), head)) return head;
  if (const Result<bool> follows = git.is_ancestor(head, tip); !tip.empty() && follows.ok() && *follows)
    return tip;
  return Error(Code::RepositoryInvalid,
               tip.empty()
                   ? "this repository has no branch " + offer.branch
                   : "the branch " + offer.branch + " is not at the commit that " + offer.run + " checked",
               "The work of " + offer.run + " is the commit " + head.substr(0, 12) + " of " +
                   std::string(run.string_or("repository", "")) + "; `git branch -f " + offer.branch + " " +
                   head.substr(0, 12) + "` there brings it back.");
}

}  // namespace

bool has_joint_check(const Value& run) {
  return std::ranges::any_of(list_at(run, "tasks"), was_checked_jointly);
}

Status refuse_unchecked(const Applying& applying, const Value& run) {
  const std::string anyway =
      "`ez apply --unchecked " + std::string(run.string_or("id", "")) + "` applies it anyway.";
  if (!applying.allows_failed_setups && std::ranges::any_of(list_at(run, "tasks"), has_setup_failures))
    return Error(Code::VerifyFailed,
                 "some tests failed before their assertions, so they did not check the change", anyway);
  if (!applying.allows_unchecked && member_at(run, "verdict").string_or("outcome", "") == "not_checked")
    return Error(Code::VerifyFailed, "no test or other step has checked the change", anyway);
  return {};
}

Status refuse_unfinished(const Value& run) {
  const std::string id(run.string_or("id", "")), state(run.string_or("state", ""));
  if (job_of_run(run).is_review())
    return Error(Code::WrongState, id + " is a review, and has nothing to apply",
                 "`ez jobs` lists what is ready.");
  const std::string hint = "`ez review " + id + "` shows its work and what you can do.";
  if (member_at(run, "verdict").string_or("outcome", "") == "needs_review")
    return Error(Code::WrongState, id + " needs review", hint);
  const bool is_part = job_of_run(run).is_change() && state == "failed" &&
                       member_at(run, "verdict").string_or("outcome", "") == "partly_checked";
  if (state != "succeeded" && !is_part)
    return Error(Code::WrongState, id + " has not succeeded: its state is " + state, hint);
  if (run.string_or("head", "").empty()) return Error(Code::WrongState, id + " changed nothing");
  return {};
}

Result<Offer> offer_of(const Applying& applying, const Value& run, const Value& review) {
  EZ_TRY(refuse_unfinished(run));
  EZ_ASSIGN(const agents::Git git, agents::Git::open(applying.repository));
  Offer offer{std::string(run.string_or("id", "")),
              std::string(run.string_or("branch", "")),
              {std::string(review.string_or("base", "")), "", std::string(run.string_or("head", ""))},
              review.string_or("kind", "") == "job"};
  offer.has_joint_check = has_joint_check(run);
  for (const Value& included : list_at(review, "includes")) {
    EarlierRound round{std::string(included.string_or("base", "")),
                       std::string(included.string_or("head", ""))};
    if (const std::string_view tip = included.string_or("tip", ""); agents::is_object_id(tip))
      round.tip = tip;
    if (agents::is_object_id(round.base) && agents::is_object_id(round.head))
      offer.work.earlier.push_back(std::move(round));
  }
  if (const std::string_view base = review.string_or("conflict_base", ""); agents::is_object_id(base))
    offer.work.conflict_base = base;
  if (!agents::is_object_id(offer.work.head))
    return Error(Code::WrongState, "the record of " + offer.run + " names no commits");
  EZ_ASSIGN(offer.work.tip, tip_of_offer(git, offer, run));
  if (!agents::is_object_id(offer.work.base)) return Error(Code::WrongState, offer.run + " changed nothing");
  if (const Status checked = refuse_unchecked(applying, run);
      !checked.ok() && !is_applied(git.top(), offer.work.head))
    return checked.error();
  return offer;
}

}  // namespace ez::jobs
