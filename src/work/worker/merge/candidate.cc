#include "worker/merge/candidate.h"

#include <algorithm>
#include <span>

#include "base/name_list.h"
#include "worker/merge/bad_edits.h"
#include "worker/merge/damaged_merge.h"
#include "worker/merge/merge_checks.h"
#include "worker/merge/settle_by_rules.h"
#include "worker/steps/remarks.h"

namespace ez::agents {
namespace {

class Candidate {
 public:
  explicit Candidate(const AttemptRequest& attempt)
      : attempt_(attempt),
        job_(attempt.job),
        changes_(job_.item.merge.changes),
        first_(static_cast<std::size_t>(std::ranges::count_if(changes_, &protocol::QueuedChange::ahead))),
        lands_(!job_.item.merge.trial),
        checks_(attempt) {}

  protocol::TaskResult run() {
    job_.log.note(description());
    MergeRequest lease = merge_request(attempt_);
    if (forbids_rules(job_.item)) lease.settle = {};
    std::vector<MergeRequest> requests;
    for (const protocol::QueuedChange& change : changes_) {
      requests.push_back({change.run, change.task, change.attempt, lease.repository, lease.into,
                          change.commit, change.branch, change.message, "", "", change.run_created_ms,
                          change.by_agent});
      requests.back().of_goal = lease.of_goal;
    }
    const auto merge = [&] {
      red_links_.clear();
      return job_.host.workspaces.merge_all(
          lease, requests, [this](const Git& git, const MergeChain& built) { return verify(git, built); },
          lands_);
    };
    Result<MergeChain> chain = merge();
    while (lands_ && bad_edits_.leave_out(red_links_, requests, red_verdict_)) chain = merge();
    if (chain.ok() && chain->links.size() < changes_.size()) conflict_ = chain->links.size();
    if (conflict_) {
      set_apart(changes_[*conflict_], "conflicts with a change ahead of it");
    } else if (const auto failing = bad_edits_.failing_change()) {
      set_apart(changes_[*failing], "fails the check");
    } else if (chain.ok()) {
      report(*chain);
    } else {
      if (chain.error().code() != Code::VerifyFailed) result_.changes.clear();
      conclude(job_, chain.error(), result_);
      job_.log.note("that counts against no change yet; the queue goes on with fewer at once");
    }
    return std::move(result_);
  }

 private:
  [[nodiscard]] std::string name_of(std::size_t i) const {
    return change_name(changes_[i].run, changes_[i].task);
  }

  [[nodiscard]] std::string description() const {
    std::vector<std::string> names;
    for (std::size_t i = first_; i < changes_.size(); ++i)
      names.push_back(changes_[i].run == job_.item.run ? changes_[i].task : name_of(i));
    return "merge queue: " +
           (lands_ ? "landing " + name_list(names)
                   : "checking " + name_list(names) + " on top of the " + std::to_string(first_) + " ahead");
  }

  // The commit of the chain that has the tree on which that change passed its trial; empty: none has.
  [[nodiscard]] std::string passed_commit(const MergeChain& chain, std::size_t i) const {
    const std::string_view tree = changes_[i].verdict.string_or("tree", "-");
    const auto found = std::ranges::find(chain.links.begin() + static_cast<std::ptrdiff_t>(i),
                                         chain.links.end(), tree, &MergedTree::tree);
    return found == chain.links.end() ? "" : found->commit;
  }

  // The trials hold when the changes merge to the very trees that were checked.
  [[nodiscard]] bool take_trials(const MergeChain& chain) {
    if (chain.head != chain.base && changes_.back().verdict.string_or("tree", "") != chain.tree) return false;
    for (std::size_t i = first_; i < changes_.size(); ++i) {
      const std::string commit = passed_commit(chain, i);
      if (commit.empty()) return false;
      add_change(i, changes_[i].verdict, commit);
    }
    return true;
  }

  void add_change(std::size_t i, Value evidence, const std::string& commit) {
    evidence.set("commit", commit);
    result_.changes.push_back(
        {changes_[i].run, changes_[i].task, changes_[i].attempt, "", std::move(evidence)});
  }

