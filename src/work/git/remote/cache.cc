#include "git/remote/cache.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "git/mirror/bare.h"
#include "git/workspace/linked_content.h"
#include "git/workspace/spool.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSharedCommits = 64;  // that the server is told of
constexpr std::chrono::hours kCacheAge{30 * 24};
constexpr std::chrono::seconds kPushPause{1};
constexpr int kMaxPushes = 30;

// Files in the cache's git directory.
constexpr const char* kSharedFile = "ez-shared";      // commits that both sides have, newest first
constexpr const char* kCompleteFile = "ez-complete";  // one whose large files and submodules are here
constexpr const char* kTaggedFile = "ez-tagged";      // the start whose tags were taken last

std::string cache_folder(const std::string& folder, const std::string& id) {
  return folder + "-" + object_format(id) + ".git";
}

std::string branch_of_ref(const std::string& ref) {
  return ref.substr(std::string_view("refs/heads/").size());
}

Result<std::vector<std::string>> missing_objects(const Git& git, const std::vector<std::string>& ids) {
  std::vector<std::string> missing;
  if (ids.empty()) return missing;
  GitCall call;
  call.arguments = {"cat-file", "--batch-check"};
  call.input = join_lines(ids);
  EZ_ASSIGN(const std::string said, git.text(call));
  for (const std::string& line : split_lines(said)) {
    if (line.ends_with(" missing")) missing.push_back(line.substr(0, line.find(' ')));
  }
  return missing;
}

}  // namespace

Result<RepositoryCache> RepositoryCache::open(const std::string& folder, const std::string& base,
                                              const RepositoryClient& server) {
  const auto tagged = read_file(cache_folder(folder, base) + "/" + kTaggedFile, base.size());
  EZ_ASSIGN(protocol::RepositoryState state, server.state(!tagged.ok() || *tagged != base));
  EZ_ASSIGN(Git git, open_bare(cache_folder(folder, state.tip), state.tip, true));
  ::utimensat(AT_FDCWD, git.common_dir().c_str(), nullptr, 0);
  RepositoryCache cache(std::move(git), std::move(state), server);
  EZ_TRY(cache.fill());
  return cache;
}

