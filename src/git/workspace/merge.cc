// Merging an attempt into the run's branch; see workspace.h.
//
// The merge itself needs no working tree: `git merge-tree --write-tree` (git 2.38) computes it from the
// object store, so a crash at any point leaves at most objects that nothing refers to, and the branch moves
// in one compare-and-swap.
#include <algorithm>

#include "base/sha256.h"
#include "git/workspace/file_lock.h"
#include "git/workspace/git_clean.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/merge_problem.h"
#include "git/workspace/workspace.h"
#include "protocol/work_item.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr int kMaxRounds = 8;  // the branch moved under us that often
constexpr std::size_t kMaxConflictFiles = 40;

void append_bounded(std::string& out, std::string_view more) {
  out.append(more.substr(0, kMaxConflictBytes - std::min(kMaxConflictBytes, out.size())));
}

// The regions between conflict markers of one file.
void append_hunks(std::string& out, const std::string& path, const std::string& content) {
  append_bounded(out, "\n--- " + path + "\n");
  bool inside = false;
  std::size_t at = 0;
  std::size_t line_number = 0;
  while (at < content.size() && out.size() < kMaxConflictBytes) {
    const std::size_t end = std::min(content.find('\n', at), content.size());
    const std::string_view line(content.data() + at, end - at);
    at = end + 1;
    ++line_number;
    if (line.starts_with("<<<<<<< ")) {
      inside = true;
      append_bounded(out, "@@ line " + std::to_string(line_number) + "\n");
    }
    if (inside) {
      append_bounded(out, line);
      append_bounded(out, "\n");
    }
    if (line.starts_with(">>>>>>> ")) inside = false;
  }
}

void add_hunks(const Git& git, const std::string& tree, MergeProblem& problem) {
  const std::vector<MergeFile>& files = problem.files;
  for (std::size_t i = 0;
       i < files.size() && i < kMaxConflictFiles && problem.text.size() < kMaxConflictBytes; ++i) {
    GitCall show;
    show.arguments = {"cat-file", "blob", tree + ":" + files[i].path};
    show.max_output_bytes = kMaxSettledBytes;
    auto blob = git.run(show);
    if (blob.ok() && blob->exit_code == 0) append_hunks(problem.text, files[i].path, blob->out);
  }
}

// "100644 <blob> 2\t<path>": one side of a path that conflicts.
bool take_side(const std::string& part, std::vector<MergeFile>& files) {
  const std::size_t tab = part.find('\t');
  const std::size_t blob = part.find(' ');
  if (tab == std::string::npos || blob == std::string::npos || tab < blob + 3 || part[tab - 2] != ' ')
    return false;
  const int stage = part[tab - 1] - '1';
  if (stage < 0 || stage > 2) return false;
  const std::string path = part.substr(tab + 1);
  if (files.empty() || files.back().path != path) files.push_back({path, {}});
  files.back().sides[static_cast<std::size_t>(stage)] = {part.substr(0, blob),
                                                         part.substr(blob + 1, tab - blob - 3)};
  return true;
}

// Why no resolver may settle it; empty: it may. It takes regular files of which each side has one text or
// none.
std::string why_not_settled(const std::vector<MergeFile>& files) {
  if (files.empty()) return "git names no files that conflict";
  if (files.size() > kMaxSettledFiles)
    return "more than " + std::to_string(kMaxSettledFiles) + " files conflict";
  for (const MergeFile& file : files) {
    for (const MergeSide& side : file.sides) {
      if (!side.mode.empty() && !is_file_mode(side.mode))
        return file.path + " is no regular file on each side";
    }
    if (!protocol::is_safe_path(file.path) || file.path.find('\n') != std::string::npos)
      return "of the name " + file.path;
    if (file.sides[1].mode.empty() && file.sides[2].mode.empty())
      return file.path + " was renamed, or deleted, on both sides";
  }
  return "";
}

bool is_known_kind(const std::string& kind) {
  return kind == "CONFLICT (contents)" || kind == "CONFLICT (binary)" || kind == "CONFLICT (modify/delete)" ||
         kind == "CONFLICT (rename/delete)";
}

