#include "git/workspace/workspace.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <sstream>

#include "base/random.h"
#include "base/read_integer.h"
#include "git/workspace/detached_head.h"
#include "git/workspace/file_lock.h"
#include "git/workspace/moved_record.h"
#include "git/workspace/secret_mark.h"
#include "git/workspace/workspace_parts.h"
#include "git/workspace/worktree_supply.h"
#include "sandbox/files.h"
#include "sandbox/timed_step.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxOwnerBytes = 16 * 1024;

std::string new_id() {
  static constexpr char kDigits[] = "0123456789abcdefghijklmnopqrstuvwxyz";
  std::string id(kIdPrefix);
  for (int i = 0; i < 12; ++i) id += kDigits[system_random().below(36)];
  return id;
}

std::string_view mode_name(WorkspaceMode mode) {
  return mode == WorkspaceMode::kWrite ? "write" : mode == WorkspaceMode::kRead ? "read" : "none";
}

bool is_on_run_branch(const WorkspaceRequest& request) {
  return request.mode == WorkspaceMode::kWrite || request.commit.empty();
}

// When this process began, in clock ticks after boot (proc(5), field 22 of stat): with the pid it names a
// process for ever.
std::string start_time() {
  auto stat = read_file("/proc/self/stat", 4096);
  if (!stat.ok()) return "0";
  std::istringstream rest(stat->substr(stat->rfind(')') + 1));
  std::string word;
  for (int field = 3; field <= 22; ++field) rest >> word;
  return word;
}

// Paths may hold line breaks; a field of the record is one line.
std::string field_text(std::string_view text) {
  std::string out;
  for (const char c : text) out += c == '\\' ? "\\\\" : c == '\n' ? "\\n" : std::string(1, c);
  return out;
}

std::string text_of_field(std::string_view field) {
  std::string out;
  for (std::size_t i = 0; i < field.size(); ++i) {
    const bool escaped = field[i] == '\\' && i + 1 < field.size();
    if (escaped) ++i;
    out += escaped && field[i] == 'n' ? '\n' : field[i];
  }
  return out;
}

std::map<std::string, std::string> parse_owner(const std::string& text) {
  std::map<std::string, std::string> fields;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) {
    const std::size_t space = line.find(' ');
    if (space != std::string::npos) fields[line.substr(0, space)] = text_of_field(line.substr(space + 1));
  }
  return fields;
}

std::vector<std::string> owner_ids(const std::string& root) {
  std::vector<std::string> ids;
  constexpr std::string_view kSuffix = ".owner";
  DIR* dir = ::opendir(root.c_str());
  if (dir == nullptr) return ids;
  while (const dirent* entry = ::readdir(dir)) {
    const std::string_view name = entry->d_name;
    if (name.starts_with(kIdPrefix) && name.ends_with(kSuffix))
      ids.emplace_back(name.substr(0, name.size() - kSuffix.size()));
  }
  ::closedir(dir);
  return ids;
}

}  // namespace

// The file is created and locked before anything that it owns exists, and removed last.
Result<UniqueFd> WorkspaceManager::new_owner(std::string& id) {
  while (true) {
    id = new_id();
    const std::string path = options_.root + "/" + id + ".owner";
    UniqueFd file(::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
    if (!file.valid()) {
      if (errno == EEXIST) continue;
      return system_error(Code::IoFailed, Code::DiskFull, "creation of " + path, errno);
    }
    struct stat info {};
    // A recover() of another process may have taken it for a leaked one in between: then it is gone, try
    // another.
    if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0 || ::fstat(file.get(), &info) != 0 || info.st_nlink == 0)
      continue;
    return file;
  }
}

