#include "git/remote/served_repository.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "base/sha256.h"
#include "base/split.h"
#include "git/mirror/bare.h"
#include "git/workspace/git_locks.h"
#include "git/workspace/goal_branch.h"
#include "git/workspace/linked_content.h"
#include "git/workspace/squash.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxPushCommandBytes = 128 * 1024;
constexpr std::string_view kBranchRefs = "refs/heads/";

GitCall service_call(const Git& git, const std::string& service, std::vector<std::string> settings) {
  GitCall call;
  settings.emplace_back("safe.directory=*");  // Git::open() has decided that
  for (const std::string& setting : settings) call.arguments.insert(call.arguments.end(), {"-c", setting});
  call.arguments.insert(call.arguments.end(), {service, "--stateless-rpc", git.common_dir()});
  call.timeout = kLongestTransfer;
  return call;
}

Status unpack_push(const Git& git, int request_fd, std::size_t pack_at) {
  GitCall call;
  call.arguments = {"unpack-objects", "-q", "--strict"};
  call.input_fd = request_fd;
  ::lseek(request_fd, static_cast<off_t>(pack_at), SEEK_SET);
  EZ_TRY(git.text(call));
  ::lseek(request_fd, 0, SEEK_SET);
  return {};
}

}  // namespace

std::string place_of_path(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0 || ::access(path.c_str(), W_OK) != 0) return "";
  const auto boot = read_file("/proc/sys/kernel/random/boot_id", 4096);
  return sha256_hex((boot.ok() ? *boot : "") + std::to_string(info.st_dev) + " " +
                    std::to_string(info.st_ino) + " " + std::to_string(::geteuid()));
}

Status ServedRepository::add_refs(std::vector<std::string> arguments,
                                  protocol::RepositoryState& state) const {
  GitCall call;
  call.arguments = {"for-each-ref", "--sort=-creatordate", "--count=" + std::to_string(kMaxRefUpdates),
                    "--format=%(objectname) %(refname)"};
  call.arguments.insert(call.arguments.end(), arguments.begin(), arguments.end());
  EZ_ASSIGN(const std::string listed, git_.text(call));
  for (const std::string& line : split_lines(listed))
    state.refs.emplace_back(line.substr(line.find(' ') + 1), line.substr(0, line.find(' ')));
  return {};
}

Result<protocol::RepositoryState> ServedRepository::state(bool with_tags) const {
  const RunOrigin& origin = work_.origin;
  protocol::RepositoryState found;
  EZ_TRY(git_.check_branch_name(origin.branch));
  EZ_ASSIGN(const RunBranch run, find_run_branch(git_, origin));
  if (run.differs && !work_.merge_commit.empty()) EZ_TRY(catch_up_branch(git_, origin));
  EZ_ASSIGN(found.tip, run_start(git_, origin, run));
  found.base = is_object_id(origin.base) ? origin.base : found.tip;
  found.run_branch = run.name;
  found.run_head = run.head;
  found.branch = attempt_branch_name(origin, run, work_.branch);
  std::vector<std::string> patterns{"refs/ez/runs/" + origin.run};
  if (work_.merge_commit.empty()) {
    patterns.push_back(found.task_refs() + "*");
    for (const std::string& earlier : work_.earlier_runs) {
      // The forms of attempt_branch_name().
      for (const char* form : {"/", ".tasks/", "-*.tasks/"}) {
        for (const char* folder : {"refs/heads/ez/", "refs/heads/ez-"})
          patterns.push_back(folder + earlier + form + work_.task + ".*");
      }
    }
  } else {
    EZ_ASSIGN(found.merge_commit, git_.commit_of(work_.merge_commit));
    if (found.merge_commit.empty())
      return Error(Code::GitFailed, "no commit " + work_.merge_commit + " in " + git_.common_dir());
  }
  std::ranges::copy_if(work_.queued_commits, std::back_inserter(found.queued_commits),
                       [](const std::string& id) { return is_object_id(id); });
  EZ_TRY(add_refs(patterns, found));
  found.shallow = split_lines(read_git_file(git_, "shallow"));
  if (git_.is_partial()) {
    found.shallow.push_back(found.base);  // it may lack the files of all that is older
  } else if (with_tags) {
    EZ_TRY(add_refs({"--merged", found.base, "refs/tags", "refs/remotes/origin"}, found));
  }
  found.exclude = read_git_file(git_, "info/exclude");
  found.attributes = read_git_file(git_, "info/attributes");
  found.large_files = keeps_large_files(git_);
  // A worker whose push has failed takes it for done when it finds its commit here.
  EZ_TRY(mirrors_.keep(git_, {found.base}, MirrorScope::kRefs));
  return found;
}