void RepositoryCache::sweep(const std::string& root) {
  std::error_code failed, unknown;
  const auto oldest = std::filesystem::file_time_type::clock::now() - kCacheAge;
  for (std::filesystem::directory_iterator entry(root, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    if (entry->path().extension() != ".git" || entry->last_write_time(unknown) > oldest || unknown) continue;
    // Half of one must not be taken for a cache.
    if (remove_tree(root + "/.old").ok()) std::filesystem::rename(entry->path(), root + "/.old", unknown);
  }
  [[maybe_unused]] const Status best_effort = remove_tree(root + "/.old");
}

Status RepositoryCache::fill() const {
  EZ_ASSIGN(const FileLock lock, lock_transfers(git_));
  EZ_TRY(write_git_file(git_, "info/exclude", state_.exclude));
  EZ_TRY(write_git_file(git_, "info/attributes", state_.attributes));
  if (state_.large_files) EZ_TRY(make_folders(large_files_folder(git_)));
  EZ_TRY(fetch_commits());
  const std::string complete = read_git_file(git_, kCompleteFile);
  EZ_ASSIGN(const bool whole, fetch_linked(is_object_id(complete) ? complete : "", state_.tip, 0));
  if (whole) EZ_TRY(write_git_file(git_, kCompleteFile, state_.tip));
  if (!state_.merge_commit.empty()) EZ_TRY(fetch_linked(state_.tip, state_.merge_commit, 0));
  for (const std::string& commit : state_.queued_commits) {
    if (commit != state_.merge_commit) EZ_TRY(fetch_linked(state_.tip, commit, 0));
  }
  for (const auto& [ref, id] : state_.refs) {
    if (ref.starts_with(state_.task_refs())) EZ_TRY(fetch_linked(state_.tip, id, 0));
  }
  EZ_TRY(take_refs());
  return write_git_file(git_, kTaggedFile, state_.base);
}

Status RepositoryCache::fetch_commits() const {
  std::vector<std::string> commits{state_.tip, state_.base};
  if (!state_.merge_commit.empty()) commits.push_back(state_.merge_commit);
  const std::vector<std::string> shared = split_lines(read_git_file(git_, kSharedFile));
  std::set<std::string> needed(commits.begin(), commits.end());
  needed.insert(state_.queued_commits.begin(), state_.queued_commits.end());
  for (const auto& [ref, id] : state_.refs) needed.insert(id);
  for (const std::string& id : shared) needed.erase(id);
  EZ_ASSIGN(const auto wants, missing_objects(git_, {needed.begin(), needed.end()}));
  if (!wants.empty()) {
    std::vector<std::string> shallow = split_lines(read_git_file(git_, "shallow"));
    // What is here keeps its history: another run may need it for a merge.
    EZ_ASSIGN(const auto ends, missing_objects(git_, state_.shallow));
    for (const std::string& id : ends) {
      if (std::find(shallow.begin(), shallow.end(), id) == shallow.end()) shallow.push_back(id);
    }
    EZ_TRY(write_git_file(git_, "shallow", join_lines(shallow)));
    shallow.insert(shallow.end(), state_.shallow.begin(), state_.shallow.end());
    EZ_ASSIGN(const UniqueFd pack, open_spool(git_.common_dir()));
    EZ_TRY(server_.fetch(fetch_request(wants, shared, shallow), false, pack));
    EZ_TRY(read_pack(git_, pack.get(), &server_.cancellation()));
  }
  return needed.empty() ? Status() : remember(commits);
}

Status RepositoryCache::remember(const std::vector<std::string>& commits) const {
  std::vector<std::string> shared = split_lines(read_git_file(git_, kSharedFile));
  for (const std::string& commit : commits) {
    std::erase(shared, commit);
    shared.insert(shared.begin(), commit);
  }
  shared.resize(std::min(shared.size(), kMaxSharedCommits));
  return write_git_file(git_, kSharedFile, join_lines(shared));
}

Result<bool> RepositoryCache::fetch_linked(const std::string& before, const std::string& commit,
                                           int depth) const {
  if (before == commit || depth > kMaxModuleDepth) return true;
  EZ_ASSIGN(const LinkedContent linked, find_linked(git_, before, commit));
  bool whole = true;
  for (const std::string& id : linked.large) {
    if (has_large_file(git_, id)) continue;
    EZ_ASSIGN(const UniqueFd file, open_spool(git_.common_dir()));
    const Status got = server_.get_large(id, file);
    if (!got.ok() && got.error().code() != Code::BlobNotFound) return got.error();
    if (got.ok()) EZ_TRY(keep_large_file(git_, id, file.get()));
    whole = whole && got.ok();
  }
  std::set<std::string> modules;
  for (const auto& [path, id] : linked.modules) {
    if (modules.size() < kMaxModules) modules.insert(id);
  }
  EZ_ASSIGN(const auto wants, missing_objects(git_, {modules.begin(), modules.end()}));
  for (const std::string& id : wants) {
    EZ_ASSIGN(const UniqueFd pack, open_spool(git_.common_dir()));
    const Status got = server_.fetch(fetch_request({id}, {}, {id}), true, pack);
    if (got.ok()) {
      EZ_TRY(read_pack(git_, pack.get(), &server_.cancellation()));
      continue;
    }
    if (got.error().message().find("not our ref") == std::string::npos) return got.error();
    modules.erase(id);
    whole = false;
  }
  for (const std::string& id : modules) {
    EZ_ASSIGN(const bool inner, fetch_linked("", id, depth + 1));
    whole = whole && inner;
  }
  return whole;
}

Result<std::map<std::string, std::string>> RepositoryCache::task_branches(const FileLock&) const {
  EZ_ASSIGN(
      const std::string listed,
      git_.text({"for-each-ref", "--format=%(if)%(worktreepath)%(then)%(else)%(objectname) %(refname)%(end)",
                 state_.task_refs() + "*"}));
  std::map<std::string, std::string> branches;
  for (const std::string& line : split_lines(listed))
    branches[line.substr(line.find(' ') + 1)] = line.substr(0, line.find(' '));
  return branches;
}

Status RepositoryCache::take_refs() const {
  if (state_.refs.empty()) return {};
  EZ_ASSIGN(const FileLock lock, lock_branches(git_));
  EZ_ASSIGN(auto here, task_branches(lock));
  GitCall needed, names;
  for (const auto& [ref, id] : state_.refs) {
    if (read_git_file(git_, ref) == id + "\n") continue;
    const bool is_name = ref.starts_with("refs/tags/") || ref.starts_with("refs/remotes/");
    (is_name ? names : needed).input += "update " + ref + " " + id + "\n";
    // Work that never reached the server, under a name that was given out again.
    if (const std::string& own = here[ref]; !own.empty() && own != id)
      needed.input += "update " + ref + "-kept-" + own.substr(0, 10) + " " + own + "\n";
  }
  needed.arguments = names.arguments = {"update-ref", "--stdin"};
  needed.lock = names.lock = &lock;
  if (!needed.input.empty()) EZ_TRY(git_.text(needed));
  if (!names.input.empty()) EZ_TRY(git_.run(names));  // a tag a/b where a was one stops no work
  return {};
}

Result<bool> RepositoryCache::push(const std::vector<RefUpdate>& updates) const {
  std::vector<std::string> revisions{"^" + state_.tip};
  if (!state_.merge_commit.empty()) revisions.push_back("^" + state_.merge_commit);
  for (const std::string& commit : state_.queued_commits) revisions.push_back("^" + commit);
  for (const RefUpdate& update : updates) revisions.push_back(update.after);
  EZ_ASSIGN(const auto large, find_new_large(git_, revisions));
  for (const std::string& id : large) EZ_TRY(server_.put_large(id, large_file_path(git_, id)));
  EZ_ASSIGN(const UniqueFd request, open_spool(git_.common_dir()));
  EZ_TRY(append_bytes(request.get(), push_commands(updates)));
  EZ_TRY(write_pack(git_, revisions, true, request.get()));
  for (int tries = 1;; ++tries) {
    const Status pushed = server_.push(request);
    if (pushed.ok()) return true;
    // It may have arrived all the same, and then whole.
    EZ_ASSIGN(protocol::RepositoryState now, server_.state(false));
    now.refs.emplace_back("refs/heads/" + now.run_branch, now.run_head);
    for (const RefUpdate& update : updates) {
      if (const std::string id = now.id_of(update.ref); id != update.before) return id == update.after;
    }
    const bool passing = is_passing_failure(pushed.error()) || pushed.error().code() == Code::RepositoryBusy;
    if (!passing || tries == kMaxPushes || server_.cancellation().wait_for(kPushPause)) return pushed.error();
  }
}

Status RepositoryCache::give_branches() const {
  std::map<std::string, std::string> branches;
  {
    EZ_ASSIGN(const FileLock lock, lock_branches(git_));
    EZ_ASSIGN(branches, task_branches(lock));
  }
  std::vector<RefUpdate> updates;
  for (const auto& [ref, id] : branches) {
    if (state_.id_of(ref) != id) updates.push_back({ref, state_.id_of(ref), id});
  }
  if (!updates.empty()) {
    EZ_ASSIGN(const bool taken, push(updates));
    if (!taken)
      return Error(Code::GitFailed, "somebody else has changed " + state_.branch + " at the server");
  }
  const auto lock = lock_branches(git_);
  if (!lock.ok()) return {};
  for (const auto& [ref, id] : branches) {
    [[maybe_unused]] const auto best_effort =
        git_.move_branch(branch_of_ref(ref), "", id, "ez: given back", *lock);
  }
  return {};
}

Result<bool> RepositoryCache::give_merge(const std::string& head) const {
  if (head == state_.run_head) return true;
  return push({{"refs/heads/" + state_.run_branch, state_.run_head, head}});
}

}  // namespace ez::agents