Status WorkspaceManager::write_owner(const Workspace& workspace, std::uint64_t bytes) const {
  const WorkspaceRequest& request = workspace.request_;
  std::string text =
      "pid " + std::to_string(::getpid()) + "\nstarted " + start_time() + "\nbytes " + std::to_string(bytes) +
      "\nmode " + std::string(mode_name(request.mode)) + "\nrun " + line_safe(request.run) + "\ntask " +
      line_safe(request.task) + "\nattempt " + std::to_string(request.attempt) + "\nrepository " +
      field_text(request.repository) + "\nrun_branch " + line_safe(request.run_branch) + "\nbranch " +
      line_safe(workspace.branch_) + "\nstart " + workspace.start_ + "\nbegin " + workspace.begin_ +
      "\nrun_head " + request.run_head + "\nrun_created " + std::to_string(request.run_created_ms) +
      "\ngit_dir " + field_text(workspace.git_dir_) + "\nready " + (workspace.ready_ ? "1" : "0") + "\n";
  if (text.size() > kMaxOwnerBytes)
    return Error(Code::InvalidArgument, "the names of this workspace are too long");
  if (::pwrite(workspace.owner_.get(), text.data(), text.size(), 0) != static_cast<ssize_t>(text.size()) ||
      ::ftruncate(workspace.owner_.get(), static_cast<off_t>(text.size())) != 0) {
    return system_error(Code::IoFailed, Code::DiskFull, "record of workspace " + workspace.id_, errno);
  }
  return {};
}

std::uint64_t WorkspaceManager::used_bytes() const {
  std::uint64_t used = 0;
  for (const std::string& id : owner_ids(options_.root)) {
    auto text = read_file(options_.root + "/" + id + ".owner", kMaxOwnerBytes);
    if (text.ok()) used += leading_integer<std::uint64_t>(parse_owner(*text)["bytes"]);
  }
  return used;
}

void WorkspaceManager::note_usage(const Workspace& workspace, std::uint64_t bytes) {
  [[maybe_unused]] const Status best_effort = write_owner(workspace, bytes);
}

Status WorkspaceManager::check_budget(const std::string& repository) {
  std::uint64_t need = 0;
  {
    std::lock_guard lock(mutex_);
    const auto known = typical_bytes_.find(repository);
    if (known != typical_bytes_.end()) need = known->second;
  }
  const std::uint64_t used = used_bytes();
  if (used + need > options_.budget_bytes) {
    return Error(Code::WorkspaceBudget, "workspaces use " + std::to_string(used >> 20) +
                                            " MiB, one more needs about " + std::to_string(need >> 20) +
                                            ", the budget is " + std::to_string(options_.budget_bytes >> 20));
  }
  struct statvfs disk {};
  if (::statvfs(options_.root.c_str(), &disk) == 0) {
    const std::uint64_t free = static_cast<std::uint64_t>(disk.f_bavail) * disk.f_frsize;
    if (free < options_.reserve_bytes + need) {
      return Error(Code::DiskFull,
                   "the disk of " + options_.root + " has only " + std::to_string(free >> 20) + " MiB left");
    }
  }
  return {};
}

// Creates the attempt's branch at workspace.start_. An older one of that name (the lease was given out again)
// is kept aside when it holds work.
Status WorkspaceManager::claim_branch(const Git& git, Workspace& workspace, const FileLock& lock) const {
  std::string& branch = workspace.branch_;
  const std::string reason = "ez: start of an attempt";
  EZ_ASSIGN(const bool is_new, git.move_branch(branch, workspace.start_, "", reason, lock));
  if (is_new) return {};
  EZ_ASSIGN(std::string old, git.commit_of("refs/heads/" + branch));
  std::string where;
  if (!old.empty()) {
    EZ_ASSIGN(where, git.checked_out_at(branch, lock));
  }
  if (!where.empty() && workspace.request_.run_created_ms != 0) {
    // A run of the same number, of another data directory, is at work on a task of the same name.
    branch += "-" + run_mark(workspace.request_.origin());
    EZ_ASSIGN(old, git.commit_of("refs/heads/" + branch));
    EZ_ASSIGN(where, git.checked_out_at(branch, lock));
  }
  if (!where.empty()) {
    return Error(Code::BranchCheckedOut, "the attempt's branch " + branch + " is checked out at " + where);
  }
  if (!old.empty() && old != workspace.start_) {
    EZ_ASSIGN(const bool merged, git.is_ancestor(old, workspace.start_));
    if (!merged) {
      const std::string aside = branch + "-kept-" + old.substr(0, 10);
      EZ_ASSIGN([[maybe_unused]] const bool moved,
                git.move_branch(aside, old, "", "ez: kept before a new attempt", lock));
    }
  }
  if (old == workspace.start_) return {};
  EZ_ASSIGN(const bool done, git.move_branch(branch, workspace.start_, old, reason, lock));
  if (!done) return Error(Code::GitFailed, "the branch " + branch + " changed while it was created");
  return {};
}

