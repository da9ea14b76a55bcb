#include "jobs/apply_plan.h"

#include <algorithm>
#include <ranges>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"
#include "git/workspace/git_changes.h"
#include "git/workspace/git_diff.h"
#include "jobs/apply_draft.h"
#include "jobs/hook_files.h"
#include "jobs/own_filters.h"
#include "jobs/own_git.h"
#include "jobs/sandboxed_hooks.h"
#include "orchestration/applied_check.h"

namespace ez::jobs {
namespace {

constexpr int kMaxMergeChecks = 3;

// The person's git runs outside of the sandbox, and nobody may have read the work yet.
Result<std::vector<std::string>> hook_files_of(const std::string& top, const TreeChange& change,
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
            listed({"diff-tree", "-r", "-z", "--name-only", "--no-renames", change.from, change.to, "--"}));
  return files_run_by_git(setting, changed);
}

// Runs no hook, and brings none of the commits below the work.
std::string by_hand(const Work& work) {
  return "`git diff --binary " + work.base.substr(0, 12) + " " + work.tip.substr(0, 12) +
         " | git apply --3way`";
}

Result<bool> ends_uncommitted(const agents::Git& git, const Applying& applying, const Offer& offer) {
  if (applying.squash || !applying.commits) return !applying.squash;
  EZ_ASSIGN(const auto record, find_apply(git, offer.work.head));
  return record ? Result<bool>(record->commit.empty()) : agents::is_snapshot(git, offer.work.base);
}

void end_first_group(Landing& landing) {
  landing.groups.erase(landing.groups.begin());
  landing.plan.reset();
  landing.outdated_plans = 0;
}

class Applier {
 public:
  Applier(const agents::Git& git, Landing& landing)
      : git_(git), applying_(landing.applying), offers_(landing.offers), answers_(landing.answers) {}

  Result<ApplyPlan> make_plan(const std::vector<std::size_t>& group) {
    ApplyPlan plan;
    EZ_ASSIGN(const bool is_uncommitted, ends_uncommitted(git_, applying_, offers_[group[0]]));
    plan.commits = !is_uncommitted;
    EZ_ASSIGN(plan.at, checkout_of(git_));
    if (plan.at.commit.empty()) return Error(Code::RepositoryInvalid, "your branch has no commit yet");
    if (!applying_.ref.empty() && applying_.ref != plan.at.ref) return switched();
    if (plan.commits) EZ_TRY(refuse_stopped_operation(git_));
    EZ_ASSIGN(plan.from, plan.commits ? plan.at.commit : with_uncommitted(plan.at.commit));
    for (const std::size_t index : group) EZ_TRY(add_step(plan, index));
    if (plan.steps.empty()) return plan;
    const Offer& last = offers_[plan.steps.back().offer];
    EZ_ASSIGN(const std::string checked, agents::tree_of(git_, last.work.head));
    plan.is_checked = last.is_draft || (plan.steps.back().commit.tree == checked && !last.has_joint_check);
    return plan;
  }

  Status admit(const ApplyPlan& plan) const {
    EZ_ASSIGN(CheckoutUpdate update, update_of(plan));
    EZ_TRY(changed_hook_files(plan, update, are_hooks_trusted(git_.top())));
    EZ_TRY(pass_filters(git_, update));
    return check_update(git_, update);
  }

  // False: the branch has moved.
  Result<bool> land(const ApplyPlan& plan) {
    EZ_ASSIGN(const Checkout now, checkout_of(git_));
    if (now.ref != plan.at.ref) return switched();
    if (plan.commits && now != plan.at) return false;
    if (plan.commits) EZ_TRY(refuse_stopped_operation(git_));
    EZ_ASSIGN(CheckoutUpdate update, update_of(plan));
    const bool is_trusted = are_hooks_trusted(git_.top());
    EZ_ASSIGN(const std::vector<std::string> hooks, changed_hook_files(plan, update, is_trusted));
    update.runs_hooks = is_trusted && hooks.empty();
    if (!hooks.empty())
      answers_[plan.steps[0].offer].notes.push_back(
          (is_trusted ? "Your commit hooks did not run, since it changes "
                      : "It changes what your commit hooks may run: ") +
          name_list(hooks) + ". Read that before your next commit.");
    if (!is_trusted) EZ_TRY(run_hooks_aside(plan, update));
    EZ_TRY(pass_filters(git_, update));
    EZ_TRY(carry_out(plan, update));
    if (is_trusted && !update.commits.empty())
      (void)own_git_line(
          git_.top(), {"hook", "run", "--ignore-missing", "post-merge", "--", applying_.squash ? "1" : "0"});
    (void)expire_applies(git_);
    return true;
  }