// `git merge-tree -z --messages` with conflicts: tree, NUL, each side of each file, NUL, one more NUL, then
// for each message: the number of paths, the paths, a short type, the text, each ended by NUL
// (git-merge-tree(1), "OUTPUT").
MergeProblem problem_of(const std::string& output) {
  const std::vector<std::string> parts = split_zero(output);
  MergeProblem problem;
  problem.tree = parts[0];
  std::size_t at = 1;
  for (; at < parts.size() && !parts[at].empty(); ++at) {
    if (!take_side(parts[at], problem.files)) problem.may_settle = false;
  }
  for (++at; at < parts.size();) {
    std::size_t paths = 0;
    for (const char c : parts[at]) {
      if (c < '0' || c > '9' || paths > 1'000'000) {
        problem.may_settle = false;
        return problem;
      }
      paths = paths * 10 + static_cast<std::size_t>(c - '0');
    }
    if (at + paths + 2 >= parts.size()) break;
    const std::string& kind = parts[at + paths + 1];
    if (kind.starts_with("CONFLICT")) {
      append_bounded(problem.text, parts[at + paths + 2]);
      if (!is_known_kind(kind)) problem.may_settle = false;
    }
    at += paths + 3;
  }
  const std::vector<MergeFile>& files = problem.files;
  if (problem.text.empty()) problem.text = "conflict";
  problem.why_not = why_not_settled(files);
  if (!problem.may_settle && problem.why_not.empty()) problem.why_not = "it is a conflict of an unusual kind";
  problem.may_settle = problem.why_not.empty();
  for (const MergeFile& file : files) problem.allowed.push_back(file.path);
  std::sort(problem.allowed.begin(), problem.allowed.end());
  return problem;
}

// The .gitattributes files of a commit, and nothing else, laid out in an empty folder: they say how paths
// merge (binary, union).
Result<GitCall> attribute_view(const Git& git, const std::string& commit, const Workspace& scratch) {
  GitCall view;
  view.index_file = scratch.home() + "/index";
  view.work_tree = scratch.tree();
  view.arguments = {"read-tree", commit};
  EZ_ASSIGN(std::string said, git.text(view));
  view.arguments = {"ls-files", "-z", "--", ":(glob)**/.gitattributes"};
  EZ_ASSIGN(const std::string names, git.text(view));
  if (!names.empty()) {
    view.arguments = {"checkout-index", "-z", "--stdin", "--quiet"};
    view.input = names;
    EZ_ASSIGN(said, git.text(view));
    view.input.clear();
  }
  return view;
}

std::string merge_message(const MergeRequest& request) {
  std::string first =
      request.message.empty() ? "Merge task " + request.task + " of run " + request.run : request.message;
  std::replace(first.begin(), first.end(), '\n', ' ');
  return first + "\n\nEz-Run: " + request.run + "\nEz-Task: " + request.task +
         "\nEz-Attempt: " + std::to_string(request.attempt) + "\n" + created_trailer(request.origin());
}

// What the first merge of a run goes onto: the commit with which the run began.
Result<std::string> first_base(const Git& git, const MergeRequest& request, const RunBranch& branch) {
  if (!request.run_head.empty() || !request.base.empty()) {
    auto start = run_start(git, request.origin(), branch);
    if (start.ok()) return start;
  }
  // Or as far as it can be told: the one with which the work began.
  EZ_ASSIGN(const std::string parent, git.commit_of(request.commit + "^"));
  return parent.empty() ? request.commit : parent;
}

// Branches of runs whose work has long been taken over would pile up where nobody types `ez clean`.
void tidy_branches(const Git& git, const std::string& repository) {
  using Clock = std::chrono::steady_clock;
  static std::mutex mutex;
  static std::map<std::string, Clock::time_point> looked;  // by common directory
  {
    std::lock_guard lock(mutex);
    const auto [last, first] = looked.try_emplace(git.common_dir(), Clock::now());
    if (!first && Clock::now() - last->second < kTidyPause) return;
    last->second = Clock::now();
  }
  CleanRequest old;
  old.repository = repository;
  old.older_than_s = std::chrono::seconds(kBranchAge).count();
  old.record_age_s = old.older_than_s;
  [[maybe_unused]] const auto best_effort = clean_branches(old);
}

}  // namespace

std::string merge_turn_path(const Git& git, const std::string& branch) {
  return git.common_dir() + "/ez-merge-" + sha256_hex(branch).substr(0, 16) + ".lock";
}

