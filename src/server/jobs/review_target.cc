#include "jobs/review_target.h"

#include <tuple>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"
#include "git/workspace/git_changes.h"
#include "git/workspace/git_diff.h"
#include "languages/ecosystem.h"
#include "languages/syntax/syntax.h"
#include "languages/text.h"
#include "project/own_description.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kTargetDigits = 8;
constexpr int kReviewedModuleDepth = 8;
constexpr std::string_view kUnknownFork = "; where the branch began is not known (name BASE..HEAD)";
constexpr std::string_view kWholeHistory =
    "`git fetch --unshallow` gets the history; in GitHub Actions, check out with `fetch-depth: 0`.";

void mark_base_as_guessed(ReviewTarget& target) {
  target.text += kUnknownFork;
  target.review.base_is_guessed = true;
}

class TargetFinder {
 public:
  explicit TargetFinder(const agents::Git& git) : git_(git) {}

  [[nodiscard]] Result<ReviewTarget> described(Review review, std::string text) const {
    EZ_ASSIGN(const std::string before, git_.text({"rev-parse", review.base + "^{tree}"}));
    EZ_ASSIGN(const std::string after, git_.text({"rev-parse", review.commit + "^{tree}"}));
    ReviewTarget target{std::move(review), {}, std::move(text), before == after};
    if (target.is_empty) return target;
    EZ_ASSIGN(target.repository, repository_at(target.review.base));
    return target;
  }

  [[nodiscard]] Result<ReviewTarget> uncommitted(const std::vector<std::string>& outputs) const {
    EZ_ASSIGN(const std::string head, commit_named("HEAD"));
    if (git_.top().empty()) return described({head, head, ""}, "");
    if (!ask({"ls-files", "--unmerged"}).empty()) {
      return Error(Code::RepositoryInvalid, "the working tree has unresolved conflicts",
                   "Resolve and `git add` the files that `git status` lists, or name a commit or a branch.");
    }
    EZ_ASSIGN(const std::string commit,
              agents::commit_changes(git_.top(), head, "", outputs, kReviewedModuleDepth));
    EZ_ASSIGN(const std::string merged, git_.commit_of("MERGE_HEAD"));
    if (merged.empty()) return described({head, commit, ""}, "the uncommitted changes");
    return described({head, commit, messages(head + ".." + merged)}, "the merge in progress, against HEAD");
  }

  [[nodiscard]] Result<ReviewTarget> current(const std::vector<std::string>& outputs) const {
    EZ_ASSIGN(ReviewTarget changes, uncommitted(outputs));
    const std::string head = changes.review.base, ref = ask({"rev-parse", "--symbolic-full-name", "HEAD"});
    if (changes.is_empty) return branch(ref, head);
    EZ_ASSIGN(const std::string merged, git_.commit_of("MERGE_HEAD"));
    if (!merged.empty()) return changes;
    const Result<Fork> fork = fork_of(ref, head);
    const bool has_commits = fork.ok() && !fork->base.empty() && fork->base != head;
    EZ_ASSIGN(const bool is_stray, only_adds_notes(head, changes.review.commit));
    if (Result<ReviewTarget> whole = branch(ref, head); whole.ok() && (has_commits || is_stray)) {
      whole->review.commit = changes.review.commit;
      EZ_ASSIGN(ReviewTarget target, described(whole->review, whole->text + ", and the uncommitted changes"));
      target.review.title = target.text;
      if (!whole->is_empty) target.repository = whole->repository;
      return target;
    }
    if (!fork.ok() || !fork->is_known) mark_base_as_guessed(changes);
    return changes;
  }

  [[nodiscard]] Result<ReviewTarget> named(const std::string& name) const {
    if (const std::size_t dots = name.find(".."); dots != name.npos) return range(name, dots);
    EZ_ASSIGN(const std::string commit, commit_named(name));
    for (const std::string& ref : refs_named(name)) {
      if (ref.starts_with("refs/heads/") || ref.starts_with("refs/remotes/")) return branch(ref, commit);
    }
    return single(commit, "commit ");
  }

