#include "git/workspace/continued_work.h"

#include <charconv>

#include "base/split.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSquashCandidates = 20;

Result<std::string> ask_working_tree(const Git& git, std::vector<std::string> arguments) {
  GitCall call;
  call.git_dir = git.own_dir();
  call.arguments = std::move(arguments);
  return git.text(call);
}

// By the first switch since then in the reflog; empty: there was none.
Result<std::string> branch_left_since(const Git& git, std::int64_t since_ms) {
  constexpr std::string_view kSwitch = "} checkout: moving from ";
  EZ_ASSIGN(const std::string log, ask_working_tree(git, {"log", "--walk-reflogs", "--max-count=1000",
                                                          "--date=unix", "--format=%gd %gs", "HEAD", "--"}));
  std::string branch;
  for (const std::string& line : split_ended(log, '\n')) {
    std::int64_t seconds = 0;
    const std::string_view rest =
        std::from_chars(line.data() + (line.find('{') + 1), line.data() + line.size(), seconds).ptr;
    if (seconds > since_ms / 1000 && rest.starts_with(kSwitch))
      branch = rest.substr(kSwitch.size(), rest.find(' ', kSwitch.size()) - kSwitch.size());
  }
  return branch;
}

// Empty: they conflict.
Result<std::string> tree_with_both(const Git& git, const std::string& ours, const std::string& theirs) {
  GitCall call;
  call.arguments = {"merge-tree", "--write-tree", "--no-messages", ours, theirs};
  EZ_ASSIGN(const ProcessOutcome merged, git.run(call));
  if (merged.exit_code > 1) return Error(Code::GitFailed, "git merge-tree: " + merged.err);
  return merged.exit_code == 0 ? merged.out.substr(0, merged.out.find('\n')) : "";
}

// A squash leaves no ancestry, and later commits may have changed its lines. So the first commits after the
// base are tried too.
Result<bool> has_taken_work(const Git& git, const std::string& head, const ContinuedWork& work) {
  if (work.tip.empty() || head == work.base) return false;
  EZ_ASSIGN(const bool is_merged, git.is_ancestor(work.tip, head));
  if (is_merged) return true;
  EZ_ASSIGN(const std::string log, git.text({"log", "--first-parent", "--reverse", "--max-count=10000",
                                             "--format=%H %T", head, "^" + work.base, "--"}));
  std::vector<std::string> commits = split_ended(log, '\n');
  if (commits.size() > kMaxSquashCandidates)
    commits.erase(commits.begin() + kMaxSquashCandidates - 1, commits.end() - 1);
  for (const std::string& line : commits) {
    const auto tree = tree_with_both(git, line.substr(0, line.find(' ')), work.tip);
    if (tree.ok() && line.ends_with(" " + *tree)) return true;
  }
  return false;
}

}  // namespace

Result<ContinuedWork> on_newest_base(const Git& git, const ContinuedWork& work, std::int64_t since_ms) {
  EZ_ASSIGN(const std::string head, git.commit_of("HEAD"));
  if (head.empty() || head == work.base) return work;
  EZ_ASSIGN(const std::string name, ask_working_tree(git, {"rev-parse", "--symbolic-full-name", "HEAD"}));
  const bool looks_at_work = name.starts_with("refs/heads/ez/") || (name == "HEAD" && head == work.tip);
  EZ_ASSIGN(const std::string left, branch_left_since(git, since_ms));
  EZ_ASSIGN(const std::string newest, left.empty() ? Result<std::string>(head) : git.start_of(left));
  std::vector<std::string> places;
  if (!looks_at_work) places.push_back(head);
  if (!newest.empty() && !left.empty() && (newest != head || looks_at_work)) places.push_back(newest);
  for (const std::string& place : places) {
    EZ_ASSIGN(const bool has_work, has_taken_work(git, place, work));
    if (has_work) return ContinuedWork{place, ""};
  }
  if (places.empty() || places.back() != newest) return work;
  EZ_ASSIGN(const bool has_grown, git.is_ancestor(work.base, newest));
  if (!has_grown) return work;
  if (work.tip.empty()) return ContinuedWork{newest, ""};
  EZ_ASSIGN(const std::string both, commit_with_both(git, work.tip, newest));
  return ContinuedWork{newest, both.empty() ? work.tip : both};
}

Result<std::string> commit_with_both(const Git& git, const std::string& ours, const std::string& theirs) {
  EZ_ASSIGN(const std::string common, git.text({"merge-base", ours, theirs}));
  if (common == ours || common == theirs) return common == ours ? theirs : ours;
  EZ_ASSIGN(const std::string tree, tree_with_both(git, ours, theirs));
  if (tree.empty()) return std::string();
  return git.text(
      {"commit-tree", tree, "-p", ours, "-p", theirs, "-m", "Merge commit " + theirs.substr(0, 12)});
}

}  // namespace ez::agents