// The merged tree; with `files` where it conflicts.
Result<MergeProblem> WorkspaceManager::merge_trees(const Git& git, const MergeRequest& request,
                                                   const std::string& base, bool for_resolver) {
  EZ_ASSIGN(Workspace scratch, create(WorkspaceRequest{WorkspaceMode::kNone, request.run, request.task,
                                                       request.attempt, "", "", "", "", ""}));
  const auto merge = [&]() -> Result<MergeProblem> {
    EZ_ASSIGN(GitCall view, attribute_view(git, base, scratch));
    view.arguments = {"merge-tree", "--write-tree", "--messages", "-z", base, request.commit};
    EZ_ASSIGN(const ProcessOutcome merged, git.run(view));
    const std::string tree = merged.out.substr(0, merged.out.find('\0'));
    if ((merged.exit_code != 0 && merged.exit_code != 1) || tree.empty()) {
      return Error(Code::GitFailed,
                   "git merge-tree " + request.into + " " + request.commit + ": " + merged.err);
    }
    MergeProblem problem;
    if (merged.exit_code == 1) {
      problem = problem_of(merged.out);
      // People also read what both sides began with; the files that a resolver edits keep two sides.
      view.arguments.insert(view.arguments.begin(), {"-c", "merge.conflictStyle=diff3"});
      EZ_ASSIGN(const ProcessOutcome with_base, git.run(view));
      add_hunks(git, with_base.exit_code == 1 ? with_base.out.substr(0, with_base.out.find('\0')) : tree,
                problem);
    }
    problem.tree = tree;
    problem.ours = base;
    problem.theirs = request.commit;
    problem.may_settle = problem.may_settle && !merged.cut;
    if (merged.exit_code == 1 && for_resolver && problem.may_settle)
      EZ_TRY(mark_conflicts(git, problem, scratch));
    return problem;
  };
  auto problem = merge();
  EZ_TRY(remove(std::move(scratch)));
  return problem;
}

Result<Workspace> WorkspaceManager::create_for_merge(const MergeRequest& request, const std::string& commit) {
  std::optional<WorkspaceGround> ground;
  if (request.ground) {
    EZ_ASSIGN(ground, request.ground(commit));
  }
  return create(WorkspaceRequest{WorkspaceMode::kRead, request.run, request.task, request.attempt,
                                 request.repository, "", "", "", commit},
                std::move(ground));
}

Status WorkspaceManager::look_at(const MergeRequest& request, const std::string& head, const Verify& verify) {
  EZ_ASSIGN(Workspace checked, create_for_merge(request, head));
  const Status verdict = verify(checked);
  EZ_TRY(remove(std::move(checked)));
  return verdict;
}

// Nullopt when the branch had moved.
Result<std::optional<MergeResult>> WorkspaceManager::move_run_branch(
    const Git& git, const MergeRequest& request, const RunBranch& branch, MergeResult result,
    const std::string& tree, const std::string& head) {
  GitCall changed;
  changed.arguments = {"diff-tree", "-r", "--no-renames", "--name-only", "-z", result.base, tree};
  EZ_ASSIGN(const ProcessOutcome names, git.run(changed));
  result.changed_files = std::count(names.out.begin(), names.out.end(), '\0');
  result.merged = true;
  result.head = head;
  if (git.is_cache()) return std::optional(result);  // the merge is pushed to the server
  const Landing landing{branch.name, branch.head, head, request.task, request.branch, request.commit};
  const auto land_here = [&]() -> Result<bool> {
    EZ_ASSIGN(const FileLock lock, git.lock_branches(options_.lock_wait));
    return land(git, landing, lock, {});
  };
  EZ_ASSIGN(const bool moved, request.land ? request.land(git, landing) : land_here());
  return moved ? std::optional(std::move(result)) : std::nullopt;
}

// A person who is to settle a conflict merges the run's branch: it has to be there, also before a first
// merge.
Status WorkspaceManager::show_branch(const Git& git, const RunBranch& branch,
                                     const std::string& commit) const {
  if (!branch.head.empty()) return {};
  EZ_ASSIGN(const FileLock lock, git.lock_branches(options_.lock_wait));
  EZ_ASSIGN([[maybe_unused]] const bool made,
            git.move_branch(branch.name, commit, "", "ez: for the one who settles a conflict", lock));
  return {};
}

