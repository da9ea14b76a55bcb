#include "jobs/apply.h"

#include <algorithm>
#include <span>

#include "base/name_list.h"
#include "base/split.h"
#include "git/workspace/git_changes.h"
#include "jobs/checkout_update.h"
#include "jobs/hook_files.h"
#include "jobs/own_git.h"
#include "orchestration/applied_check.h"

namespace ez::jobs {
namespace {

constexpr int kMaxMergeChecks = 3;

// The person's git runs outside of the sandbox, and nobody may have read the work yet.
Result<std::vector<std::string>> hook_files_of(const std::string& top, const CheckoutUpdate& update,
                                               bool commits) {
  const auto listed = [&](const std::vector<std::string>& arguments) -> Result<std::vector<std::string>> {
    EZ_ASSIGN(const std::string out, own_git(top, {.arguments = arguments, .runs_hooks = true}));
    return split_ended(out, '\0');
  };
  HookSetting setting;
  setting.top = top;
  setting.commits = commits;
  EZ_ASSIGN(setting.hooks, own_git_line(top, {"rev-parse", "--git-path", "hooks"}));
  EZ_ASSIGN(setting.config, listed({"config", "--null", "--list"}));
  EZ_ASSIGN(setting.tracked, listed({"ls-files", "-z"}));
  EZ_ASSIGN(const auto changed,
            listed({"diff-tree", "-r", "-z", "--name-only", "--no-renames", update.from, update.to, "--"}));
  return files_run_by_git(setting, changed);
}

// Runs no hook, and brings none of the commits below the work.
std::string by_hand(const Work& work) {
  return "`git diff --binary " + work.base.substr(0, 12) + " " + work.tip.substr(0, 12) +
         " | git apply --3way`";
}

struct Step {
  std::size_t offer;
  PlannedCommit commit;
  std::string merge;  // of the work onto the steps before it
};

// What some offers make of the checkout as it is now.
struct Plan {
  CheckoutUpdate update;
  std::vector<Step> steps;
  std::string merge;  // of them all, for the check
  bool is_checked = false;
};

class Applier {
 public:
  Applier(const agents::Git& git, const Applying& applying, const std::vector<Offer>& offers,
          const CommitCheck& check)
      : git_(git), applying_(applying), offers_(offers), check_(check), answers_(offers.size()) {}

  Result<std::vector<Applied>> run() {
    std::vector<std::size_t> together, alone;
    for (std::size_t i = 0; i < offers_.size(); ++i) {
      EZ_ASSIGN(const bool is_uncommitted, ends_uncommitted(offers_[i]));
      uncommitted_.push_back(is_uncommitted);
      (offers_[i].is_job && !is_uncommitted ? together : alone).push_back(i);
    }
    if (!together.empty()) EZ_TRY(land(together));
    for (const std::size_t& one : alone) EZ_TRY(land({&one, 1}));
    return std::move(answers_);
  }

 private:
  using Group = std::span<const std::size_t>;

  Result<bool> ends_uncommitted(const Offer& offer) const {
    if (applying_.squash || !applying_.commits) return !applying_.squash;
    EZ_ASSIGN(const auto record, find_apply(git_, offer.work.head));
    return record ? Result<bool>(record->commit.empty()) : agents::is_snapshot(git_, offer.work.base);
  }

  Status land(Group group) {
    const Status landed = land_together(group);
    if (landed.ok() || landed.error().code() == Code::CallCancelled) return landed;
    if (group.size() == 1) {
      answers_[group[0]] = {.fate = Applied::Fate::kRefused, .refusal = landed};
      return {};
    }
    EZ_TRY(land(group.first(group.size() / 2)));
    return land(group.subspan(group.size() / 2));
  }

  Status land_together(Group group) {
    const bool commits = !uncommitted_[group[0]];
    for (int round = 0; round < kMaxMergeChecks; ++round) {
      EZ_ASSIGN(Plan plan, make_plan(group, commits));
      if (plan.steps.empty()) return {};
      EZ_TRY(heed_hooks(plan));
      if (!plan.is_checked) {
        EZ_TRY(check_update(git_, plan.update));
        std::vector<std::string> runs;
        for (const Step& step : plan.steps) runs.push_back(offers_[step.offer].run);
        EZ_TRY(check_(plan.merge, runs));
        EZ_ASSIGN(const Checkout now, checkout_of(git_));
        if (now.ref != plan.update.at.ref) return switched();
        if (commits && now != plan.update.at) continue;
      }
      return carry_out(plan);
    }
    return Error(Code::RepositoryInvalid, "your branch has moved during each check");
  }

