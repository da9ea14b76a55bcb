#include "teamwork/outcomes/judge.h"

#include <algorithm>
#include <optional>
#include <set>

#include "core/selection.pb.h"
#include "git/mirror/bare.h"
#include "teamwork/outcomes/reverts.h"

namespace ez::teamwork {
namespace {

using core::pb::PullRecord;

constexpr std::size_t kMaxJudgedLandings = 5'000;
constexpr std::size_t kMaxRebasedCommits = 100;

class PullLocator {
 public:
  explicit PullLocator(const Mainline& line) : line_(line) {
    for (std::size_t i = 0; i < line.size(); ++i) {
      numbers_.try_emplace(line[i].number, i);
      for (const LoggedCommit& commit : line[i].commits) {
        ids_[commit.id] = i;
        marks_.try_emplace(commit.mark, i);
      }
    }
  }

  // A closed one has landed if all its commits reached the base in another way.
  [[nodiscard]] std::optional<LandedSpan> find(const PullRecord& pull) const {
    std::vector<std::size_t> own;
    for (const std::uint64_t mark : pull.commit_marks()) {
      if (marks_.contains(mark)) own.push_back(marks_.at(mark));
    }
    std::ranges::sort(own);
    const std::optional<std::size_t> last = last_landing(pull, own);
    if (!last) return {};
    const LoggedCommit& top = line_[*last].top();
    const bool is_merge = top.parents.size() > 1 && top.id != pull.head();
    const bool is_several = !is_merge && !own.empty() && own[0] < *last &&
                            *last - own[0] < line_[*last].unfolded + kMaxRebasedCommits;
    return LandedSpan{is_several ? own[0] : *last, *last, pull.number()};
  }

 private:
  [[nodiscard]] std::optional<std::size_t> last_landing(const PullRecord& pull,
                                                        const std::vector<std::size_t>& own) const {
    for (const std::string& id : {pull.merge_commit(), pull.pushed()}) {
      if (ids_.contains(id)) return ids_.at(id);
    }
    const bool merged = pull.state() == "merged";
    if (merged && ids_.contains(pull.head())) return ids_.at(pull.head());
    if (!own.empty() && (merged || std::ssize(own) == pull.commit_marks_size())) return own.back();
    if (merged && numbers_.contains(pull.number())) return numbers_.at(pull.number());
    return {};
  }