  // A branch has the same one whether it is named or checked out.
  [[nodiscard]] std::string name_of_change(const std::string& typed) const {
    if (typed.empty()) return ask({"rev-parse", "--symbolic-full-name", "HEAD"});
    const std::vector<std::string> refs =
        typed.find("..") == typed.npos ? refs_named(typed) : std::vector<std::string>();
    return refs.empty() ? typed : refs.front();
  }

 private:
  struct Fork {
    std::string base;  // empty: there is no other branch to compare with
    std::string against;
    bool is_known = true;  // false: the repository has no default branch
  };

  [[nodiscard]] Result<bool> only_adds_notes(const std::string& head, const std::string& commit) const {
    EZ_ASSIGN(const std::vector<agents::Change> changed, agents::diff_trees(git_, head, commit));
    return std::ranges::all_of(changed, [](const agents::Change& file) {
      // An installation writes a lock file, also where the project keeps none.
      static const auto locks = languages::list_of_all(&languages::Ecosystem::lock_files);
      const std::string_view name = languages::file_name(file.path);
      const bool is_lock = std::ranges::count(locks, name) > 0 && languages::contains(name, "lock");
      return file.old_mode.empty() && (is_lock || languages::is_prose(file.path));
    });
  }

  // Empty also when git refuses.
  [[nodiscard]] std::string ask(std::vector<std::string> arguments) const {
    agents::GitCall call;
    call.git_dir = git_.own_dir();
    call.arguments = std::move(arguments);
    const Result<std::string> said = git_.text(call);
    return said.ok() ? *said : "";
  }

  [[nodiscard]] bool is_shallow() const { return ask({"rev-parse", "--is-shallow-repository"}) == "true"; }

  [[nodiscard]] std::string short_name(const std::string& ref) const {
    return ask({"rev-parse", "--abbrev-ref", ref});
  }

  [[nodiscard]] std::string messages(const std::string& commits) const {
    return std::string(strip(ask({"log", "--reverse", "--max-count=5000", "--format=%B", commits, "--"})));
  }

  [[nodiscard]] Result<Repository> repository_at(const std::string& commit) const {
    EZ_ASSIGN(const project::FileTree tree, project::described_tree(git_, commit));
    return look_at_tree(tree);
  }

  [[nodiscard]] std::vector<std::string> existing(std::vector<std::string> refs) const {
    std::erase_if(refs, [this](const std::string& ref) {
      return ask({"show-ref", "--verify", ref}).empty();
    });
    return refs;
  }

  [[nodiscard]] std::vector<std::string> refs_named(const std::string& name) const {
    if (name == "HEAD" || agents::is_object_id(name)) return {};
    if (name.starts_with("refs/")) return existing({name});
    return existing({"refs/" + name, "refs/heads/" + name, "refs/tags/" + name, "refs/remotes/" + name});
  }

  [[nodiscard]] Result<std::string> commit_named(const std::string& name) const {
    if (name.starts_with('-')) return Error(Code::InvalidArgument, name + " is no name of a commit");
    if (const auto refs = refs_named(name.substr(0, name.find_first_of("~^"))); refs.size() > 1)
      return Error(Code::InvalidArgument, name + " is ambiguous", "Name one of " + name_list(refs) + ".");
    const std::string commit = ask({"rev-parse", "--verify", "--quiet", name + "^{commit}"});
    if (agents::is_object_id(commit)) return commit;
    std::string hint = "Name a branch, a commit, a range such as main..HEAD, a run or a pull request.";
    if (is_shallow()) hint = "This clone is shallow. " + std::string(kWholeHistory);
    if (!existing({"refs/remotes/origin/" + name}).empty()) hint = "Did you mean origin/" + name + "?";
    return Error(Code::InvalidArgument, "this repository has no branch or single commit named " + name, hint);
  }