  [[nodiscard]] static Error switched() {
    return Error(Code::RepositoryInvalid, "you have switched branches meanwhile",
                 "`ez apply` applies it to the branch that you are on.");
  }

  Result<std::string> with_uncommitted(const std::string& head) const {
    EZ_ASSIGN(const std::string tree, agents::tree_with_changes(git_, head));
    EZ_ASSIGN(const std::string committed, agents::tree_of(git_, head));
    return tree == committed ? head : agents::write_scratch_commit(git_, tree, {head}, "Uncommitted changes");
  }

  Result<Plan> make_plan(Group group, bool commits) {
    Plan plan;
    CheckoutUpdate& update = plan.update;
    EZ_ASSIGN(update.at, checkout_of(git_));
    if (update.at.commit.empty()) return Error(Code::RepositoryInvalid, "your branch has no commit yet");
    if (!applying_.ref.empty() && applying_.ref != update.at.ref) return switched();
    if (commits) EZ_TRY(refuse_stopped_operation(git_));
    EZ_ASSIGN(update.from, commits ? update.at.commit : with_uncommitted(update.at.commit));
    plan.merge = update.from;
    for (const std::size_t index : group) EZ_TRY(add_step(plan, index));
    if (plan.steps.empty()) return plan;
    update.to = plan.steps.back().commit.tree;
    update.signoff = applying_.signoff;
    update.program = applying_.program;
    for (const Step& step : plan.steps) {
      if (commits) update.commits.push_back(step.commit);
    }
    EZ_ASSIGN(const std::string checked, agents::tree_of(git_, offers_[plan.steps.back().offer].work.head));
    plan.is_checked = update.to == checked;
    return plan;
  }

  // They have got it before, and what they have made of it since is their matter.
  Result<bool> has_got(const Checkout& place, const Work& work) const {
    EZ_ASSIGN(const auto record, find_apply(git_, work.head));
    EZ_ASSIGN(const bool is_merged, git_.is_ancestor(work.tip, place.commit));
    return is_merged || (record && was_applied_at(git_, place, *record)) ? has_taken(git_, place, work)
                                                                         : Result<bool>(false);
  }

  [[nodiscard]] Error drops_lines(const std::string& run, const std::string& lines) const {
    const char* how = applying_.signoff   ? " --signoff"
                      : applying_.squash  ? " --squash"
                      : applying_.commits ? ""
                                          : " --no-commit";
    return Error(Code::RepositoryInvalid, "the resolved conflict changes or drops lines of yours: " + lines,
                 "`ez apply " + run + how + " --drop-lines` accepts that; `ez do --run " + run +
                     " TEXT` sends it back to the agent.");
  }

  // Where the run's branch is, if it has nothing beyond the work or an earlier apply of it. Notes other
  // commits.
  Result<std::optional<std::string>> spent_branch(std::size_t index) {
    const Offer& offer = offers_[index];
    EZ_ASSIGN(const std::string tip, git_.commit_of("refs/heads/" + offer.branch));
    if (tip.empty()) return std::optional<std::string>();
    EZ_ASSIGN(const std::string applied, head_after_apply(git_, offer.work.head));
    EZ_ASSIGN(const bool is_included, git_.is_ancestor(tip, offer.work.tip));
    if (is_included || tip == applied) return std::optional(tip);
    EZ_ASSIGN(const std::string head, git_.commit_of("HEAD"));
    EZ_ASSIGN(const bool is_merged, git_.is_ancestor(tip, head));
    if (!is_merged)
      answers_[index].notes.push_back("This leaves out the later commits on " + offer.branch + ".");
    return std::optional<std::string>();
  }

