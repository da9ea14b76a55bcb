#include "git/mirror/mirror_replica.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "git/mirror/borrowing.h"

namespace ez::agents {
namespace {

// The keeper must not judge by an outdated folder, and leaves one that was just used. False: that is not
// enough, as for a joint repository whose lenders are unknown.
bool shield_from_keeper(const std::string& root, const std::string& name) {
  const std::string folder = root + "/" + name;
  if (name.starts_with("joint-") && ::access((folder + "/objects/info/alternates").c_str(), F_OK) != 0)
    return false;
  return ::utimensat(AT_FDCWD, folder.c_str(), nullptr, 0) == 0 || errno == ENOENT;
}

}  // namespace

std::shared_ptr<ReplicatedMirror> MirrorReplica::find(const std::string& folder) {
  const std::filesystem::path path(folder);
  const std::string name = path.filename().string();
  std::error_code failed;
  if (!is_mirror_name(name) ||
      (folder != root_ + "/" + name && !std::filesystem::equivalent(path.parent_path(), root_, failed)))
    return nullptr;
  const std::lock_guard lock(mutex_);
  auto& mirror = mirrors_[name];
  if (!mirror) mirror = std::make_shared<ReplicatedMirror>(store_, root_, name, stopping_);
  return mirror;
}

Status MirrorReplica::restore(const std::string& folder) {
  const auto mirror = find(folder);
  if (!mirror) return {};
  Status done = mirror->restore();
  const std::string name = std::filesystem::path(folder).filename();
  const std::lock_guard lock(mutex_);
  unrestored_.erase(name);
  if (!done.ok() && !stopping_.cancelled()) unrestored_.emplace(name, done.error());
  return done;
}

std::map<std::string, Error> MirrorReplica::unrestored() {
  const std::lock_guard lock(mutex_);
  return unrestored_;
}

Status MirrorReplica::keep(const std::string& folder, const std::vector<std::string>& commits,
                           MirrorScope scope) {
  const auto mirror = find(folder);
  return mirror ? mirror->keep(commits, scope) : Status();
}

Status MirrorReplica::forget(const std::string& folder) {
  const auto mirror = find(folder);
  return mirror ? mirror->forget() : Status();
}

Status MirrorReplica::synchronize() {
  auto listed = store_.mirrors();
  // A full store must not pass for the failure of one mirror.
  if (!listed.ok() && listed.error().code() == Code::DiskFull)
    return Error(Code::ClusterUnreachable, listed.error().message());
  EZ_ASSIGN(std::vector<std::string> names, std::move(listed));
  const std::set<std::string> stored(names.begin(), names.end());
  std::error_code failed;
  for (std::filesystem::directory_iterator at(root_, failed), end; !failed && at != end;
       at.increment(failed)) {
    if (std::string name = at->path().filename().string(); !stored.contains(name))
      names.push_back(std::move(name));
  }
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(unrestored_, [&](const auto& one) { return std::ranges::count(names, one.first) == 0; });
  }
  // Joint repositories borrow from the others.
  std::partition(names.begin(), names.end(),
                 [](const std::string& name) { return !name.starts_with("joint-"); });
  Status first;
  std::map<std::string, Error> failures;
  for (const std::string& name : names) {
    if (stopping_.cancelled()) return Error(Code::ShuttingDown, "the server stops");
    Status done = restore(root_ + "/" + name);
    if (done.ok()) done = keep(root_ + "/" + name, {}, MirrorScope::kAll);
    if (first.ok()) first = done;
    if (!done.ok()) failures.emplace(name, done.error());
  }
  for (const auto& [name, error] : failures) {
    if (!shield_from_keeper(root_, name))
      return Error(error.retry() ? Code::ClusterUnreachable : Code::RepositoryInvalid,
                   "no mirror is removed until " + name + " is restored: " + error.to_string());
  }
  return first;
}

Status MirrorReplica::compact(std::int64_t oldest_run_ms) {
  std::unique_lock lock(mutex_);
  std::erase_if(mirrors_,
                [](const auto& one) { return one.second.use_count() == 1 && !one.second->is_stored(); });
  const auto all = mirrors_;
  lock.unlock();
  Status first;
  for (const auto& [name, mirror] : all) {
    if (stopping_.cancelled()) break;
    const Status done = mirror->compact(oldest_run_ms);
    if (first.ok() && !done.ok()) first = done.error().in(name);
  }
  return first;
}

}  // namespace ez::agents