Status ServedRepository::upload_pack(std::string request, bool of_modules, int answer_fd) const {
  GitCall call = service_call(git_, "upload-pack", {"uploadpack.allowAnySHA1InWant=true"});
  // The request says where history ends, as state() has told it.
  call.environment = {"GIT_PROTOCOL=version=2", "GIT_SHALLOW_FILE="};
  if (of_modules) {
    EZ_ASSIGN(const protocol::RepositoryState now, state(false));
    std::string stores = "GIT_ALTERNATE_OBJECT_DIRECTORIES=";
    for (const std::string& store : module_stores(git_, now.tip)) stores += store + ":";
    call.environment.push_back(stores);
  }
  call.input = std::move(request);
  call.output_fd = answer_fd;
  const auto sent = git_.text(call, &stopping_);
  if (stopping_.cancelled()) return Error(Code::ShuttingDown, "the server stops");
  return sent.ok() ? Status() : Status(sent.error());
}

Result<UniqueFd> ServedRepository::open_large(const std::string& sha256) const {
  std::string path = large_file_path(git_, sha256);
  if (!has_large_file(git_, sha256) && !git_.top().empty()) {
    EZ_ASSIGN(const protocol::RepositoryState now, state(false));
    for (const KeptModule& one : kept_modules(git_, now.tip)) {
      if (has_large_file(one.git, sha256)) path = large_file_path(one.git, sha256);
    }
  }
  UniqueFd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!file.valid()) return Error(Code::BlobNotFound, "the repository has no large file " + sha256);
  return file;
}

Status ServedRepository::check_updates(const std::vector<RefUpdate>& updates, const FileLock& lock) const {
  EZ_ASSIGN(const RunBranch run, find_run_branch(git_, work_.origin));
  protocol::RepositoryState names;
  names.branch = attempt_branch_name(work_.origin, run, work_.branch);
  for (const RefUpdate& update : updates) {
    const bool allowed = work_.merge_commit.empty()
                             ? work_.writes && update.ref.starts_with(names.task_refs())
                             : update.ref == std::string(kBranchRefs) + run.name;
    if (!allowed)
      return Error(Code::PermissionDenied, "this lease may not write " + update.ref.substr(0, 200));
    if (update.before.empty()) continue;
    const std::string branch = update.ref.substr(kBranchRefs.size());
    EZ_ASSIGN(const std::string where, git_.checked_out_at(branch, lock));
    if (!where.empty())
      return Error(Code::BranchCheckedOut, "the branch " + branch + " is checked out at " + where);
  }
  return {};
}

// A worker names its attempt's branch, which must not make the server remove just any.
std::vector<std::string> ServedRepository::own_task_branches(const std::string& run_branch) const {
  std::vector<std::string> names;
  for (const auto& [run, name] : work_.merge_branches) {
    if (name != run_branch && (run_of_branch(name) == run || name.starts_with(run_branch + ".tasks/")))
      names.push_back(name);
  }
  return names;
}

// From `head` back to `before` there is at most one merge commit for each change of the lease.
Status ServedRepository::check_chain(const std::string& before, const std::string& head) const {
  const std::string most = "--max-count=" + std::to_string(work_.merge_branches.size());
  EZ_ASSIGN(
      const std::string listed,
      git_.text({"log", "--first-parent", "--format=%H " + std::string(kSidesFormat), most, head, "--"}));
  for (const std::string& line : split_lines(listed)) {
    const std::vector<std::string> ids = split_ended(line, ' ');  // the commit, and its sides
    if (ids.size() != 3) break;
    if (before.empty() || ids[1] == before) return {};
  }
  return Error(Code::RequestInvalid, "head: must be a merge commit whose first parent is `before`");
}

// Whether the update would move the run's branch from where it is to another commit than its start.
Result<bool> ServedRepository::is_new_head(const RefUpdate& update) const {
  EZ_ASSIGN(const RunBranch run, find_run_branch(git_, work_.origin));
  EZ_ASSIGN(const std::string start, run_start(git_, work_.origin, run));
  return update.before == run.head && update.after != start;
}

Result<bool> ServedRepository::land_merge(const std::string& branch, const std::string& before,
                                          const std::string& head, const RecordMerge& record) const {
  if (work_.merge_commit.empty()) return Error(Code::PermissionDenied, "this is not the lease of a merge");
  EZ_TRY(git_.check_branch_name(branch));
  EZ_TRY(check_chain(before, head));
  EZ_TRY(mirrors_.keep(git_, {head}, MirrorScope::kAll));
  EZ_ASSIGN(const FileLock lock, lock_branches(git_));
  EZ_ASSIGN(const RunBranch run, find_run_branch(git_, work_.origin));
  if (run.name != branch) return false;  // another run has taken the name meanwhile
  EZ_ASSIGN(const bool moved,
            land(git_, {branch, before, head, work_.task, own_task_branches(branch), work_.origin}, lock,
                 [&](const std::string& recorded) { return record(branch, recorded); }));
  EZ_TRY(mirrors_.keep(git_, {}, MirrorScope::kRefs));
  return moved;
}

