#include "git/workspace/incoming.h"

#include "git/workspace/git_start.h"
#include "git/workspace/goal_branch.h"

namespace ez::agents {
namespace {

// The branch may have been deleted, and its name taken by the run of another data directory.
Result<SourceTip> earlier_tip(const Git& git, const Value& source, const std::string& head) {
  const std::string name(source.string_or("name", ""));
  const RunOrigin earlier{run_of_branch(name), name, "", "", source.int_or("created_ms", 0)};
  EZ_ASSIGN(const std::string commit, git.commit_of("refs/heads/" + name));
  EZ_ASSIGN(SourceTip tip, source_tip(git, name, commit, head));
  if (!tip.is_new) return tip;
  EZ_ASSIGN(const std::string merge,
            git.text({"log", "--first-parent", "--all-match", "--grep=^Ez-Run-Created: ", "--max-count=1",
                      "--format=%B", "--grep=^Ez-Run: " + earlier.run + "$", commit, "^" + head, "--"}));
  tip.is_new = merge.empty() || (merge + "\n").find(created_trailer(earlier)) != std::string::npos;
  return tip;
}

Result<SourceTip> own_tip(const Git& git, const RunOrigin& origin, const std::string& head) {
  EZ_ASSIGN(const RunBranch branch, find_run_branch(git, origin));
  if (!branch.differs) return source_tip(git, branch.name, branch.head, head);
  EZ_TRY(catch_up_branch(git, origin));
  EZ_ASSIGN(const std::string commit, git.commit_of("refs/heads/" + branch.name));
  return source_tip(git, branch.name, commit, head);
}

}  // namespace

Result<SourceTip> source_tip(const Git& git, std::string name, std::string commit, const std::string& head) {
  EZ_ASSIGN(const bool has_it,
            commit.empty() || commit == head ? Result<bool>(true) : git.is_ancestor(commit, head));
  return SourceTip{std::move(name), std::move(commit), !has_it};
}

Result<SourceTip> local_base(const Git& git, const std::string& name, const std::string& head) {
  EZ_ASSIGN(const std::string branch, base_name(git, name));
  if (!git.check_branch_name(branch).ok()) return SourceTip();
  for (const std::string folder : {"refs/heads/", "refs/remotes/"}) {
    EZ_ASSIGN(const std::string commit, git.commit_of(branch.starts_with(folder) ? branch : folder + branch));
    if (!commit.empty()) return source_tip(git, branch, commit, head);
  }
  EZ_ASSIGN(const std::string fixed, git.commit_of(branch));
  if (!fixed.empty()) return SourceTip();
  return Error(Code::RepositoryInvalid, "there is no branch " + branch + " any more");
}

Result<Value> find_incoming(const Git& git, const RunOrigin& origin, const Value::List& sources,
                            const FindBase& find_base) {
  EZ_ASSIGN(const std::string head, run_start(git, origin, {}));
  Value found = Value::Map{{"head", head}};
  Value::List contained;
  for (const Value& source : sources) {
    const std::string kind(source.string_or("kind", "")), name(source.string_or("name", ""));
    const Result<SourceTip> tip = kind == "base"      ? find_base(name, head)
                                  : kind == "earlier" ? earlier_tip(git, source, head)
                                                      : own_tip(git, origin, head);
    if (!tip.ok()) {
      if (kind != "base" || tip.error().code() == Code::ShuttingDown) return tip.error();
      found.set("base_problem", tip.error().message());
      continue;
    }
    if (kind == "base") found.set("base", tip->name);
    if (!tip->is_new) contained.push_back(Value::Map{{"kind", kind}, {"name", tip->name}});
    if (!tip->is_new || tip->commit == source.string_or("skip", "")) continue;
    if (found.find("commit") != nullptr) {
      found.set("more", true);
      continue;
    }
    found.set("kind", kind);
    found.set("name", tip->name);
    found.set("commit", tip->commit);
  }
  found.set("contained", std::move(contained));
  return found;
}

}  // namespace ez::agents
