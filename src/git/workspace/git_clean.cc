#include "git/workspace/git_clean.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <ctime>
#include <filesystem>

#include "git/workspace/file_lock.h"
#include "git/workspace/git_run_branch.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kLockWait{60};

struct Ref {
  std::string name;  // below refs/
  std::string commit;
  std::int64_t committed_s = 0;
  std::string checked_out_at;
};

Result<std::vector<Ref>> all_branches(const Git& git) {
  GitCall call;
  call.arguments = {"for-each-ref",
                    "--format=%(objectname) %(committerdate:unix) %(refname)%00%(worktreepath)%00",
                    "refs/heads", "refs/remotes", "refs/tags"};
  call.max_output_bytes = 256 * 1024 * 1024;
  EZ_ASSIGN(const std::string text, git.text(call));
  std::vector<Ref> refs;
  for (std::size_t at = 0; at < text.size();) {  // "<commit> <time> refs/…", NUL, folder, NUL, line end
    const std::size_t end = text.find('\0', at);
    const std::size_t last = end == std::string::npos ? end : text.find('\0', end + 1);
    if (last == std::string::npos) break;
    const std::string line = text.substr(at, end - at);
    const std::size_t first = line.find(' ');
    const std::size_t second = line.find(' ', first + 1);
    if (second != std::string::npos) {
      Ref ref{line.substr(second + 1 + std::string_view("refs/").size()), line.substr(0, first), 0,
              text.substr(end + 1, last - end - 1)};
      std::from_chars(line.data() + first + 1, line.data() + second, ref.committed_s);
      refs.push_back(std::move(ref));
    }
    at = std::min(last + 2, text.size());
  }
  return refs;
}

// A folder may be out of sight for a while only (another machine, another mount); a worker that misses its
// record makes it anew (workspace_commit.cc).
Status drop_stale_records(const Git& git, std::int64_t age_s) {
  const std::string folder = git.common_dir() + "/worktrees";
  std::error_code failed;
  std::filesystem::directory_iterator entry(folder, failed);
  std::vector<std::string> stale;
  for (; !failed && entry != std::filesystem::directory_iterator(); entry.increment(failed)) {
    const std::string record = entry->path().string();
    if (!entry->path().filename().string().starts_with("ez-")) continue;
    auto place = read_file(record + "/gitdir", 64 * 1024);
    if (!place.ok()) continue;
    while (place->ends_with('\n')) place->pop_back();
    struct stat info {};
    const bool there = ::lstat(place->substr(0, place->rfind('/')).c_str(), &info) == 0 || errno != ENOENT;
    if (there || ::lstat(record.c_str(), &info) != 0 || std::time(nullptr) - info.st_mtime < age_s) continue;
    stale.push_back(record);
  }
  if (stale.empty()) return {};
  EZ_ASSIGN(const FileLock lock, git.lock_branches(kLockWait));
  for (const std::string& record : stale) EZ_TRY(remove_tree(record));
  return {};
}

// How many commits of one are in none of the others, each of which is a line "^<commit>".
Result<std::int64_t> commits_beside(const Git& git, const std::string& commit, const std::string& others) {
  GitCall call;
  call.arguments = {"rev-list", "--count", "--stdin"};
  call.input = others + commit + "\n";
  EZ_ASSIGN(const std::string text, git.text(call));
  std::int64_t count = 0;
  std::from_chars(text.data(), text.data() + text.size(), count);
  return count;
}

}  // namespace

Result<std::vector<CleanBranch>> clean_branches(const CleanRequest& request) {
  EZ_ASSIGN(const Git git, Git::open(request.repository));
  if (!request.dry_run) EZ_TRY(drop_stale_records(git, request.record_age_s));
  EZ_ASSIGN(const std::vector<Ref> refs, all_branches(git));
  constexpr std::string_view kHeads = "heads/";
  std::string others;  // of people
  std::vector<const Ref*> own;
  for (const Ref& ref : refs) {
    const bool is_own =
        ref.name.starts_with(kHeads) && !run_of_branch(ref.name.substr(kHeads.size())).empty();
    if (is_own) {
      own.push_back(&ref);
    } else {
      others += "^" + ref.commit + "\n";
    }
  }
  std::vector<CleanBranch> out;
  for (const Ref* ref : own) {
    CleanBranch branch{ref->name.substr(kHeads.size()), ref->commit, 0, false, ""};
    if (request.live_runs.contains(run_of_branch(branch.name))) {
      branch.why = "its run is not over";
    } else if (!ref->checked_out_at.empty()) {
      branch.why = "it is checked out at " + ref->checked_out_at;
    } else if (branch.name.ends_with(kNotTakenSuffix) &&
               std::time(nullptr) - ref->committed_s >= kNotTakenAgeS) {
      EZ_ASSIGN(branch.commits, commits_beside(git, ref->commit, others));
    } else if (std::time(nullptr) - ref->committed_s < request.older_than_s) {
      branch.why = "it is new";
    } else {
      EZ_ASSIGN(branch.commits, commits_beside(git, ref->commit, others));
      if (branch.commits > 0 && !request.unmerged) branch.why = "its work is in no other branch";
    }
    branch.removed = branch.why.empty();
    if (branch.removed && !request.dry_run) {
      EZ_ASSIGN(const FileLock lock, git.lock_branches(kLockWait));
      EZ_ASSIGN(const bool gone, git.move_branch(branch.name, "", branch.commit, "ez: clean", lock));
      if (!gone) branch.why = "somebody moved it just now";
      branch.removed = gone;
    }
    out.push_back(std::move(branch));
  }
  return out;
}

}  // namespace ez::agents