  Status add_step(Plan& plan, std::size_t index) {
    const Offer& offer = offers_[index];
    const Work& work = offer.work;
    Applied& answer = answers_[index] = {};
    const Checkout& at = plan.update.at;
    const Checkout place{plan.update.from, at.ref};
    EZ_ASSIGN(const bool is_there, has_got(place, work));
    if (is_there) {
      EZ_ASSIGN(const std::vector<std::string> changed, files_lacking(git_, place, work));
      if (!changed.empty())
        answer.notes.push_back("What you have changed of it since stays, in " + name_list(changed) + ".");
      EZ_TRY(spent_branch(index));
      return {};
    }
    EZ_ASSIGN(const std::string base, base_of_rest(git_, place, work));
    EZ_ASSIGN(const MergedWork merged, merge_work(git_, {base, plan.merge, work.tip}));
    if (!merged.conflicts.empty()) {
      answer = {.fate = Applied::Fate::kConflicts, .conflicts = merged.conflicting_paths()};
      return {};
    }
    EZ_ASSIGN(PlannedCommit commit, commit_for(index, at, merged.tree));
    EZ_ASSIGN(const std::string present, agents::tree_of(git_, plan.merge));
    if (merged.tree == present && commit.existing.empty()) {
      EZ_ASSIGN(const auto recorded, find_apply(git_, work.head));
      // An undo needs the record of the apply that wrote the work.
      if (!plan.steps.empty() || (recorded && !recorded->branch.empty())) return {};
      return record_apply(
          git_, {offer.run, work.head, work.tip, at.commit, uncommitted_[index] ? "" : at.commit, at.ref},
          at.commit + "^{tree}");
    }
    EZ_ASSIGN(std::vector<DroppedLine> dropped, dropped_lines(git_, work, plan.merge, merged.tree));
    if (!dropped.empty()) {
      const std::string lines =
          shown_line(dropped[0]) +
          (dropped.size() > 1 ? " (and " + std::to_string(dropped.size() - 1) + " more)" : "");
      if (!applying_.allows_dropped_lines) {
        answer = {.fate = Applied::Fate::kRefused,
                  .refusal = drops_lines(offer.run, lines),
                  .dropped = std::move(dropped)};
        return {};
      }
      answer.notes.push_back("It has changed or dropped lines of yours: " + lines);
    }
    if (!merged.settled.empty())
      answer.notes.push_back("Both sides add lines at one place in " + name_list(merged.settled) +
                             "; all are kept.");
    if (work.tip != work.head) answer.notes.push_back("It includes your commits on " + offer.branch + ".");
    EZ_ASSIGN(plan.merge, agents::write_scratch_commit(git_, merged.tree, {plan.merge, work.tip},
                                                       std::string(orchestration::kMergeToCheck)));
    plan.steps.push_back({index, std::move(commit), plan.merge});
    return {};
  }

  Result<PlannedCommit> commit_for(std::size_t index, const Checkout& at, const std::string& tree) const {
    const Offer& offer = offers_[index];
    const Work& work = offer.work;
    if (uncommitted_[index]) return PlannedCommit{tree, ""};
    if (!offer.is_job && !applying_.squash) {
      EZ_ASSIGN(const bool has_base, git_.is_ancestor(work.base, at.commit));
      EZ_ASSIGN(const bool had_work, git_.is_ancestor(work.tip, at.commit));
      EZ_ASSIGN(const bool is_behind, git_.is_ancestor(at.commit, work.tip));
      if (has_base && !had_work)
        return PlannedCommit{tree, "Merge branch '" + offer.branch + "'", work.tip,
                             is_behind ? work.tip : ""};
    }
    EZ_ASSIGN(std::string message, message_of_work(git_, work));
    return PlannedCommit{tree, std::move(message)};
  }

