// What an attempt leaves in its tree becomes a commit; see workspace.h.
//
// `git add` does most of it. Around it:
//   - What git cannot take (a pipe where a file was, a name that it refuses) is named and stays as it was;
//   the
//     rest is committed.
//   - Files that .gitattributes would convert on their way in are taken only when their bytes have changed,
//   and
//     keep line ends that the repository has: merged is what the task changed, and nothing else.
//   - A link where .gitignore keeps out a folder of that name is kept out too.
//   - What was written into a submodule has no place in this repository's commits: it is kept, and named.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <filesystem>
#include <set>

#include "base/name_list.h"
#include "git/workspace/file_lock.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/workspace.h"
#include "git/workspace/workspace_parts.h"
#include "git/workspace/worktree_supply.h"
#include "sandbox/files.h"
#include "sandbox/timed_step.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxNotes = 20;
constexpr std::size_t kMaxModuleFiles = 10'000;
constexpr std::size_t kMaxOutput = 256 * 1024 * 1024;
constexpr std::size_t kMaxExcluded = 200;

std::string with_zeros(const std::vector<std::string>& paths) {
  std::string out;
  for (const std::string& path : paths) out.append(path).push_back('\0');
  return out;
}

std::string trailers(const WorkspaceRequest& request) {
  return "\n\nEz-Run: " + line_safe(request.run) + "\nEz-Task: " + line_safe(request.task) +
         "\nEz-Attempt: " + std::to_string(request.attempt) + "\n";
}

std::string kind_of(const std::string& path) {
  struct stat info{};
  if (::lstat(path.c_str(), &info) != 0) return "it cannot be looked at";
  if (S_ISFIFO(info.st_mode)) return "a pipe";
  if (S_ISSOCK(info.st_mode)) return "a socket";
  if (S_ISCHR(info.st_mode) || S_ISBLK(info.st_mode)) return "a device";
  return "git refuses its name, or cannot read it";
}

// Not a matter of one file: nothing can be stored just now.
bool cannot_store(std::string_view said) {
  constexpr std::array<std::string_view, 7> kWords{
      "No space left",      "quota exceeded", "Read-only file system", "adding an object", "temporary file",
      "Input/output error", "index.lock"};
  return std::any_of(kWords.begin(), kWords.end(),
                     [&](std::string_view words) { return said.find(words) != std::string_view::npos; });
}