Status WorkspaceManager::add_worktree(Workspace& workspace, bool reused) {
  const WorkspaceRequest& request = workspace.request_;
  const Git& git = *workspace.git_;
  const WorkspaceStart start =
      std::exchange(workspace.request_.start, std::nullopt).value_or(WorkspaceStart());
  if (workspace.ground_ && !request.commit.empty()) {
    workspace.start_ = request.commit;  // the id for which the ground was chosen
  } else if (!start.commit.empty()) {
    workspace.start_ = start.commit;
  } else if (is_on_run_branch(request)) {
    EZ_ASSIGN(workspace.start_, run_start(git, request.origin(), start.branch));
  } else {
    EZ_ASSIGN(workspace.start_, git.commit_of(request.commit));
    if (workspace.start_.empty())
      return Error(Code::RepositoryInvalid, "no commit " + request.commit + " in " + request.repository);
  }
  auto lock = git.lock_branches(options_.lock_wait);
  if (!lock.ok()) return lock.error();
  GitCall add;
  add.lock = &*lock;
  // Locked: `git worktree prune` where our folder cannot be seen would take its record away.
  const std::vector<std::string> adding{"worktree", "add",      "--quiet",           "--no-checkout",
                                        "--lock",   "--reason", "ez is at work here"};
  if (request.mode == WorkspaceMode::kWrite) {
    EZ_TRY(claim_branch(git, workspace, *lock));
    add.arguments = adding;
    add.arguments.insert(add.arguments.end(), {workspace.tree_, workspace.branch_});
    if (reused) add.arguments = {"symbolic-ref", "HEAD", "refs/heads/" + workspace.branch_};
  } else {
    add.arguments = adding;
    add.arguments.insert(add.arguments.end(), {"--detach", workspace.tree_, workspace.start_});
  }
  workspace.begin_ = workspace.start_;
  if (reused && request.mode != WorkspaceMode::kWrite)
    return detach_head(git, workspace.git_dir_, workspace.start_, &*lock);
  if (reused) add.git_dir = workspace.git_dir_;
  EZ_ASSIGN([[maybe_unused]] const std::string said, git.text(add));
  if (reused) return {};
  EZ_ASSIGN(std::string pointer, read_file(workspace.tree_ + "/.git", PATH_MAX + 16));
  constexpr std::string_view kPointer = "gitdir: ";
  if (!pointer.starts_with(kPointer))
    return Error(Code::GitFailed, "git made a working tree without a pointer to its repository");
  pointer = pointer.substr(kPointer.size());
  while (!pointer.empty() && pointer.back() == '\n') pointer.pop_back();
  workspace.git_dir_ = pointer;
  if (!is_our_git_dir(pointer, git.common_dir()))
    return Error(Code::GitFailed, "unexpected git directory " + pointer);
  return {};
}

// What will be made, checked as far as that goes without making it.
Result<Workspace> WorkspaceManager::describe(const WorkspaceRequest& request) const {
  Workspace workspace;
  workspace.request_ = request;
  if (request.mode == WorkspaceMode::kNone) {
    // With an opened repository, it stands for a commit that is not checked out.
    workspace.git_ = request.git;
    if (request.git) workspace.start_ = request.commit;
    return workspace;
  }
  if (request.git) {
    workspace.git_ = request.git;
  } else {
    EZ_ASSIGN(workspace.git_, Git::open(request.repository));
  }
  if (!is_on_run_branch(request)) return workspace;
  EZ_TRY(workspace.git_->check_branch_name(request.run_branch));
  std::optional<WorkspaceStart>& start = workspace.request_.start;
  if (!start || start->branch.name.empty()) {
    EZ_ASSIGN(RunBranch found, find_run_branch(*workspace.git_, request.origin()));
    start = WorkspaceStart{std::move(found), ""};
  }
  if (request.mode != WorkspaceMode::kWrite) return workspace;
  const RunBranch& run = start->branch;
  workspace.branch_ = attempt_branch_name(request.origin(), run, request.branch);
  EZ_TRY(workspace.git_->check_branch_name(workspace.branch_));
  if (run.head.empty() || request.of_goal) return workspace;
  EZ_ASSIGN(const std::string where, workspace.git_->checked_out_at(run.name, options_.lock_wait));
  if (!where.empty()) {
    return Error(Code::BranchCheckedOut, "the run's branch " + run.name + " is checked out at " + where);
  }
  return workspace;
}

