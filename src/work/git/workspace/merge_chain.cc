// Merging several changes at once, for the candidates of the merge queue; see workspace.h.
#include <algorithm>
#include <array>
#include <set>

#include "base/split.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/squash.h"
#include "git/workspace/tree_merge.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxKnownLinks = 1'024;
constexpr std::chrono::minutes kLinkAge{10};  // nothing refers to its commit, so git may remove that one day
constexpr int kMaxSearchedMerges = 1'024;

// The candidates of one queue begin with the same changes. What one has merged, the others take over.
struct KnownLinks {
  struct Link {
    std::optional<MergedTree> merged;  // none: it conflicts
    std::chrono::steady_clock::time_point made;
  };
  std::mutex mutex;  // held while a chain is built
  std::map<std::string, Link> links;
};

KnownLinks& known_links(const Git& git) {
  static std::array<KnownLinks, 16> all;
  return all[std::hash<std::string>{}(git.common_dir()) % all.size()];
}

// By the commit of the change, the merges of those that `head` has already. A change that came in by another
// way has `head` as its merge.
Result<std::map<std::string, MergedTree>> find_landed(const Git& git, const std::string& head,
                                                      const std::vector<MergeRequest>& changes) {
  GitCall lacking;
  lacking.arguments = {"rev-list", "--stdin"};
  for (const MergeRequest& change : changes) lacking.input += change.commit + "\n";
  lacking.input += "^" + head + "\n";
  EZ_ASSIGN(const std::string listed, git.text(lacking));
  const std::vector<std::string> lines = split_between(listed, '\n');
  const std::set<std::string> open(lines.begin(), lines.end());
  std::map<std::string, MergedTree> landed;
  for (const MergeRequest& change : changes) {
    if (!open.contains(change.commit)) landed[change.commit] = {head, head, "", false};
  }
  if (landed.empty() && std::ranges::none_of(changes, &MergeRequest::of_goal)) return landed;
  EZ_ASSIGN(const std::string merges,
            git.text({"log", "--first-parent", "--format=%H %T " + std::string(kSidesFormat),
                      "--max-count=" + std::to_string(kMaxSearchedMerges), head, "--"}));
  for (const std::string& line : split_between(merges, '\n')) {
    const std::vector<std::string> ids = split_ended(line, ' ');
    if (ids.size() == 4 && std::ranges::count(changes, ids[3], &MergeRequest::commit) > 0)
      landed[ids[3]] = {ids[2], ids[0], ids[1], false};
  }
  return landed;
}

Result<std::optional<MergedTree>> make_link(const Git& git, TreeMerger& merger, const MergeRequest& lease,
                                            const MergeRequest& change, const std::string& before) {
  EZ_ASSIGN(const MergeProblem problem, merger.merge(before, change.commit));
  MergedTree merged{before, "", problem.tree};
  if (!problem.text.empty()) {
    if (lease.settle) {
      EZ_ASSIGN(merged.settled, lease.settle(git, problem));
    }
    if (!merged.settled) return std::optional<MergedTree>();
    merged.tree = merged.settled->tree;
  }
  EZ_ASSIGN(merged.commit, commit_merge(git, change, before, merged.tree));
  EZ_ASSIGN(std::vector<Change> changed, diff_trees(git, before, merged.tree));
  for (Change& one : changed) {
    if (one.path.ends_with(".gitattributes")) EZ_TRY(merger.forget_attributes());
    if (merged.paths.size() < kMaxChainPaths) merged.paths.push_back(std::move(one.path));
  }
  return std::optional(std::move(merged));
}

Status add_links(const Git& git, TreeMerger& merger, const MergeRequest& lease,
                 const std::vector<MergeRequest>& changes, MergeChain& chain) {
  EZ_ASSIGN(const auto landed, find_landed(git, chain.base, changes));
  KnownLinks& known = known_links(git);
  const std::lock_guard lock(known.mutex);
  for (const MergeRequest& change : changes) {
    if (lease.cancel != nullptr && lease.cancel->cancelled())
      return Error(Code::TaskCancelled, "cancelled while the changes were merged");
    if (const auto there = landed.find(change.commit); there != landed.end()) {
      chain.links.push_back(there->second);
      continue;
    }
    const auto now = std::chrono::steady_clock::now();
    const std::string key = git.common_dir() + " " + chain.head + " " + change.commit + " " + change.run +
                            " " + change.task + " " + std::to_string(change.run_created_ms);
    auto link = known.links.find(key);
    if (link == known.links.end() || now - link->second.made > kLinkAge) {
      EZ_ASSIGN(std::optional<MergedTree> made, make_link(git, merger, lease, change, chain.head));
      if (known.links.size() >= kMaxKnownLinks) known.links.clear();
      link = known.links.insert_or_assign(key, KnownLinks::Link{std::move(made), now}).first;
    } else {
      EZ_TRY(merger.forget_attributes());
    }
    const std::optional<MergedTree>& merged = link->second.merged;
    if (!merged) break;
    chain.links.push_back(*merged);
    chain.head = merged->commit;
    chain.tree = merged->tree;
  }
  return {};
}

}  // namespace

Result<MergeChain> WorkspaceManager::build_chain(const Git& git, const MergeRequest& lease,
                                                 const std::vector<MergeRequest>& changes) {
  EZ_ASSIGN(MergeChain chain, begin_chain(git, lease));
  if (!lease.of_goal) EZ_TRY(check_free(git, chain.branch));
  EZ_ASSIGN(Workspace scratch, create(WorkspaceRequest{WorkspaceMode::kNone, lease.run, lease.task,
                                                       lease.attempt, "", "", "", "", ""}));
  TreeMerger merger(git, scratch.home(), scratch.tree());
  const Status added = add_links(git, merger, lease, changes, chain);
  EZ_TRY(remove(std::move(scratch)));
  EZ_TRY(added);
  if (chain.tree.empty()) {
    EZ_ASSIGN(chain.tree, git.text({"rev-parse", chain.head + "^{tree}"}));
  }
  return chain;
}

Result<MergeChain> WorkspaceManager::merge_all(const MergeRequest& lease,
                                               const std::vector<MergeRequest>& changes,
                                               const VerifyChain& verify, bool lands) {
  EZ_ASSIGN(const Git git, Git::open(lease.repository));
  EZ_TRY(git.check_branch_name(lease.into));
  MergeChain chain;
  const auto round = [&]() -> Result<bool> {
    EZ_ASSIGN(chain, build_chain(git, lease, changes));
    if (chain.links.size() < changes.size()) return true;
    EZ_TRY(verify(git, chain));
    if (!lands || chain.head == chain.base) return true;
    Landing landing{chain.branch.name, chain.branch.head, chain.head, lease.task, {}, lease.origin()};
    for (const MergeRequest& change : changes) landing.task_branches.push_back(change.branch);
    return move_run_branch(git, lease, landing);
  };
  if (lands) {
    EZ_TRY(in_merge_turn(git, lease, round));
  } else {
    EZ_TRY(round());
  }
  return chain;
}

}  // namespace ez::agents