 private:
  [[nodiscard]] static Error switched() {
    return Error(Code::RepositoryInvalid, "you have switched branches meanwhile",
                 "`ez apply` applies it to the branch that you are on.");
  }

  Result<std::string> with_uncommitted(const std::string& head) const {
    EZ_ASSIGN(const std::string tree, agents::tree_with_changes(git_, head));
    EZ_ASSIGN(const std::string committed, agents::tree_of(git_, head));
    return tree == committed ? head : agents::write_scratch_commit(git_, tree, {head}, "Uncommitted changes");
  }

  Result<CheckoutUpdate> update_of(const ApplyPlan& plan) const {
    CheckoutUpdate update{plan.at, plan.from, plan.steps.back().commit.tree, {}, applying_.signoff};
    update.program = applying_.program;
    for (const PlanStep& step : plan.steps) {
      if (plan.commits) update.commits.push_back(step.commit);
      if (!step.replaces.empty()) EZ_TRY(replace_draft(git_, step.replaces, update));
    }
    return update;
  }

  // They have got it before, and what they have made of it since is their matter.
  Result<bool> has_got(const Checkout& place, const Work& work) const {
    EZ_ASSIGN(const auto record, find_apply(git_, work.head));
    EZ_ASSIGN(const bool is_merged, git_.is_ancestor(work.tip, place.commit));
    return is_merged || (record && was_applied_at(git_, place, *record)) ? has_taken(git_, place, work)
                                                                         : Result<bool>(false);
  }

  [[nodiscard]] Error drops_lines(const Offer& offer, const std::string& lines) const {
    const char* how = applying_.signoff   ? " --signoff"
                      : applying_.squash  ? " --squash"
                      : applying_.commits ? ""
                                          : " --no-commit";
    return Error(Code::RepositoryInvalid,
                 "the resolved conflict changes or drops lines of your branch: " + lines,
                 "`ez apply " + offer.name() + how + " --drop-lines` accepts that; `ez do --run " +
                     offer.name() + " TEXT` sends it back to the agent.");
  }