// Makes the tree and its index those of start_. Of a reused tree only what differs is written.
Status WorkspaceManager::fill(const Workspace& workspace) const {
  auto filled = workspace.git_->text(workspace.git_call({"read-tree", "--reset", "-u", workspace.start_}));
  return filled.ok() ? Status() : Status(filled.error());
}

Result<std::string> WorkspaceManager::start_of(const Git& git, const WorkspaceRequest& request) {
  EZ_ASSIGN(WorkspaceStart start, find_start(git, request));
  return std::move(start.commit);
}

Result<WorkspaceStart> WorkspaceManager::find_start(const Git& git, const WorkspaceRequest& request) {
  WorkspaceStart start;
  if (request.commit.empty()) {
    EZ_ASSIGN(start.branch, find_run_branch(git, request.origin()));
    EZ_ASSIGN(start.commit, run_start(git, request.origin(), start.branch));
  } else {
    EZ_ASSIGN(start.commit, git.commit_of(request.commit));
  }
  return start;
}

Result<Workspace> WorkspaceManager::create(const WorkspaceRequest& request,
                                           std::optional<WorkspaceGround> ground) {
  const TimedStep timed("workspace");
  EZ_TRY(make_folders(options_.root));
  take_up_left();
  if (Status room = check_budget(request.repository); !room.ok()) {
    drop_idle();
    EZ_TRY(check_budget(request.repository));
  }
  EZ_ASSIGN(Workspace workspace, describe(request));
  if (ground && request.mode != WorkspaceMode::kNone) {
    workspace.ground_ = std::move(ground);
    return create_from(std::move(workspace), false);
  }
  auto created = create_from(std::move(workspace), true);
  if (created.ok() || request.mode == WorkspaceMode::kNone || created.error().code() != Code::GitFailed)
    return created;
  // Whatever was wrong with a used worktree, a new one does not have it.
  EZ_ASSIGN(workspace, describe(request));
  return create_from(std::move(workspace), false);
}

Result<Workspace> WorkspaceManager::create_from(Workspace workspace, bool may_reuse) {
  const WorkspaceRequest& request = workspace.request_;
  EZ_ASSIGN(const bool reused, borrow_worktree(workspace, may_reuse));
  if (!reused) {
    char resolved[PATH_MAX];
    if (::realpath(options_.root.c_str(), resolved) == nullptr) {
      return system_error(Code::IoFailed, Code::DiskFull, "path of " + options_.root, errno);
    }
    EZ_ASSIGN(workspace.owner_, new_owner(workspace.id_));
    workspace.root_ = std::string(resolved) + "/" + workspace.id_;
    workspace.tree_ = workspace.root_ + "/" + workspace.id_;  // git names its record after the last component
  }
  Status ready = write_owner(workspace, 0);
  for (const std::string& folder : {workspace.root_, workspace.root_ + "/home", workspace.tmp()}) {
    if (ready.ok()) ready = make_folders(folder);
  }
  if (ready.ok() && request.mode == WorkspaceMode::kNone) ready = make_folders(workspace.tree_);
  if (ready.ok() && request.mode != WorkspaceMode::kNone) {
    ready = add_worktree(workspace, reused);
    if (ready.ok()) ready = write_owner(workspace, 0);
    if (ready.ok())
      ready = reused              ? fill_used(workspace)
              : workspace.ground_ ? stand_on_ground(workspace)
                                  : fill(workspace);
    if (ready.ok()) ready = fill_large(workspace);
    if (ready.ok()) ready = fill_modules(workspace);
  }
  if (!ready.ok()) {
    [[maybe_unused]] const Status best_effort = discard(workspace);
    return ready.error();
  }
  workspace.ready_ = true;
  std::uint64_t bytes = 0;
  {
    std::lock_guard lock(mutex_);
    const auto known = typical_bytes_.find(request.repository);
    if (known != typical_bytes_.end()) bytes = known->second;
  }
  if (bytes == 0 && request.mode != WorkspaceMode::kNone) {
    bytes = tree_size(workspace.root_, kMaxMeasuredEntries).bytes;
    std::lock_guard lock(mutex_);
    if (typical_bytes_.size() >= kMaxKnownRepositories) typical_bytes_.clear();
    typical_bytes_[request.repository] = bytes;
  }
  EZ_TRY(write_owner(workspace, bytes));
  if (workspace.loan_) workspace.loan_->begin_work();
  return workspace;
}