  const Mainline& line_;
  std::map<std::string, std::size_t> ids_;
  std::map<std::uint64_t, std::size_t> marks_;
  std::map<std::int64_t, std::size_t> numbers_;
};

// A pull request of a stack can land with a higher one.
std::optional<LandedSpan> span_of_stack(const PullLocator& locator, const PullRecord& pull,
                                        const std::vector<PullRecord>& pulls) {
  for (const PullRecord& above : pulls) {
    if (above.run() != pull.run() || above.number() <= pull.number()) continue;
    if (const auto span = locator.find(above)) return span;
  }
  return {};
}

// After someone has pushed the merge of a `git pull`, or a branch that was updated from the base, the base's
// earlier landings lie behind a second parent.
Result<Mainline> landings_of(const JudgedBase& base, const std::vector<PullRecord>& pulls) {
  const std::string& known = std::ranges::min_element(pulls, {}, &PullRecord::number)->base_commit();
  EZ_ASSIGN(Mainline line, read_mainline(base.git, base.tip, known, kMaxJudgedLandings));
  std::set<std::string> merges, heads;
  for (const PullRecord& pull : pulls) {
    merges.insert(pull.merge_commit());
    heads.insert(pull.head());
  }
  const auto hides_landings = [&](const Landing& landing) {
    const auto is_merge = [&](const LoggedCommit& commit) { return merges.contains(commit.id); };
    return heads.contains(landing.top().id) ||
           (!is_merge(landing.top()) && std::ranges::any_of(landing.commits, is_merge));
  };
  EZ_TRY(unfold_merges(base.git, line, hides_landings));
  return line;
}

// Maintainers and merge bots squash a branch themselves, and close its pull request.
std::optional<LandedSpan> span_of_same_files(const JudgedBase& base, const Mainline& line,
                                             const PullRecord& pull, const std::vector<LandedSpan>& taken) {
  const auto effect = effect_of_branch(base.git, base.tip, pull.pushed());
  if (!effect.ok() || *effect == 0) return {};  // git may have collected the branch
  std::optional<LandedSpan> found;
  for (std::size_t i = line.size(); i-- > 0 && line[i].top().id != pull.base_commit();) {
    if (line[i].effect == *effect) found = LandedSpan{i, i, pull.number()};
  }
  if (found && std::ranges::count(taken, found->last, &LandedSpan::last) > 0) return {};
  return found;
}

// Whether `after` is more than `before` brought up to date with `onto`. Resolving conflicts is no change.
Result<bool> is_edit(const JudgedBase& base, const std::string& before, const std::string& after,
                     const std::string& onto) {
  if (before == after) return false;
  for (const std::string& commit : {before, after}) {
    EZ_ASSIGN(const bool is_here, base.obtain(commit));
    if (!is_here) return false;
  }
  const auto fork = base.git.text({"merge-base", after, onto});
  if (!fork.ok()) return true;
  agents::GitCall update;
  update.arguments = {"merge-tree", "--write-tree", "--name-only", "--no-messages", before, *fork};
  EZ_ASSIGN(const agents::ProcessOutcome merged, base.git.run(update));
  const std::vector<std::string> tree_and_conflicts = agents::split_lines(merged.out);
  if (tree_and_conflicts.empty()) return true;
  EZ_ASSIGN(const std::string differing,
            base.git.text({"diff-tree", "-r", "--name-only", tree_and_conflicts[0], after}));
  if (differing.empty()) return false;
  for (const std::string& path : agents::split_lines(differing)) {
    if (std::ranges::count(tree_and_conflicts, path) == 0) return true;
  }
  EZ_ASSIGN(const std::string added,
            base.git.text({"rev-list", "-1", "--no-merges", "--invert-grep", "--grep=^Ez-Run: ", after,
                           "^" + before, "^" + *fork, "--"}));
  return !added.empty();
}

// The base just before the pull request landed.
std::string base_before(const Mainline& line, const LandedSpan& span, const PullRecord& pull) {
  // After a fast-forward, the old base is the second parent of the branch's last update.
  for (std::size_t i = span.last; i < line.size() && i < span.last + kMaxRebasedCommits; ++i) {
    if (line[i].top().id != pull.head()) continue;
    for (std::size_t back = i; back > span.first && line[back].top().id != pull.pushed(); --back) {
      if (line[back].top().parents.size() > 1) return line[back].top().parents[1];
    }
  }
  const auto& parents = line[span.first].top().parents;
  return parents.empty() ? pull.base_commit() : parents[0];
}

Result<bool> was_edited(const JudgedBase& base, const PullRecord& pull, const std::string& onto) {
  for (const PullRecord::ForeignPush& push : pull.foreign_pushes()) {
    EZ_ASSIGN(const bool edited, is_edit(base, push.before(), push.after(), onto));
    if (edited) return true;
  }
  return is_edit(base, pull.pushed(), pull.head(), onto);
}

Status judge_pull(const JudgedBase& base, const Mainline& line, const std::vector<RevertState>& reverts,
                  const std::optional<LandedSpan>& span, PullRecord& pull) {
  // An outcome stays when its landing is too old to be read, or the branch was rewritten.
  if (!span && pull.outcome() != core::pb::PULL_OPEN) return {};
  if (!span && pull.state() != "merged") {
    pull.set_outcome(core::pb::PULL_REJECTED);
    return {};
  }
  if (pull.outcome() == core::pb::PULL_OPEN || pull.outcome() == core::pb::PULL_REJECTED) {
    EZ_ASSIGN(const bool edited, was_edited(base, pull, span ? base_before(line, *span, pull) : base.tip));
    pull.set_changed_by_person(edited);
  }
  pull.clear_reverted_by();
  pull.set_outcome(pull.changed_by_person() ? core::pb::PULL_CHANGED : core::pb::PULL_MERGED);
  if (!span) return {};
  for (std::size_t i = span->first; i <= span->last; ++i) {
    if (line[i].depth != line[span->last].depth) continue;
    const auto is_that_revert = [&](const Landing& each) { return each.top().id == reverts[i].reverted_by; };
    // A pull request may take back one of its own commits.
    if (reverts[i].reverted_by.empty() || std::any_of(&line[i], &line[span->last] + 1, is_that_revert))
      continue;
    pull.set_reverted_by(reverts[i].reverted_by);
    pull.set_outcome(core::pb::PULL_REVERTED);
  }
  return {};
}

}  // namespace

Status judge_pulls(const JudgedBase& base, std::vector<PullRecord>& pulls) {
  if (pulls.empty()) return {};
  EZ_ASSIGN(const Mainline line, landings_of(base, pulls));
  const PullLocator locator(line);
  std::vector<std::optional<LandedSpan>> spans;
  std::vector<LandedSpan> landed;
  for (const PullRecord& pull : pulls) {
    auto& span = spans.emplace_back(locator.find(pull));
    if (!span && pull.stacked()) span = span_of_stack(locator, pull, pulls);
    if (span) landed.push_back(*span);
  }
  for (std::size_t i = 0; i < pulls.size(); ++i) {
    if (spans[i] || pulls[i].state() == "merged") continue;
    const auto& span = spans[i] = span_of_same_files(base, line, pulls[i], landed);
    if (span) landed.push_back(*span);
  }
  const std::vector<RevertState> reverts = find_reverts(line, landed);
  for (std::size_t i = 0; i < pulls.size(); ++i) EZ_TRY(judge_pull(base, line, reverts, spans[i], pulls[i]));
  return {};
}

}  // namespace ez::teamwork
