#include "git/mirror/repository_upkeep.h"

#include <unistd.h>

#include <filesystem>

#include "base/thread_name.h"
#include "git/mirror/packing.h"
#include "git/workspace/git_clean.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kUpkeepDelay{1};  // the merge that brought a repository here ends first
constexpr std::chrono::seconds kUpkeepPause{60};
constexpr std::chrono::hours kCleaningPause{24};
constexpr std::chrono::hours kWatchedFor{1};  // after its last use
constexpr std::chrono::seconds kMergedBranchAge = std::chrono::days(30);
constexpr std::size_t kMaxWatched = 10'000;
constexpr std::size_t kMaxStartNotes = 200'000;

bool is_older_than(const std::string& path, std::chrono::milliseconds age) {
  std::error_code failed;
  const auto written = std::filesystem::last_write_time(path, failed);
  return !failed && std::chrono::duration_cast<std::chrono::milliseconds>(
                        std::filesystem::file_time_type::clock::now() - written) >= age;
}

}  // namespace

void RepositoryUpkeep::start(UpkeepOptions options) {
  const std::lock_guard lock(mutex_);
  if (stopping_.cancelled() || thread_.joinable()) return;
  options_ = std::move(options);
  thread_ = std::thread([this] { work(); });
}

void RepositoryUpkeep::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_.cancel();
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void RepositoryUpkeep::note(const std::string& repository) {
  const std::lock_guard lock(mutex_);
  if (!watched_.contains(repository)) {
    if (watched_.size() >= kMaxWatched) return;
    has_new_ = true;
    changed_.notify_all();
  }
  watched_[repository].used = Time::clock::now();
}

std::map<std::string, RepositoryUpkeep::Watched> RepositoryUpkeep::wait_for_pass() {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, kUpkeepPause, [this] { return has_new_ || stopping_.cancelled(); });
  changed_.wait_for(lock, kUpkeepDelay, [this] { return stopping_.cancelled(); });
  has_new_ = false;
  std::erase_if(watched_, [](const auto& one) { return Time::clock::now() - one.second.used > kWatchedFor; });
  return watched_;
}

void RepositoryUpkeep::work() {
  name_thread("ez-git-upkeep");
  for (bool first = true;; first = false) {
    for (const auto& [repository, watched] : wait_for_pass()) {
      if (!stopping_.cancelled())
        report(repository, tend_branches(repository, watched.clean_at <= Time::clock::now()));
    }
    if (stopping_.cancelled()) return;
    if (options_.before_packing) options_.before_packing();
    pack_all(first);
  }
}

Status RepositoryUpkeep::tend_branches(const std::string& repository, bool cleans) {
  if (::access(repository.c_str(), F_OK) != 0) return {};
  const bool is_own = repository.starts_with(options_.root + "/");
  UniqueFd turn;
  if (is_own) {
    EZ_ASSIGN(turn, lock_packing(options_.root));
  }
  EZ_ASSIGN(const Git git, Git::open(repository));
  const AskUse ask = [&] { return options_.use ? options_.use(repository) : RepositoryUse(); };
  if (cleans) {
    report(repository, clean(git, is_own, ask));
    const std::lock_guard lock(mutex_);
    watched_[repository].clean_at = Time::clock::now() + kCleaningPause;
  }
  if (options_.use) EZ_TRY(pack_run_refs(git, ask));
  return is_own ? index_commits(git, &stopping_) : Status();
}

Status RepositoryUpkeep::clean(const Git& git, bool is_own, const AskUse& ask) const {
  EZ_ASSIGN(RepositoryUse use, ask());
  const auto is_gone = [&](const std::string& run) {
    return is_own && options_.is_kept && !stopping_.cancelled() && !options_.is_kept(run);
  };
  CleanRequest request;
  request.repository = git.common_dir();
  request.live_runs = std::move(use.live_runs);
  request.older_than_s = request.record_age_s = kMergedBranchAge.count();
  request.not_taken = is_own;
  request.is_abandoned = [&](const std::string& run, std::chrono::seconds age) {
    return age >= options_.keep_unmerged && is_gone(run);
  };
  EZ_TRY(clean_branches(request));
  const std::string notes = git.common_dir() + "/ez-starts";
  for (const std::string& name : list_files(notes, kMaxStartNotes).files) {
    const std::string path = notes + "/" + name;
    if (is_older_than(path, options_.keep_unmerged) && is_gone(name.substr(0, name.find('-'))))
      ::unlink(path.c_str());
  }
  return {};
}

void RepositoryUpkeep::pack_all(bool idle_too) const {
  std::error_code failed;
  for (std::filesystem::directory_iterator at(options_.root, failed), end;
       !failed && at != end && !stopping_.cancelled(); at.increment(failed)) {
    const std::string folder = at->path().string();
    if (folder.ends_with(".git") && (idle_too || !is_older_than(folder, kWatchedFor)))
      report(folder, pack_objects(folder, Packing::kWhenDue, &stopping_));
  }
}

void RepositoryUpkeep::report(const std::string& repository, const Status& status) const {
  if (status.ok() || status.error().code() == Code::RepositoryBusy || stopping_.cancelled()) return;
  if (options_.failed) options_.failed(repository, status.error());
}

}  // namespace ez::agents