  [[nodiscard]] Error no_common_commit(const std::string& what) const {
    return Error(Code::RepositoryInvalid,
                 what + " have no common commit" + (is_shallow() ? " in this shallow clone" : ""),
                 is_shallow() ? std::string(kWholeHistory) : "Name the change as BASE..COMMIT.");
  }

  [[nodiscard]] Result<ReviewTarget> between(const std::string& base, const std::string& commit,
                                             const std::string& text) const {
    const std::string commits = base + ".." + commit;
    const std::string count = ask({"rev-list", "--count", commits, "--"});
    const std::string counted = text + " (" + count + (count == "1" ? " commit)" : " commits)");
    Review review{base, commit, messages(commits)};
    if (count != "1") review.title = counted;
    return described(std::move(review), counted);
  }

  // What A has gained meanwhile is no part of the change. Without a common commit, A..B compares the two.
  [[nodiscard]] Result<ReviewTarget> range(const std::string& name, std::size_t dots) const {
    const bool has_three = name.compare(dots, 3, "...") == 0;
    const std::string first = name.substr(0, dots), second = name.substr(dots + (has_three ? 3 : 2));
    if (first.empty() && second.empty()) return Error(Code::InvalidArgument, "a range is written A..B");
    EZ_ASSIGN(const std::string from, commit_named(first.empty() ? "HEAD" : first));
    EZ_ASSIGN(const std::string to, commit_named(second.empty() ? "HEAD" : second));
    const std::string common = ask({"merge-base", from, to});
    if (common.empty() && has_three) return no_common_commit("the ends of " + name);
    if (common == to && from != to && !has_three) {
      return Error(Code::InvalidArgument, name + " has no commits, since its end is older than its start",
                   "Did you mean " + second + ".." + first + "?");
    }
    return between(common.empty() ? from : common, to, name);
  }

  // Those from which others start, each here and at the usual remotes. The default branch comes first.
  [[nodiscard]] std::vector<std::vector<std::string>> main_branches() const {
    constexpr std::string_view kOrigin = "refs/remotes/origin/";
    std::vector<std::string> names{"main", "master", "trunk", "develop", "development", "dev"};
    if (const std::string head = ask({"symbolic-ref", "refs/remotes/origin/HEAD"}); head.starts_with(kOrigin))
      names.insert(names.begin(), head.substr(kOrigin.size()));
    const std::vector<std::string> all = split_between(
        ask({"for-each-ref", "--format=%(refname)", "refs/heads/*", "refs/remotes/origin/*",
             "refs/remotes/upstream/*", "refs/heads/" + names[0], "refs/remotes/*/" + names[0]}),
        '\n');
    std::vector<std::vector<std::string>> found;
    for (const std::string& name : names) {
      std::vector<std::string> refs{"refs/remotes/upstream/" + name, std::string(kOrigin) + name,
                                    "refs/heads/" + name};
      std::erase_if(refs, [&](const std::string& ref) { return std::ranges::count(all, ref) == 0; });
      if (!refs.empty()) found.push_back(std::move(refs));
    }
    return found;
  }

  // A clone of one branch has nothing else for origin/HEAD to name, so that alone shows no default branch.
  [[nodiscard]] bool has_default_branch(const std::vector<std::vector<std::string>>& branches) const {
    if (branches.size() != 1) return !branches.empty();
    return std::ranges::count(branches[0], ask({"symbolic-ref", "refs/remotes/origin/HEAD"})) == 0 ||
           languages::contains(ask({"config", "--get-all", "remote.origin.fetch"}), "*");
  }