bool same_bytes(const std::string& one, const std::string& other) {
  const UniqueFd a(::open(one.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  const UniqueFd b(::open(other.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  struct stat of_a{};
  struct stat of_b{};
  if (!a.valid() || !b.valid() || ::fstat(a.get(), &of_a) != 0 || ::fstat(b.get(), &of_b) != 0 ||
      !S_ISREG(of_a.st_mode) || !S_ISREG(of_b.st_mode) || of_a.st_size != of_b.st_size)
    return false;
  std::vector<char> left(64 * 1024);
  std::vector<char> right(left.size());
  for (off_t at = 0; at < of_a.st_size;) {
    const ssize_t got = ::pread(a.get(), left.data(), left.size(), at);
    if (got <= 0 || ::pread(b.get(), right.data(), static_cast<std::size_t>(got), at) != got) return false;
    if (!std::equal(left.begin(), left.begin() + got, right.begin())) return false;
    at += got;
  }
  return true;
}

class Taking {
 public:
  Taking(const Git& git, const Workspace& workspace, const std::string& git_dir, Commit& commit)
      : git_(git), workspace_(workspace), tree_(workspace.tree()), commit_(commit) {
    call_ = workspace.git_call();
    call_.git_dir = git_dir;
    call_.max_output_bytes = kMaxOutput;
  }

  // The tree of all that can be taken.
  Result<std::string> take(bool overrun) {
    EZ_TRY(remove_planted());
    EZ_TRY(add_owners_excludes(git_, workspace_, call_));
    if (overrun) EZ_TRY(leave_out_large());
    EZ_ASSIGN(const bool has_large, take_large(git_, workspace_, call_.git_dir));
    EZ_TRY(add());
    EZ_TRY(note_ignored_by_owner());
    EZ_ASSIGN(std::string tree, write_tree());
    EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git_, workspace_.start(), tree));
    EZ_TRY(keep_unconverted(changes));
    EZ_TRY(drop_ignored_links(changes));
    drop_bytecode(changes);
    EZ_TRY(take_from_modules());
    if (has_large || !commit_.left_out.empty() || !workspace_.modules().empty()) commit_.is_settled = false;
    if (edits_.empty() && commit_.in_modules.empty()) return tree;
    commit_.is_settled = false;
    EZ_TRY(change_index());
    return write_tree();
  }

 private:
  Result<std::string> ask(std::vector<std::string> arguments, std::string input = "") const {
    GitCall call = call_;
    call.arguments = std::move(arguments);
    call.input = std::move(input);
    return git_.text(call);
  }
  // Every entry comes from a commit or was just stored, so git need not look for each object again.
  Result<std::string> write_tree() const { return ask({"-c", kPlainTrees, "write-tree", "--missing-ok"}); }
  Result<std::vector<std::string>> list(std::vector<std::string> arguments) const {
    EZ_ASSIGN(const std::string out, ask(std::move(arguments)));
    return split_zero(out);
  }
  void note(std::string text) {
    if (commit_.notes.size() < kMaxNotes) commit_.notes.push_back(std::move(text));
  }
  void edit(const std::string& mode, const std::string& blob, const std::string& path) {
    edits_.append(mode + " " + blob + "\t" + path).push_back('\0');
  }

  // Git would open a repository planted below the tree with that repository's own configuration. Its files
  // are kept, as ordinary ones.
  Status remove_planted() {
    EZ_ASSIGN(const TreeSurvey survey, survey_tree(tree_));
    commit_.is_settled = survey.is_plain;
    for (const std::string& path : survey.nested_git) {
      EZ_TRY(remove_tree(tree_ + "/" + path));
      note("removed " + path + ": a nested repository's files are committed as ordinary files");
    }
    return {};
  }

  // A build that fills the disk must not fill the repository too.
  Status leave_out_large() {
    EZ_ASSIGN(std::vector<std::string> paths, list({"ls-files", "--others", "--exclude-standard", "-z"}));
    EZ_ASSIGN(const std::vector<std::string> changed, list({"ls-files", "--modified", "-z"}));
    const std::size_t added = paths.size();
    paths.insert(paths.end(), changed.begin(), changed.end());
    std::uint64_t sum = 0;
    std::size_t more = 0;
    for (std::size_t i = 0; i < paths.size(); ++i) {
      struct stat info{};
      if (::lstat((tree_ + "/" + paths[i]).c_str(), &info) != 0 || !S_ISREG(info.st_mode)) continue;
      const auto size = static_cast<std::uint64_t>(info.st_size);
      if (size <= kMaxOverrunFile && sum + size <= kMaxOverrunSum) {
        sum += size;
        continue;
      }
      if (excluded_.size() < kMaxExcluded) {
        excluded_.push_back(":(exclude,literal)" + paths[i]);
        commit_.left_out.push_back(paths[i] + ": " + std::to_string(size >> 20) +
                                   " MiB, and the limit of the disk was broken");
      } else if (i < added) {
        EZ_TRY(remove_tree(tree_ + "/" + paths[i]));
        ++more;
      }
    }
    if (more > 0) commit_.left_out.push_back(std::to_string(more) + " more files, for the same reason");
    return {};
  }

  // The agent's own git does not have those rules, so it cannot know.
  Status note_ignored_by_owner() {
    GitCall call = call_;
    call.excludes = workspace_.git_call().excludes;
    if (call.excludes == call_.excludes || !commit_.left_out.empty()) return {};
    call.arguments = {"ls-files", "--others", "--exclude-standard", "--directory", "--no-empty-directory",
                      "-z"};
    EZ_ASSIGN(const std::string listed, git_.text(call));
    if (!listed.empty()) note("left out by your global ignore file: " + name_list(split_zero(listed)));
    return {};
  }

  Status add() {
    GitCall call = call_;
    call.arguments = {"add", "--all", "--ignore-errors", "--", "."};
    call.arguments.insert(call.arguments.end(), excluded_.begin(), excluded_.end());
    EZ_ASSIGN(const ProcessOutcome outcome, git_.run(call));
    if (outcome.exit_code == 0) return {};
    std::string said = outcome.err.substr(0, 600);
    while (said.ends_with('\n')) said.pop_back();
    if (cannot_store(outcome.err)) {
      const bool full = outcome.err.find("No space left") != std::string::npos;
      return Error(full ? Code::DiskFull : Code::GitFailed, "git add: " + said);
    }
    EZ_ASSIGN(std::vector<std::string> left, list({"diff-files", "--name-only", "-z"}));
    EZ_ASSIGN(const std::vector<std::string> others,
              list({"ls-files", "--others", "--exclude-standard", "-z"}));
    left.insert(left.end(), others.begin(), others.end());
    if (left.empty()) return Error(Code::GitFailed, "git add: " + said);
    for (const std::string& path : left) {
      if (std::find(excluded_.begin(), excluded_.end(), ":(exclude,literal)" + path) != excluded_.end())
        continue;
      if (commit_.left_out.size() < kMaxModuleFiles)
        commit_.left_out.push_back(path + ": " + kind_of(tree_ + "/" + path));
    }
    return {};
  }

  // Those of the changed files whose attributes ask for a conversion that is no matter of line ends in new
  // files alone. (With `text=auto` git itself keeps what the repository has.)
  Result<std::vector<const Change*>> converted(const std::vector<Change>& changes) const {
    std::vector<std::string> paths;
    std::vector<const Change*> files;
    for (const Change& change : changes) {
      if (!is_file_mode(change.old_mode) || !is_file_mode(change.new_mode) ||
          change.old_blob == change.new_blob)
        continue;
      paths.push_back(change.path);
      files.push_back(&change);
    }
    std::vector<const Change*> out;
    if (files.empty()) return out;
    constexpr std::size_t kAsked = 5;
    EZ_ASSIGN(const std::string said,
              ask({"check-attr", "-z", "--stdin", "text", "eol", "crlf", "ident", "working-tree-encoding"},
                  with_zeros(paths)));
    const std::vector<std::string> parts = split_zero(said);
    for (std::size_t i = 0; i < files.size() && (i + 1) * kAsked * 3 <= parts.size(); ++i) {
      bool any = false;
      bool automatic = false;
      for (std::size_t k = 0; k < kAsked; ++k) {
        const std::string& name = parts[(i * kAsked + k) * 3 + 1];
        const std::string& value = parts[(i * kAsked + k) * 3 + 2];
        automatic = automatic || (name == "text" && value == "auto");
        const bool line_ends = name == "text" || name == "eol" || name == "crlf";
        any = any || (value != "unspecified" && value != "unset" && !(automatic && line_ends));
      }
      if (any) out.push_back(files[i]);
    }
    return out;
  }

  Status keep_unconverted(const std::vector<Change>& changes) {
    EZ_ASSIGN(const std::vector<const Change*> files, converted(changes));
    if (files.empty()) return {};
    // As they were laid out when the attempt began.
    const std::string before = workspace_.root() + "/before";
    EZ_TRY(remove_tree(before));
    EZ_TRY(make_folders(before));
    GitCall was;
    was.index_file = workspace_.root() + "/before.index";
    was.work_tree = before;
    was.arguments = {"read-tree", workspace_.start()};
    EZ_ASSIGN(std::string said, git_.text(was));
    std::vector<std::string> paths;
    for (const Change* file : files) paths.push_back(file->path);
    was.arguments = {"checkout-index", "-z", "--stdin", "--quiet"};
    was.input = with_zeros(paths);
    EZ_ASSIGN(said, git_.text(was));
    std::string raw;  // paths of files whose line ends stay as they are
    std::vector<const Change*> kept;
    for (const Change* file : files) {
      if (same_bytes(before + "/" + file->path, tree_ + "/" + file->path)) {
        edit(file->new_mode, file->old_blob, file->path);
        continue;
      }
      GitCall blob;
      blob.arguments = {"cat-file", "blob", file->old_blob};
      blob.max_output_bytes = kMaxOutput;
      EZ_ASSIGN(const ProcessOutcome old, git_.run(blob));
      if (old.out.find("\r\n") == std::string::npos || file->path.find('\n') != std::string::npos) continue;
      raw += file->path + "\n";
      kept.push_back(file);
    }
    EZ_TRY(remove_tree(before));
    if (kept.empty()) return {};
    EZ_ASSIGN(const std::string blobs, ask({"hash-object", "-w", "--no-filters", "--stdin-paths"}, raw));
    std::size_t at = 0;
    for (const Change* file : kept) {
      const std::size_t end = std::min(blobs.find('\n', at), blobs.size());
      if (end <= at) return Error(Code::GitFailed, "git hash-object named no object for " + file->path);
      edit(file->new_mode, blobs.substr(at, end - at), file->path);
      at = end + 1;
    }
    return {};
  }

  // Python writes it whenever an agent runs the code, also where no .gitignore names it.
  void drop_bytecode(const std::vector<Change>& changes) {
    for (const Change& change : changes) {
      if (change.old_mode.empty() && change.path.ends_with(".pyc") &&
          ("/" + change.path).contains("/__pycache__/"))
        edit("0", std::string(change.new_blob.size(), '0'), change.path);
    }
  }

  // `node_modules/` means folders only, and a link to one is none to git.
  Status drop_ignored_links(const std::vector<Change>& changes) {
    std::vector<std::string> links;
    for (const Change& change : changes) {
      if (change.new_mode == kLinkMode && change.old_mode.empty()) links.push_back(change.path);
    }
    if (links.empty()) return {};
    // Git is asked about folders of these names.
    std::vector<std::string> targets(links.size());  // empty: it stayed
    for (std::size_t i = 0; i < links.size(); ++i) {
      const std::string path = tree_ + "/" + links[i];
      std::array<char, PATH_MAX> text{};
      const ssize_t size = ::readlink(path.c_str(), text.data(), text.size() - 1);
      if (size <= 0 || ::unlink(path.c_str()) != 0) continue;
      targets[i].assign(text.data(), static_cast<std::size_t>(size));
      ::mkdir(path.c_str(), 0755);
    }
    GitCall call = call_;
    call.arguments = {"check-ignore", "--no-index", "-z", "--stdin"};
    call.input = with_zeros(links);
    const auto ignored = git_.run(call);
    for (std::size_t i = 0; i < links.size(); ++i) {
      const std::string path = tree_ + "/" + links[i];
      if (targets[i].empty()) continue;
      ::rmdir(path.c_str());
      if (::symlink(targets[i].c_str(), path.c_str()) != 0)
        return system_error(Code::IoFailed, Code::DiskFull, "link " + links[i], errno);
    }
    if (!ignored.ok()) return ignored.error();
    const std::vector<std::string> names = split_zero(ignored->out);
    const std::set<std::string> out(names.begin(), names.end());
    for (const Change& change : changes) {
      if (change.new_mode != kLinkMode || !change.old_mode.empty()) continue;
      if (out.contains(change.path)) {
        edit("0", std::string(change.new_blob.size(), '0'), change.path);
        note(change.path +
             " is a link where .gitignore keeps out a folder of that name: it is not committed");
        continue;
      }
      std::array<char, 512> target{};
      const ssize_t size = ::readlink((tree_ + "/" + change.path).c_str(), target.data(), target.size());
      if (size > 0 && target[0] == '/')
        note(change.path + " is a link that leads out of the repository, to " +
             std::string(target.data(), static_cast<std::size_t>(size)));
    }
    return {};
  }

  Status change_index() {
    if (edits_.empty()) return {};
    const auto done = ask({"update-index", "-z", "--index-info"}, edits_);
    edits_.clear();
    return done.ok() ? Status() : Status(done.error());
  }

  Result<std::vector<std::string>> changed_in(std::size_t number) const {
    const WorkspaceModule& module = workspace_.modules()[number];
    const std::string folder = tree_ + "/" + module.path;
    if (!module.git) return list_files(folder, kMaxModuleFiles).files;
    struct stat info{};
    if (::lstat(folder.c_str(), &info) != 0 || !S_ISDIR(info.st_mode)) return std::vector<std::string>();
    GitCall call = module_call(workspace_, number);
    call.max_output_bytes = kMaxOutput;
    call.arguments = {"update-index", "-q", "--refresh"};
    EZ_ASSIGN([[maybe_unused]] const ProcessOutcome refreshed, module.git->run(call));
    call.arguments = {"diff-files", "--name-only", "-z"};
    EZ_ASSIGN(const std::string changed, module.git->text(call));
    call.arguments = {"ls-files", "--others", "--exclude-standard", "-z"};
    EZ_ASSIGN(const std::string others, module.git->text(call));
    std::vector<std::string> files = split_zero(changed);
    for (std::string& path : split_zero(others)) files.push_back(std::move(path));
    // What lies in a submodule of this one is that one's.
    std::erase_if(files, [&](const std::string& path) {
      return std::any_of(workspace_.modules().begin(), workspace_.modules().end(),
                         [&](const WorkspaceModule& other) {
                           const std::string whole = module.path + "/" + path;
                           return other.path.size() > module.path.size() &&
                                  (whole == other.path || whole.starts_with(other.path + "/"));
                         });
    });
    return files;
  }

  Status take_from_modules() {
    std::string paths;
    for (std::size_t i = 0; i < workspace_.modules().size(); ++i) {
      const std::string& module = workspace_.modules()[i].path;
      if (::access((tree_ + "/" + module).c_str(), F_OK) != 0 && !workspace_.modules()[i].inner)
        edit("0", std::string(workspace_.start().size(), '0'), module);  // the task removed it
      EZ_ASSIGN(const std::vector<std::string> files, changed_in(i));
      if (files.empty()) continue;
      for (const std::string& file : files) {
        commit_.in_modules.push_back(module + "/" + file);
        if (::access((tree_ + "/" + module + "/" + file).c_str(), F_OK) == 0)
          paths.append(module + "/" + file).push_back('\0');
      }
      edit("0", std::string(workspace_.start().size(), '0'), module);
    }
    if (commit_.in_modules.empty()) return {};
    // In place of the submodule its changed files, which need the index without it.
    EZ_TRY(change_index());
    if (paths.empty()) return {};
    const auto added = ask({"update-index", "--add", "--replace", "-z", "--stdin"}, paths);
    return added.ok() ? Status() : Status(added.error());
  }

  const Git& git_;
  const Workspace& workspace_;
  const std::string tree_;
  Commit& commit_;
  GitCall call_;
  std::vector<std::string> excluded_;
  std::string edits_;  // of the index, after the files were added
};

}  // namespace

std::string line_safe(std::string text) {
  std::replace(text.begin(), text.end(), '\n', ' ');
  return text;
}

bool is_our_git_dir(const std::string& git_dir, const std::string& common_dir) {
  const std::string prefix = common_dir + "/worktrees/";
  return git_dir.starts_with(prefix + std::string(kIdPrefix)) &&
         git_dir.find('/', prefix.size()) == std::string::npos;
}

// Somebody removed the worktree's record, whose index tells what was changed. It is made anew from the
// commit.
Status WorkspaceManager::mend_record(const Workspace& workspace) const {
  const std::string& record = workspace.git_dir_;
  if (!is_our_git_dir(record, workspace.git_->common_dir()))
    return Error(Code::GitFailed, "unexpected git directory " + record);
  if (::access((record + "/HEAD").c_str(), F_OK) != 0) {
    EZ_TRY(make_folders(record));
    EZ_TRY(write_file(record + "/commondir", "../..\n"));
    EZ_TRY(write_file(record + "/gitdir", workspace.tree_ + "/.git\n"));
    EZ_TRY(write_file(record + "/locked", "ez is at work here\n"));
    EZ_TRY(write_file(record + "/HEAD", workspace.start_ + "\n"));
  }
  // Of a git of ours that was killed; nobody else can write here.
  ::unlink((record + "/index.lock").c_str());
  if (::access((record + "/index").c_str(), F_OK) == 0) return {};
  const GitCall call = workspace.git_call({"read-tree", workspace.start_});
  const auto read = workspace.git_->text(call);
  return read.ok() ? Status() : Status(read.error());
}

// Puts the commit on the attempt's branch, or beside it when somebody else has moved that.
Status WorkspaceManager::store_commit(Workspace& workspace, const std::string& id) {
  const Git& git = *workspace.git_;
  EZ_ASSIGN(const FileLock lock, git.lock_branches(options_.lock_wait));
  const std::string reason = "ez: work of an attempt";
  EZ_ASSIGN(bool moved, git.move_branch(workspace.branch_, id, workspace.start_, reason, lock));
  if (!moved) {
    EZ_ASSIGN(const std::string now, git.commit_of("refs/heads/" + workspace.branch_));
    if (!now.empty()) workspace.branch_ += "-kept-" + id.substr(0, 10);
    EZ_ASSIGN(moved, git.move_branch(workspace.branch_, id, "", reason, lock));
  }
  if (!moved)
    return Error(Code::GitFailed, "the branch " + workspace.branch_ + " was moved by somebody else");
  workspace.start_ = id;
  return {};
}

Result<Commit> WorkspaceManager::commit(Workspace& workspace, const std::string& message, bool overrun) {
  EZ_CHECK(workspace.request_.mode == WorkspaceMode::kWrite, "commit in a workspace that is not for writing");
  const TimedStep timed("commit");
  if (workspace.loan_) workspace.loan_->end_work();
  const Git& git = *workspace.git_;
  Commit commit;
  EZ_TRY(mend_record(workspace));
  EZ_ASSIGN(const std::string tree, Taking(git, workspace, workspace.git_dir_, commit).take(overrun));
  EZ_TRY(commit_tree(workspace, tree, message, commit));
  return commit;
}

Result<Commit> WorkspaceManager::snapshot(const Workspace& workspace) const {
  const Git& git = *workspace.git_;
  EZ_TRY(mend_record(workspace));
  // The index is put back, with the time that git compares files to: the agent's `git diff` stays as it was.
  const std::string index = workspace.git_dir_ + "/index";
  const std::string kept = index + ".kept";
  namespace fs = std::filesystem;
  std::error_code failed;
  const fs::file_time_type written = fs::last_write_time(index, failed);
  if (!failed) fs::copy_file(index, kept, fs::copy_options::overwrite_existing, failed);
  if (!failed) fs::last_write_time(kept, written, failed);
  if (failed) return system_error(Code::IoFailed, Code::DiskFull, "copy of " + index, failed.value());
  Commit commit;
  const Result<std::string> tree = Taking(git, workspace, workspace.git_dir_, commit).take(false);
  if (::rename(kept.c_str(), index.c_str()) != 0)
    return system_error(Code::IoFailed, Code::DiskFull, "rename of " + kept, errno);
  if (!tree.ok()) return tree.error();
  EZ_ASSIGN(const std::vector<Change> changed, diff_trees(git, workspace.start_, *tree));
  if (changed.empty()) return commit;
  EZ_ASSIGN(commit.id, git.text({"commit-tree", *tree, "-p", workspace.start_, "-m", "the work so far"}));
  commit.tree = *tree;
  return commit;
}

Status WorkspaceManager::commit_tree(Workspace& workspace, const std::string& tree,
                                     const std::string& message, Commit& commit) {
  const Git& git = *workspace.git_;
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, workspace.start_, tree));
  commit.tree = tree;
  if (changes.empty()) return {};
  commit.changed_files = static_cast<std::int64_t>(changes.size());
  GitCall call;
  call.arguments = {"commit-tree", tree, "-p", workspace.start_, "-F", "-"};
  call.input = message + trailers(workspace.request_);
  EZ_ASSIGN(commit.id, git.text(call));
  EZ_TRY(store_commit(workspace, commit.id));
  const std::string signing = git.setting("commit.gpgsign");
  if (!signing.empty() && signing != "false" && signing != "no" && signing != "0") {
    commit.notes.push_back(
        "this repository asks for signed commits; those of ez are not signed: sign what you take over, for "
        "example "
        "with `git merge -S`");
  }
  return {};
}

}  // namespace ez::agents
