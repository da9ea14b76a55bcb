#include "git/workspace/git_run_branch.h"

#include <ctime>
#include <map>
#include <vector>

#include "base/clock.h"
#include "base/split.h"
#include "git/workspace/git_start.h"
#include "git/workspace/goal_branch.h"
#include "git/workspace/packed_refs.h"

namespace ez::agents {
namespace {

constexpr std::string_view kHeads = "refs/heads/";

struct Refs {
  std::map<std::string, std::string> heads;  // name → commit
  [[nodiscard]] bool has(const std::string& name) const { return heads.contains(name); }
  // A reference is a file: there can be none where others lie below it.
  [[nodiscard]] bool has_below(const std::string& name) const {
    const auto next = heads.lower_bound(name + "/");
    return next != heads.end() && next->first.starts_with(name + "/");
  }
};

Result<Refs> read_refs(const Git& git, const std::vector<std::string>& names) {
  GitCall call;
  call.arguments = {"for-each-ref", "--format=%(objectname) %(refname)"};
  // The branch `ez` alone. For this pattern git looks at all branches below it too.
  if (may_have_ref(git, "refs/heads/ez")) call.arguments.emplace_back("refs/heads/e[z]");
  const auto may_exist = [&](const std::string& name) {
    return may_have_refs_at(git, std::string(kHeads) + name);
  };
  if (call.arguments.size() == 2 && std::ranges::none_of(names, may_exist)) return Refs();
  for (const std::string& name : names) call.arguments.push_back(std::string(kHeads) + name);
  call.max_output_bytes = 64 * 1024 * 1024;
  EZ_ASSIGN(const std::string text, git.text(call));
  Refs refs;
  for (const std::string& line : split_ended(text, '\n')) {
    const std::size_t blank = line.find(' ');
    if (blank != std::string::npos && line.substr(blank + 1).starts_with(kHeads))
      refs.heads[line.substr(blank + 1 + kHeads.size())] = line.substr(0, blank);
  }
  return refs;
}

// Whether the last merge on that branch is one of this run.
Result<bool> is_own(const Git& git, const RunOrigin& origin, const std::string& commit) {
  GitCall call;
  // A goal's work lands without merge commits.
  call.arguments = {
      "log",           "--first-parent", origin.of_goal ? "--grep=^Ez-Run-Created: " : "--merges",
      "--max-count=1", "--format=%B",    commit};
  EZ_ASSIGN(const std::string message, git.text(call));
  return ("\n" + message + "\n").find("\n" + created_trailer(origin)) != std::string::npos;
}

Result<RunBranch> with_goal_head(const Git& git, const RunOrigin& origin, RunBranch branch) {
  const std::string tip = branch.head;
  std::string ahead;
  if (may_have_ref(git, ahead_ref(branch.name))) {
    EZ_ASSIGN(ahead, git.commit_of(ahead_ref(branch.name)));
  }
  EZ_ASSIGN(branch.head, goal_head(git, origin.head, tip, ahead));
  branch.differs = branch.head != tip;
  return branch;
}

}  // namespace

std::string run_mark(const RunOrigin& origin) {
  std::string mark;
  for (std::int64_t rest = origin.created_ms; rest > 0; rest /= 36)
    mark.insert(mark.begin(), "0123456789abcdefghijklmnopqrstuvwxyz"[rest % 36]);
  return mark;
}

std::string created_trailer(const RunOrigin& origin) {
  if (origin.created_ms == 0) return "";
  return "Ez-Run-Created: " + format_time(origin.created_ms) + "\n";
}

std::string attempt_branch_name(const RunOrigin& origin, const RunBranch& run, const std::string& wanted) {
  // refs/heads/x is a file, so refs/heads/x/y cannot be one below it.
  const std::string below = origin.branch + "/";
  const std::string own = "ez/" + origin.run + "/";
  if (wanted.starts_with(below)) return run.name + ".tasks/" + wanted.substr(below.size());
  if (!wanted.starts_with(own)) return wanted;
  const std::string rest = wanted.substr(own.size());
  if (run_of_branch(run.name) == origin.run) return run.name + ".tasks/" + rest;
  return (run.barred ? "ez-" : "ez/") + origin.run + (run.taken ? ".tasks/" : "/") + rest;
}

std::string run_of_branch(const std::string& branch) {
  if (!branch.starts_with("ez/r") && !branch.starts_with("ez-r")) return "";
  std::size_t end = 4;
  while (end < branch.size() && branch[end] >= '0' && branch[end] <= '9') ++end;
  const bool ends =
      end == branch.size() || branch[end] == '/' || branch[end] == '-' || branch.substr(end, 7) == ".tasks/";
  return end > 4 && ends ? branch.substr(3, end - 3) : "";
}

Result<RunBranch> find_run_branch(const Git& git, const RunOrigin& origin) {
  if (git.is_cache()) return RunBranch{origin.branch, origin.head};
  const bool own_name = origin.branch == "ez/" + origin.run && origin.created_ms != 0 && origin.head.empty();
  std::vector<std::string> names{origin.branch, "ez/" + origin.run};
  if (own_name) {
    const std::string mark = "-" + run_mark(origin);
    names = {origin.branch, origin.branch + mark, "ez-" + origin.run, "ez-" + origin.run + mark};
  }
  EZ_ASSIGN(const Refs refs, read_refs(git, names));
  RunBranch found;
  found.barred = refs.has("ez");
  found.taken = refs.has("ez/" + origin.run);
  const auto take = [&](const std::string& name) -> Result<RunBranch> {
    found.name = name;
    found.moved = name != origin.branch;
    const auto head = refs.heads.find(name);
    if (head != refs.heads.end()) found.head = head->second;
    if (!origin.of_goal || found.head.empty()) return found;
    return with_goal_head(git, origin, found);
  };
  if (!own_name) return take(origin.branch);
  for (const std::string& name : names) {
    if (!refs.has(name)) continue;
    EZ_ASSIGN(const bool own, is_own(git, origin, refs.heads.at(name)));
    if (own) return take(name);
    // Made before a first merge, for the person who settles it; whoever made it, it is where this run begins.
    EZ_ASSIGN(const std::string start, git.start_of(origin.base));
    if (refs.heads.at(name) == start) return take(name);
  }
  for (const std::string& name : names) {
    const bool barred = found.barred && name.starts_with("ez/");
    if (!barred && !refs.has(name) && !refs.has_below(name)) return take(name);
  }
  return Error(Code::GitFailed,
               "no name is free for the branch of " + origin.run + ": " + names.back() + " is taken too");
}

Result<std::string> run_start(const Git& git, const RunOrigin& origin, const RunBranch& branch) {
  if (!branch.head.empty()) return branch.head;
  // Somebody removed the run's branch: what was merged is still there.
  if (!origin.head.empty()) {
    EZ_ASSIGN(const std::string merged, git.commit_of(origin.head));
    if (!merged.empty()) return merged;
  }
  EZ_ASSIGN(const std::string start, git.start_of(origin.base));
  if (!start.empty()) return start;
  return no_such_start(git, origin.base);
}

}  // namespace ez::agents