  Status check(const Git& git, const MergeChain& chain) {
    EZ_ASSIGN(const auto damaged, find_damaged_merge(git, std::span(chain.links).subspan(first_), job_));
    if (damaged) {
      conflict_ = first_ + damaged->index;
      return Error(Code::MergeConflict, damaged->damage);
    }
    checks_.forget_other_sides();
    for (std::size_t i = first_; i < changes_.size(); ++i) {
      const MergedTree& link = chain.links[i];
      if (!link.settled) continue;
      EZ_ASSIGN(const bool can_tell, checks_.add_other_side(git, name_of(i), link.before, changes_[i].commit,
                                                            link.settled->files));
      if (can_tell) continue;
      conflict_ = i;
      return Error(Code::MergeConflict, "a side of the conflict has no check");
    }
    const MergeVerdict verdict = checks_.run(chain.head, chain.links[first_].before);
    result_.check_ms = std::max<std::int64_t>(verdict.took_ms, 1);
    if (!verdict.status.ok()) {
      add_change(changes_.size() - 1, verdict.to_value(chain.tree), chain.head);
      red_links_ = chain.links;
      red_verdict_ = verdict;
      return verdict.status;
    }
    for (std::size_t i = first_; i < changes_.size(); ++i) {
      Value evidence = checks_.evidence(name_of(i));
      evidence.set("tree", chain.tree);
      evidence.set("batch", static_cast<std::int64_t>(changes_.size() - first_));
      evidence.set("log", change_name(job_.item.run, job_.item.task));
      add_change(i, std::move(evidence), chain.head);
    }
    return {};
  }

  Status verify(const Git& git, const MergeChain& chain) {
    result_.changes.clear();
    if (!take_trials(chain)) {
      result_.changes.clear();
      EZ_TRY(check(git, chain));
    }
    for (std::size_t i = first_; i < changes_.size() && lands_; ++i) {
      const MergedTree& link = chain.links[i];
      protocol::ChangeResult& change = result_.changes[i - first_];
      const bool checked = checks_.has_check(name_of(i));
      change.head = link.commit;
      if (!checked) change.evidence = Value();
      if (std::ranges::any_of(link.paths, is_numbered))
        change.remarks = remarks_on_merge(git, link.before, changes_[i].commit, checked);
      checks_.add_remarks(name_of(i), change.remarks);
      if (link.settled) note_settlement(*link.settled, change.evidence, change.remarks);
      bad_edits_.add_remarks(i, change.remarks);
    }
    return {};
  }

  void report(const MergeChain& chain) {
    conclude(job_, {}, result_);
    if (!lands_) return job_.log.note("it has passed, and lands with the changes ahead of it");
    if (chain.branch.moved) result_.into = chain.branch.name;
    result_.base = chain.base;
    result_.head = chain.head;
    job_.log.note("merged " + job_.item.merge.commit + " into " + chain.branch.name + " as " +
                  chain.links.front().commit);
  }

  void set_apart(const protocol::QueuedChange& change, const std::string& reason) {
    const Error why(Code::MergeConflict, change.task + " " + reason + ", and is merged by itself");
    job_.log.note(why.message());
    result_ = failure_of(job_.item, protocol::Outcome::kConflict, why);
    result_.changes.push_back({change.run, change.task, change.attempt});
  }

  const AttemptRequest& attempt_;
  const Job& job_;
  const std::vector<protocol::QueuedChange>& changes_;
  const std::size_t first_;  // of its own changes
  const bool lands_;
  MergeChecks checks_;
  BadEdits bad_edits_{job_, checks_};
  std::vector<MergedTree> red_links_;  // of the last chain, if its check has failed
  MergeVerdict red_verdict_;
  protocol::TaskResult result_ = unfinished_result(job_);
  std::optional<std::size_t> conflict_;  // the change that does not merge
};

}  // namespace

protocol::TaskResult run_candidate(const AttemptRequest& attempt) { return Candidate(attempt).run(); }

}  // namespace ez::agents