// One round; nullopt when the branch moved before ours could.
Result<std::optional<MergeResult>> WorkspaceManager::try_merge(const Git& git, const MergeRequest& request,
                                                               const Verify& verify,
                                                               MergeResolver* resolver) {
  MergeResult result;
  EZ_ASSIGN(const RunBranch branch, find_run_branch(git, request.origin()));
  if (branch.moved) result.into = branch.name;
  result.base = branch.head;
  if (branch.head.empty()) {
    EZ_ASSIGN(result.base, first_base(git, request, branch));
  } else {
    EZ_ASSIGN(const bool already, git.is_ancestor(request.commit, result.base));
    result.head = result.base;
    if (already) {
      // Its verdict died with the worker that merged, or a person merged it unchecked.
      const bool checks = verify && !request.checks_resolutions_only;
      const Status again = checks ? look_at(request, result.head, verify) : Status();
      if (!again.ok() && again.error().code() != Code::VerifyFailed) return again.error();
      result.check_failed = !again.ok();
      return std::optional(result);
    }
    EZ_ASSIGN(const std::string where, git.checked_out_at(branch.name, options_.lock_wait));
    if (!where.empty()) {
      return Error(Code::BranchCheckedOut, "the run's branch " + branch.name + " is checked out at " + where);
    }
  }
  result.head = result.base;
  EZ_ASSIGN(MergeProblem problem, merge_trees(git, request, result.base, resolver != nullptr));
  std::string tree = problem.tree;
  bool settled = problem.files.empty() && problem.text.empty();
  if (!settled) result.conflict = problem.text;
  while (true) {
    if (!settled) {
      std::optional<std::string> made;
      if (resolver != nullptr && problem.may_settle) {
        EZ_ASSIGN(made, settle(git, request, problem, *resolver));
      }
      if (!made) {
        if (resolver != nullptr && !problem.may_settle)
          result.conflict = "No resolver was asked: " +
                            (problem.why_not.empty() ? "there is too much to settle" : problem.why_not) +
                            ".\n" + result.conflict;
        EZ_TRY(show_branch(git, branch, result.base));
        return std::optional(result);
      }
      tree = std::move(*made);
    }
    GitCall write;
    write.arguments = {"commit-tree", tree, "-p", result.base, "-p", request.commit, "-F", "-"};
    write.input = merge_message(request);
    EZ_ASSIGN(const std::string head, git.text(write));
    const bool checks = verify && (!settled || !request.checks_resolutions_only);
    const Status verdict = checks ? look_at(request, head, verify) : Status();
    if (verdict.ok()) {
      result.conflict.clear();
      result.check_failed = false;
      return move_run_branch(git, request, branch, std::move(result), tree, head);
    }
    if (resolver == nullptr || verdict.error().code() != Code::VerifyFailed) return verdict.error();
    if (!settled) resolver->refused(verdict.error());
    settled = false;
    problem.check_failed = true;
    problem.tree = tree;
    result.check_failed = true;
    result.conflict = "The texts merge; the check fails on the merged tree.";
  }
}

Result<MergeResult> WorkspaceManager::merge(const MergeRequest& request, const Verify& verify,
                                            MergeResolver* resolver) {
  EZ_ASSIGN(const Git git, Git::open(request.repository));
  EZ_TRY(git.check_branch_name(request.into));
  MergeRequest exact = request;
  EZ_ASSIGN(exact.commit, git.commit_of(request.commit));
  if (exact.commit.empty())
    return Error(Code::GitFailed, "no commit " + request.commit + " in " + request.repository);
  auto lock =
      FileLock::acquire_revocable(merge_turn_path(git, request.into), options_.merge_wait, request.cancel);
  if (!lock.ok()) return lock.error();
  struct Release {
    FileLock& turn;
    ~Release() { turn.remove(); }  // one file for each run would pile up in the user's repository
  } release{*lock};
  for (int round = 0; round < kMaxRounds; ++round) {
    EZ_ASSIGN(std::optional<MergeResult> result, try_merge(git, exact, verify, resolver));
    if (!result) continue;
    if (!git.is_cache()) tidy_branches(git, request.repository);
    return std::move(*result);
  }
  return Error(Code::RepositoryBusy, "the branch " + request.into + " was moved by others during each of " +
                                         std::to_string(kMaxRounds) + " merges");
}

}  // namespace ez::agents