// The attempt's branch goes when nothing on it is missing from the run's branch. Under the repository's lock.
Status WorkspaceManager::drop_branch(Workspace& workspace, const FileLock& lock) const {
  if (workspace.branch_.empty() || workspace.start_.empty()) return {};
  const Git& git = *workspace.git_;
  EZ_ASSIGN(const std::string head, git.commit_of("refs/heads/" + workspace.branch_));
  if (head.empty()) return {};
  bool merged = head == workspace.begin_;  // there never was anything on it
  if (!merged) {
    EZ_ASSIGN(const RunBranch run, find_run_branch(git, workspace.request_.origin()));
    if (run.head.empty()) return {};
    EZ_ASSIGN(merged, git.is_ancestor(head, run.head));
  }
  if (!merged) return {};
  EZ_ASSIGN([[maybe_unused]] const bool gone,
            git.move_branch(workspace.branch_, "", head, "ez: attempt ended", lock));
  return {};
}

Status WorkspaceManager::discard(Workspace& workspace) {
  workspace.loan_.reset();
  Status result;
  const auto keep_first = [&result](const Status& status) {
    if (result.ok() && !status.ok()) result = status;
  };
  if (workspace.ready_ && workspace.owner_.valid()) {
    // Should we die in the middle, a half-removed tree must not be taken for work that removed files.
    workspace.ready_ = false;
    [[maybe_unused]] const Status best_effort = write_owner(workspace, 0);
  }
  workspace.place_.reset();
  workspace.ground_.reset();
  keep_first(remove_tree(workspace.root_));
  if (workspace.git_) {
    const Git& git = *workspace.git_;
    auto lock = git.lock_branches(options_.lock_wait);
    if (!lock.ok()) return lock.error();
    if (is_our_git_dir(workspace.git_dir_, git.common_dir())) keep_first(remove_tree(workspace.git_dir_));
    keep_first(drop_branch(workspace, *lock));
  }
  if (!result.ok()) return result;  // the owner file stays, so that a later recover() finds the rest
  ::unlink((options_.root + "/" + workspace.id_ + ".owner").c_str());
  workspace.owner_.reset();
  return result;
}

Status WorkspaceManager::remove(Workspace workspace, const Commit* just_made) {
  ::unlink(token_list(workspace).c_str());
  if (!holds_secrets(workspace) && park(workspace, just_made)) return {};
  return discard(workspace);
}

// Its record stays, and its lock goes with it: what nobody holds is what recover() looks for.
void WorkspaceManager::leave(Workspace workspace) {
  workspace.owner_.reset();
  std::lock_guard lock(mutex_);
  left_at_ = std::chrono::steady_clock::now();
}

void WorkspaceManager::take_up_left() {
  {
    std::lock_guard lock(mutex_);
    const auto now = std::chrono::steady_clock::now();
    if (!left_at_ || now - *left_at_ < kLeftPause) return;
    left_at_ = now;  // others need not look meanwhile
  }
  if (!recover().ok()) return;
  std::lock_guard lock(mutex_);
  left_at_.reset();
}