  // The latest commit that it shares with one of those.
  [[nodiscard]] Result<Fork> fork_of(const std::string& ref, const std::string& commit) const {
    const std::vector<std::vector<std::string>> branches = main_branches();
    Fork fork{"", "", has_default_branch(branches)};
    std::string unrelated;
    for (const std::vector<std::string>& refs : branches) {
      const bool is_default = &refs == branches.data(), is_own = std::ranges::count(refs, ref) > 0;
      for (const std::string& other : refs) {
        if (other == ref || (is_own && !is_default)) continue;
        const std::string common = ask({"merge-base", other, commit});
        if (common.empty() && unrelated.empty()) unrelated = other;
        // A branch that is merged only into `develop` is still new to the default one.
        if (common.empty() || common == fork.base ||
            (!is_default && common == commit && ask({"rev-parse", other}) != commit))
          continue;
        if (fork.base.empty() || ask({"merge-base", fork.base, common}) == fork.base)
          fork = {common, other, fork.is_known};
      }
      if (is_own) break;
    }
    if (fork.base.empty() && !unrelated.empty())
      return no_common_commit(short_name(ref) + " and " + short_name(unrelated));
    return fork;
  }

  [[nodiscard]] Result<ReviewTarget> branch(const std::string& ref, const std::string& commit) const {
    EZ_ASSIGN(const Fork fork, fork_of(ref, commit));
    EZ_ASSIGN(ReviewTarget target,
              !fork.base.empty() && fork.base != commit
                  ? between(fork.base, commit, short_name(ref) + " against " + short_name(fork.against))
                  : single(commit, "the last commit of " + short_name(ref) + ", "));
    if (!fork.is_known) mark_base_as_guessed(target);
    return target;
  }

  [[nodiscard]] Result<ReviewTarget> single(const std::string& commit, const std::string& lead) const {
    const std::string id = commit.substr(0, kTargetDigits);
    const std::string text = lead + id + " " + ask({"log", "-1", "--format=%s", commit, "--"});
    // Only the object itself tells a first commit from the end of a shallow clone.
    const std::vector<std::string> lines = split_between(ask({"cat-file", "commit", commit}), '\n');
    if (lines.size() < 2 || !lines[1].starts_with("parent ")) return first_commit(commit, text);
    EZ_ASSIGN(const std::string parent, git_.commit_of(lines[1].substr(lines[1].find(' ') + 1)));
    if (parent.empty()) {
      return Error(Code::RepositoryInvalid, "this shallow clone lacks the commit before " + id,
                   "`git fetch --deepen 1` gets that one. " + std::string(kWholeHistory));
    }
    return described({parent, commit, messages(parent + ".." + commit)}, text);
  }

  // It has no base that could name the tests, so its own count.
  [[nodiscard]] Result<ReviewTarget> first_commit(const std::string& commit, const std::string& text) const {
    EZ_ASSIGN(const std::string tree, git_.text({"mktree"}));
    EZ_ASSIGN(const std::string base, git_.text({"commit-tree", tree, "-m", "Before the first commit"}));
    EZ_ASSIGN(ReviewTarget target, described({base, commit, messages(commit)}, text));
    EZ_ASSIGN(target.repository, repository_at(commit));
    return target;
  }

  const agents::Git& git_;
};

}  // namespace

Result<ReviewTarget> find_review_target(const std::string& folder, const std::string& name,
                                        const std::vector<std::string>& outputs) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(folder));
  const TargetFinder finder(git);
  EZ_ASSIGN(ReviewTarget target, name.empty() ? finder.current(outputs) : finder.named(name));
  target.review.name = finder.name_of_change(name);
  return target;
}

Result<ReviewTarget> find_uncommitted_target(const std::string& folder,
                                             const std::vector<std::string>& outputs) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(folder));
  const TargetFinder finder(git);
  EZ_ASSIGN(ReviewTarget target, finder.uncommitted(outputs));
  target.review.name = finder.name_of_change("") + " uncommitted";
  return target;
}

Result<ReviewTarget> target_of_review(const std::string& folder, Review review) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(folder));
  std::string text = review.base.substr(0, kTargetDigits) + ".." + review.commit.substr(0, kTargetDigits);
  return TargetFinder(git).described(std::move(review), std::move(text));
}

}  // namespace ez::jobs