  // Where the run's branch is, if it has nothing beyond the work or an earlier apply of it. Notes other
  // commits.
  Result<std::optional<std::string>> spent_branch(std::size_t index) {
    const Offer& offer = offers_[index];
    if (offer.is_draft) return std::optional<std::string>();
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

  Status add_step(ApplyPlan& plan, std::size_t index) {
    const Offer& offer = offers_[index];
    const Work& work = offer.work;
    Applied& answer = answers_[index] = {};
    const Checkout& at = plan.at;
    const Checkout place{plan.from, at.ref};
    const std::string onto = plan.steps.empty() ? plan.from : plan.steps.back().merge;
    EZ_ASSIGN(const bool is_there, has_got(place, work));
    if (is_there) {
      EZ_ASSIGN(const std::vector<std::string> changed, files_lacking(git_, place, work));
      if (!changed.empty())
        answer.notes.push_back("What you have changed of it since stays, in " + name_list(changed) + ".");
      EZ_TRY(spent_branch(index));
      return {};
    }
    EZ_TRY(refuse_other_drafts(git_, offer));
    EZ_ASSIGN(std::string base, base_of_rest(git_, place, work));
    EZ_ASSIGN(const std::string draft, find_draft(git_, offer));
    if (!draft.empty()) {
      EZ_ASSIGN(base, with_held_draft(git_, base, draft, at.commit, plan.from));
    }
    EZ_ASSIGN(const MergedWork merged, merge_work(git_, {base, onto, work.tip}));
    if (!merged.conflicts.empty()) {
      answer = {.fate = Applied::Fate::kConflicts, .conflicts = merged.conflicting_paths()};
      return {};
    }
    EZ_ASSIGN(PlannedCommit commit, commit_for(index, plan, merged.tree));
    EZ_ASSIGN(const std::string present, agents::tree_of(git_, onto));
    if (merged.tree == present && commit.existing.empty() && (plan.commits || draft.empty())) {
      EZ_ASSIGN(const auto recorded, find_apply(git_, work.head));
      // An undo needs the record of the apply that wrote the work.
      if (!plan.steps.empty() || (recorded && !recorded->branch.empty())) return {};
      ApplyRecord record{offer.run, work.head, work.tip, at.commit, plan.commits ? at.commit : "", at.ref};
      record.job = offer.job;
      record.replaces = draft;
      return offer.is_draft ? Status() : record_apply(git_, record, at.commit + "^{tree}");
    }
    EZ_ASSIGN(std::vector<DroppedLine> dropped, dropped_lines(git_, work, onto, merged.tree));
    if (!dropped.empty()) {
      const std::string lines =
          shown_line(dropped[0]) +
          (dropped.size() > 1 ? " (and " + std::to_string(dropped.size() - 1) + " more)" : "");
      if (!applying_.allows_dropped_lines) {
        answer = {.fate = Applied::Fate::kRefused,
                  .refusal = drops_lines(offer, lines),
                  .dropped = std::move(dropped)};
        return {};
      }
      answer.notes.push_back("It has changed or dropped lines of your branch: " + lines);
    }
    if (!merged.settled.empty())
      answer.notes.push_back("Kept the lines of both sides in " + name_list(merged.settled) + ".");
    if (work.tip != work.head) answer.notes.push_back("It includes your commits on " + offer.branch + ".");
    EZ_ASSIGN(std::string merge, agents::write_scratch_commit(git_, merged.tree, {onto, work.tip},
                                                              std::string(orchestration::kMergeToCheck)));
    answer.subject = commit.message.substr(0, commit.message.find('\n'));
    plan.steps.push_back({index, std::move(commit), std::move(merge), draft});
    return {};
  }

  Result<PlannedCommit> commit_for(std::size_t index, const ApplyPlan& plan, const std::string& tree) const {
    const Offer& offer = offers_[index];
    const Work& work = offer.work;
    const Checkout& at = plan.at;
    if (plan.commits && !offer.is_job && !applying_.squash) {
      EZ_ASSIGN(const bool has_base, git_.is_ancestor(work.base, at.commit));
      EZ_ASSIGN(const bool had_work, git_.is_ancestor(work.tip, at.commit));
      EZ_ASSIGN(const bool is_behind, git_.is_ancestor(at.commit, work.tip));
      if (has_base && !had_work && is_behind)
        return PlannedCommit{tree, "Fast-forward to " + offer.branch, work.tip, work.tip};
      if (has_base && !had_work) return PlannedCommit{tree, "Merge branch '" + offer.branch + "'", work.tip};
    }
    EZ_ASSIGN(std::string message, message_of_work(git_, work));
    return PlannedCommit{tree, std::move(message)};
  }

  // The files of the work that only a commit hook would start. Refuses others that git would run.
  Result<std::vector<std::string>> changed_hook_files(const ApplyPlan& plan, const CheckoutUpdate& update,
                                                      bool is_trusted) const {
    const bool commits = !update.commits.empty() && update.commits[0].existing.empty();
    const TreeChange change{update.from, update.to};
    EZ_ASSIGN(const std::vector<std::string> files, hook_files_of(git_.top(), change, commits));
    if (files.empty()) return files;
    if (commits && (!is_trusted || (!applying_.squash && plan.steps.size() == 1))) {
      EZ_ASSIGN(const std::vector<std::string> of_others, hook_files_of(git_.top(), change, false));
      if (of_others.empty()) return files;
    }
    return Error(
        Code::RepositoryInvalid,
        "the work changes what your git hooks or filters may run outside the sandbox. Read it first: " +
            name_list(files),
        by_hand(offers_[plan.steps[0].offer].work) + " then takes it over.");
  }

  [[nodiscard]] Error with_way_around(const ApplyPlan& plan, const Error& error) const {
    if (!error.message().starts_with("git commit")) return error;
    const std::string& job = offers_[plan.steps[0].offer].name();
    const std::string ways = "`ez do --run " + job +
                             " TEXT` sends it back to the agent; `ez apply --no-commit " + job +
                             "` changes only your files.";
    return Error(error.code(), error.message(), std::string(strip(ways + " " + std::string(error.hint()))));
  }

  void note_changes_of_hooks(const ApplyPlan& plan, const std::vector<std::string>& paths) {
    if (paths.empty()) return;
    answers_[plan.steps.back().offer].notes.push_back("After the check, your hooks changed or staged " +
                                                      name_list(paths) + ", and that is committed too.");
  }

  Status run_hooks_aside(const ApplyPlan& plan, CheckoutUpdate& update) {
    const std::string planned = update.to;
    if (const Status passed = pass_sandboxed_hooks(git_, update); !passed.ok())
      return with_way_around(plan, passed.error());
    if (update.to == planned) return {};
    // The agent's code may have run there.
    EZ_ASSIGN(const std::vector<std::string> files, hook_files_of(git_.top(), {planned, update.to}, false));
    if (!files.empty())
      return Error(Code::RepositoryInvalid, "while your hooks ran, something changed " + name_list(files) +
                                                ", which git may run outside the sandbox");
    EZ_ASSIGN(const std::vector<agents::Change> changes, agents::diff_trees(git_, planned, update.to));
    note_changes_of_hooks(
        plan, changes | std::views::transform(&agents::Change::path) | std::ranges::to<std::vector>());
    return {};
  }

  Status carry_out(const ApplyPlan& plan, CheckoutUpdate& update) {
    std::string before = update.from;
    bool is_rewritten = false;  // by filters, or by hooks in the sandbox
    for (std::size_t i = 0; i < plan.steps.size(); ++i) {
      const PlanStep& step = plan.steps[i];
      EZ_ASSIGN(update.records.emplace_back(), record_of(step, update));
      const std::string& tree = update.commits.empty() ? update.to : update.commits[i].tree;
      is_rewritten = is_rewritten || tree != step.commit.tree;
      std::string& planned = update.records.back().record.planned;
      if (is_rewritten) {
        EZ_ASSIGN(planned, agents::write_scratch_commit(git_, tree, {before}, "Work as it is committed"));
      }
      before = planned;
    }
    const Result<UpdatedCheckout> updated = update_checkout(git_, update);
    if (!updated.ok()) return with_way_around(plan, updated.error());
    for (std::size_t i = 0; i < plan.steps.size(); ++i) {
      Applied& answer = answers_[plan.steps[i].offer];
      answer.commit = update.commits.empty() ? "" : updated->commits[i];
      answer.fate = answer.commit.empty() ? Applied::Fate::kUncommitted : Applied::Fate::kCommitted;
      if (!updated->recorded.ok())
        answer.notes.push_back("It is not recorded, so `ez apply --undo` does not know it: " +
                               updated->recorded.error().message());
    }
    note_changes_of_hooks(plan, updated->changed_by_hooks);
    return {};
  }

  // The run's branch moves to the person's commit, so that git knows it as merged.
  Result<RecordChange> record_of(const PlanStep& step, const CheckoutUpdate& update) {
    const Offer& offer = offers_[step.offer];
    const Work& work = offer.work;
    const bool moves = offer.is_job && !update.commits.empty() && !applying_.squash;
    ApplyRecord record{
        offer.run,    work.head, work.tip, update.from, "", update.at.ref, moves ? offer.branch : "",
        offer.branch, step.merge};
    record.job = offer.job;
    record.draft_of = offer.is_draft ? offer.origin : "";
    record.replaces = step.replaces;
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
  std::vector<Applied>& answers_;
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

Status queue_offers(const agents::Git& git, Landing& landing, const std::vector<std::size_t>& offers) {
  std::vector<std::size_t> together, alone;
  for (const std::size_t index : offers) {
    EZ_ASSIGN(const bool is_uncommitted, ends_uncommitted(git, landing.applying, landing.offers[index]));
    (landing.offers[index].is_job && !is_uncommitted ? together : alone).push_back(index);
  }
  // A draft in the person's files keeps other jobs out of them until its own has landed.
  if (together.size() > 1) {
    EZ_ASSIGN(const std::vector<ApplyRecord> records, list_applies(git));
    std::ranges::stable_partition(together, [&](std::size_t index) {
      const std::string& origin = landing.offers[index].origin;
      return !origin.empty() && std::ranges::count(records, origin, &ApplyRecord::draft_of) > 0;
    });
  }
  if (!together.empty()) landing.groups.push_back(std::move(together));
  for (const std::size_t index : alone) landing.groups.push_back({index});
  return {};
}

void plan_next_group(const agents::Git& git, Landing& landing) {
  while (!landing.plan && !landing.groups.empty()) {
    Result<ApplyPlan> plan = Applier(git, landing).make_plan(landing.groups.front());
    if (!plan.ok()) {
      fail_group(landing, plan.error());
    } else if (plan->steps.empty()) {
      end_first_group(landing);
    } else {
      landing.plan = std::move(*plan);
    }
  }
}

void fail_group(Landing& landing, const Error& error) {
  const std::vector<std::size_t> group = landing.groups.front();
  end_first_group(landing);
  if (group.size() == 1) {
    landing.answers[group[0]] = {.fate = Applied::Fate::kRefused, .refusal = error};
    return;
  }
  const auto middle = group.begin() + std::ssize(group) / 2;
  landing.groups.emplace(landing.groups.begin(), middle, group.end());
  landing.groups.emplace(landing.groups.begin(), group.begin(), middle);
}

Status admit_plan(const agents::Git& git, Landing& landing) {
  return Applier(git, landing).admit(*landing.plan);
}

void land_plan(const agents::Git& git, Landing& landing) {
  const Result<bool> landed = Applier(git, landing).land(*landing.plan);
  if (!landed.ok()) return fail_group(landing, landed.error());
  if (*landed) {
    for (const PlanStep& step : landing.plan->steps) landing.landed.push_back(step.offer);
    return end_first_group(landing);
  }
  landing.plan.reset();
  if (++landing.outdated_plans >= kMaxMergeChecks)
    fail_group(landing, Error(Code::RepositoryInvalid, "your branch has moved during each check"));
}

}  // namespace ez::jobs