// What a worker that died had not committed yet becomes a commit on the attempt's branch, which stays.
Status WorkspaceManager::keep_unfinished(Workspace& workspace) {
  if (holds_secrets(workspace)) return {};
  struct stat info {};
  if (::lstat(workspace.tree_.c_str(), &info) != 0 && errno == ENOENT) return {};
  EZ_ASSIGN(const std::string head, workspace.git_->commit_of("refs/heads/" + workspace.branch_));
  if (!head.empty()) workspace.start_ = head;
  const std::string message = workspace.request_.task + ": unfinished work of a worker that died";
  const bool had_tokens = ::access(token_list(workspace).c_str(), F_OK) == 0;
  const auto may_hold_token = [&](const std::string& tree) {
    GitCall search;
    search.arguments = {"grep", "--quiet", "--fixed-strings", "-f", token_list(workspace), tree, "--"};
    const auto found = workspace.git_->run(search);
    return !found.ok() || found->exit_code != 1;
  };
  if (::access((workspace.root_ + "/changes/tree").c_str(), F_OK) == 0) {
    EZ_ASSIGN(const std::string tree, tree_of_changes(workspace));
    if (had_tokens && may_hold_token(tree)) return {};
    Commit made;
    return commit_tree(workspace, tree, message, made);
  }
  if (had_tokens) {
    EZ_ASSIGN(const Commit work, snapshot(workspace));
    if (work.id.empty() || may_hold_token(work.id)) return {};
  }
  auto kept = commit(workspace, message);
  return kept.ok() ? Status() : Status(kept.error());
}

Result<std::size_t> WorkspaceManager::recover() {
  EZ_TRY(make_folders(options_.root));
  char resolved[PATH_MAX];
  if (::realpath(options_.root.c_str(), resolved) == nullptr) {
    return system_error(Code::IoFailed, Code::DiskFull, "path of " + options_.root, errno);
  }
  std::size_t found = 0;
  Status first_failure;
  for (const std::string& id : owner_ids(options_.root)) {
    Workspace workspace;
    workspace.id_ = id;
    workspace.owner_ =
        UniqueFd(::open((options_.root + "/" + id + ".owner").c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW));
    if (!workspace.owner_.valid() || ::flock(workspace.owner_.get(), LOCK_EX | LOCK_NB) != 0)
      continue;  // its owner lives
    auto text = read_all(workspace.owner_.get(), kMaxOwnerBytes);
    std::map<std::string, std::string> fields;
    if (text.ok()) fields = parse_owner(*text);
    workspace.root_ = std::string(resolved) + "/" + id;
    workspace.tree_ = workspace.root_ + "/" + id;
    WorkspaceRequest& request = workspace.request_;
    request.mode = fields["mode"] == "write" ? WorkspaceMode::kWrite : WorkspaceMode::kRead;
    request.run = fields["run"];
    request.task = fields["task"];
    request.attempt = leading_integer<std::uint64_t>(fields["attempt"]);
    request.repository = fields["repository"];
    request.run_branch = fields["run_branch"];
    workspace.branch_ = fields["branch"];
    workspace.start_ = fields["start"];
    workspace.begin_ = fields["begin"];
    request.run_head = fields["run_head"];
    request.run_created_ms = static_cast<std::int64_t>(leading_integer<std::uint64_t>(fields["run_created"]));
    workspace.git_dir_ = fields["git_dir"];
    follow_moved_record(workspace.root_, request.repository, workspace.git_dir_);
    if (fields["mode"] != "none" && !request.repository.empty()) {
      auto git = Git::open(request.repository);
      if (git.ok())
        workspace.git_ =
            std::move(git).value();  // otherwise the repository is gone, and its worktree records with it
    }
    if (workspace.git_ && workspace.git_dir_.empty()) {
      // It died between `git worktree add` and the second record: the name is known all the same.
      workspace.git_dir_ = workspace.git_->common_dir() + "/worktrees/" + id;
    }
    if (workspace.git_) {
      // Its last git may still be at work, and hold this lock.
      auto lock = workspace.git_->lock_branches(options_.lock_wait);
      if (!lock.ok()) {
        if (first_failure.ok()) first_failure = lock.error();
        continue;
      }
    }
    const bool ready = fields["ready"] == "1";  // a half-made tree would look like work that removed files
    if (workspace.git_ && ready && request.mode == WorkspaceMode::kWrite && !workspace.start_.empty() &&
        is_our_git_dir(workspace.git_dir_, workspace.git_->common_dir())) {
      workspace.ready_ = true;
      if (Status kept = keep_unfinished(workspace); !kept.ok()) {
        if (first_failure.ok()) first_failure = kept;
        continue;  // losing work is worse than losing disk; the next start tries again
      }
    }
    if (Status gone = discard(workspace); gone.ok()) {
      ++found;
    } else if (first_failure.ok()) {
      first_failure = gone;
    }
  }
  if (!first_failure.ok()) return first_failure.error();
  return found;
}

}  // namespace ez::agents