  Status heed_hooks(Plan& plan) {
    CheckoutUpdate& update = plan.update;
    const bool commits = !update.commits.empty() && update.commits[0].existing.empty();
    EZ_ASSIGN(const std::vector<std::string> files, hook_files_of(git_.top(), update, commits));
    if (files.empty()) return {};
    if (commits && !applying_.squash && plan.steps.size() == 1) {
      EZ_ASSIGN(const std::vector<std::string> of_others, hook_files_of(git_.top(), update, false));
      update.runs_hooks = !of_others.empty();
    }
    if (!update.runs_hooks) {
      answers_[plan.steps[0].offer].notes.push_back("Your commit hooks did not run, since it changes " +
                                                    name_list(files) +
                                                    ". Read that before your next commit.");
      return {};
    }
    return Error(
        Code::RepositoryInvalid,
        "the work changes what your git hooks or filters may run outside the sandbox. Read it first: " +
            name_list(files),
        by_hand(offers_[plan.steps[0].offer].work) + " then takes it over.");
  }

  Status carry_out(Plan& plan) {
    CheckoutUpdate& update = plan.update;
    for (const Step& step : plan.steps) {
      EZ_ASSIGN(update.records.emplace_back(), record_of(step, update));
    }
    const Result<UpdatedCheckout> updated = update_checkout(git_, update);
    if (!updated.ok()) {
      const Error& error = updated.error();
      if (!error.message().starts_with("git commit")) return error;
      return Error(
          error.code(), error.message(),
          join_texts({std::string(error.hint()), "`ez apply --no-commit " + offers_[plan.steps[0].offer].run +
                                                     "` changes only your files."},
                     " "));
    }
    for (std::size_t i = 0; i < plan.steps.size(); ++i) {
      Applied& answer = answers_[plan.steps[i].offer];
      answer.commit = update.commits.empty() ? "" : updated->commits[i];
      answer.fate = answer.commit.empty() ? Applied::Fate::kUncommitted : Applied::Fate::kCommitted;
      if (!updated->recorded.ok())
        answer.notes.push_back("It is not recorded, so `ez apply --undo` does not know it: " +
                               updated->recorded.error().message());
    }
    if (!updated->changed_by_hooks.empty()) {
      answers_[plan.steps.back().offer].notes.push_back("After the check, your hooks changed or staged " +
                                                        name_list(updated->changed_by_hooks) +
                                                        ", and that is committed too.");
    }
    if (!update.commits.empty())
      (void)own_git_line(
          git_.top(), {"hook", "run", "--ignore-missing", "post-merge", "--", applying_.squash ? "1" : "0"});
    return {};
  }

  // The run's branch moves to the person's commit, so that git knows it as merged.
  Result<RecordChange> record_of(const Step& step, const CheckoutUpdate& update) {
    const Offer& offer = offers_[step.offer];
    const Work& work = offer.work;
    const bool moves = offer.is_job && !update.commits.empty() && !applying_.squash;
    ApplyRecord record{
        offer.run,    work.head, work.tip, update.from, "", update.at.ref, moves ? offer.branch : "",
        offer.branch, step.merge};
    for (const EarlierRound& round : work.earlier) {
      EZ_ASSIGN(const auto known, find_apply(git_, round.head));
      if ((!known || known->head == work.head) && round.head != work.head &&
          std::ranges::count(record.includes, round.head) == 0)
        record.includes.push_back(round.head);
    }
    EZ_ASSIGN(const std::optional<std::string> branch_at, spent_branch(step.offer));
    return RecordChange{std::move(record), false, moves ? branch_at : std::nullopt};
  }

  const agents::Git& git_;
  const Applying& applying_;
  const std::vector<Offer>& offers_;
  const CommitCheck& check_;
  std::vector<Applied> answers_;
  std::vector<bool> uncommitted_;
};

}  // namespace

Status prepare_applying(Applying& applying) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(applying.repository));
  if (applying.commits) EZ_TRY(refuse_stopped_operation(git));
  if (applying.squash && !own_git(applying.repository, {{"var", "GIT_COMMITTER_IDENT"}}).ok()) {
    return Error(Code::RepositoryInvalid, "--squash: git does not know who commits",
                 "Set user.name and user.email with `git config`.");
  }
  EZ_ASSIGN(const Checkout now, checkout_of(git));
  applying.ref = now.ref;
  return {};
}

Result<std::vector<Applied>> apply_offers(const Applying& applying, const std::vector<Offer>& offers,
                                          const CommitCheck& check) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(applying.repository));
  EZ_TRY(recover_checkout(git));
  return Applier(git, applying, offers, check).run();
}

}  // namespace ez::jobs