Status ServedRepository::receive_objects(int pack_fd) const {
  if (!work_.writes) return Error(Code::PermissionDenied, "this lease may not write");
  return unpack_push(git_, pack_fd, 0);
}

// The landing is recorded before receive-pack runs, so the objects are taken ahead of it.
Status ServedRepository::replicate_merge(int request_fd, std::size_t pack_at, const std::string& head) const {
  if (!mirrors_.are_replicated()) return {};
  EZ_TRY(unpack_push(git_, request_fd, pack_at));
  return mirrors_.keep(git_, {head}, MirrorScope::kRefs);
}

// The branch of a goal may not be where its head is, so receive-pack cannot move it.
Result<std::string> ServedRepository::land_pushed(int request_fd, std::size_t pack_at,
                                                  const RefUpdate& update, const RecordMerge& record) const {
  EZ_TRY(unpack_push(git_, request_fd, pack_at));
  EZ_ASSIGN(const bool moved, land_merge(work_.origin.branch, update.before, update.after, record));
  if (!moved) return Error(Code::GitFailed, work_.origin.branch + " has moved meanwhile");
  return push_report(update.ref);
}

Result<std::string> ServedRepository::receive_pack(int request_fd,
                                                   const std::function<Status()>& still_leased,
                                                   const RecordMerge& record) const {
  std::string first(kMaxPushCommandBytes, '\0');
  first.resize(
      static_cast<std::size_t>(std::max<ssize_t>(::pread(request_fd, first.data(), first.size(), 0), 0)));
  std::size_t pack_at = 0;
  EZ_ASSIGN(const std::vector<RefUpdate> updates, read_push_commands(first, &pack_at));
  if (work_.origin.of_goal && !work_.merge_commit.empty() && updates.size() == 1 &&
      !updates[0].before.empty() && updates[0].ref == std::string(kBranchRefs) + work_.origin.branch)
    return land_pushed(request_fd, pack_at, updates[0], record);
  EZ_ASSIGN(const FileLock lock, lock_branches(git_));
  EZ_TRY(check_updates(updates, lock));
  // receive-pack names such a lock only in its report.
  (void)clear_orphaned_lock(git_, git_.common_dir() + "/HEAD.lock");
  for (const RefUpdate& update : updates)
    (void)clear_orphaned_lock(git_, git_.common_dir() + "/" + update.ref + ".lock");
  const bool merges = !work_.merge_commit.empty();
  // After a conflict the branch is only made, for the person who settles it.
  EZ_ASSIGN(const bool lands,
            merges && !updates.empty() ? is_new_head(updates.front()) : Result<bool>(false));
  const std::string branch = lands ? updates.front().ref.substr(kBranchRefs.size()) : "";
  if (lands) EZ_TRY(replicate_merge(request_fd, pack_at, updates.front().after));
  EZ_TRY(lands ? record(branch, updates.front().after) : still_leased());
  GitCall call = service_call(git_, "receive-pack",
                              {"receive.fsckObjects=true", "receive.autogc=false",
                               "receive.denyCurrentBranch=refuse", "core.alternateRefsCommand=true",
                               std::string("receive.denyNonFastForwards=") + (merges ? "true" : "false")});
  call.input_fd = request_fd;
  call.lock = &lock;
  auto received = git_.run(call);
  if (lands && (!received.ok() || !read_push_report(received->out).ok())) {
    [[maybe_unused]] const Status taken_back = record(branch, "");
  }
  EZ_ASSIGN(ProcessOutcome outcome, std::move(received));
  if (outcome.exit_code != 0 || outcome.out.find("unpack ok") == std::string::npos)
    return Error(Code::GitFailed, "the server's git does not take the work: " + outcome.err.substr(0, 600));
  if (!read_push_report(outcome.out).ok()) return std::move(outcome.out);
  if (lands && work_.origin.of_goal)
    drop_squashed_branches(git_, own_task_branches(branch), updates.front().after, lock);
  if (lands) drop_merged_branches(git_, own_task_branches(branch), updates.front().after, lock);
  EZ_TRY(mirrors_.keep(git_, {updates.front().after}, MirrorScope::kRefs));
  return std::move(outcome.out);
}

}  // namespace ez::agents
