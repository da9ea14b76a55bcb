#include "git/workspace/git_clean.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <ctime>
#include <filesystem>

#include <span>
#include <unordered_map>
#include "base/split.h"
#include "git/workspace/file_lock.h"
#include "git/workspace/git_run_branch.h"
#include "git/workspace/goal_branch.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kLockWait{60};
constexpr std::size_t kRemovalsPerLock = 200;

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

// Sets how many commits of each branch are in none of the others, each of which is a line "^<commit>".
Status count_commits_beside(const Git& git, const std::vector<CleanBranch*>& branches, std::string others) {
  if (branches.empty()) return {};
  GitCall call;
  call.arguments = {"rev-list", "--parents", "--topo-order", "--reverse", "--stdin"};
  call.input = std::move(others);
  call.max_output_bytes = 256 * 1024 * 1024;
  for (const CleanBranch* branch : branches) call.input += branch->commit + "\n";
  EZ_ASSIGN(const std::string text, git.text(call));
  std::unordered_map<std::string, std::size_t> numbers;
  std::vector<std::vector<std::size_t>> parents;
  for (const std::string& line : split_ended(text, '\n')) {
    std::vector<std::size_t> own;
    for (const std::string& id : split_between(line, ' ')) {
      if (const auto parent = numbers.find(id); parent != numbers.end()) own.push_back(parent->second);
    }
    numbers.emplace(line.substr(0, line.find(' ')), parents.size());
    parents.push_back(std::move(own));
  }
  std::vector<const CleanBranch*> counted_for(parents.size());
  for (CleanBranch* branch : branches) {
    const auto tip = numbers.find(branch->commit);
    if (tip == numbers.end()) continue;
    for (std::vector<std::size_t> open{tip->second}; !open.empty();) {
      const std::size_t commit = open.back();
      open.pop_back();
      if (std::exchange(counted_for[commit], branch) == branch) continue;
      ++branch->commits;
      open.insert(open.end(), parents[commit].begin(), parents[commit].end());
    }
  }
  return {};
}

Status discount_applied(const Git& git, const CleanRequest& request,
                        const std::vector<CleanBranch*>& branches, std::string others) {
  std::map<CleanBranch*, CleanBranch> applied;
  std::vector<CleanBranch*> counted;
  for (CleanBranch* branch : branches) {
    const auto found = request.applied_as.find(branch->commit);
    if (found == request.applied_as.end()) continue;
    EZ_ASSIGN(std::string commit, git.commit_of(found->second));
    if (commit.empty()) continue;
    counted.push_back(&applied[branch]);
    counted.back()->commit = std::move(commit);
  }
  EZ_TRY(count_commits_beside(git, counted, std::move(others)));
  for (const auto& [branch, commit] : applied) {
    if (commit.commits == 0) branch->commits = 0;
  }
  return {};
}

Status remove_branches(const Git& git, std::span<CleanBranch* const> branches) {
  EZ_ASSIGN(const FileLock lock, git.lock_branches(kLockWait));
  GitCall call;
  call.arguments = {"update-ref", "--no-deref", "--stdin"};
  call.lock = &lock;
  for (const CleanBranch* branch : branches)
    call.input += "delete refs/heads/" + branch->name + " " + branch->commit + "\n";
  if (git.text(call).ok()) return {};
  for (CleanBranch* branch : branches) {  // it was all or none
    EZ_ASSIGN(branch->removed, git.move_branch(branch->name, "", branch->commit, "ez: clean", lock));
    if (!branch->removed) branch->why = "somebody moved it just now";
  }
  return {};
}

bool is_given_up(const CleanRequest& request, const std::string& branch, std::int64_t age_s) {
  return (request.not_taken && branch.ends_with(kNotTakenSuffix) && age_s >= kNotTakenAgeS) ||
         (request.is_abandoned && request.is_abandoned(run_of_branch(branch), std::chrono::seconds(age_s)));
}

}  // namespace

Result<std::vector<CleanBranch>> clean_branches(const CleanRequest& request) {
  EZ_ASSIGN(const Git git, Git::open(request.repository));
  if (!request.dry_run) EZ_TRY(drop_stale_records(git, request.record_age_s));
  if (!request.dry_run) EZ_TRY(finish_landings(git));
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
  std::vector<CleanBranch> out(own.size());
  std::vector<CleanBranch*> due;
  for (std::size_t i = 0; i < own.size(); ++i) {
    CleanBranch& branch = out[i] = {own[i]->name.substr(kHeads.size()), own[i]->commit, 0, false, ""};
    const std::int64_t age_s = std::time(nullptr) - own[i]->committed_s;
    if (request.live_runs.contains(run_of_branch(branch.name))) {
      branch.why = "its run is not over";
    } else if (!own[i]->checked_out_at.empty()) {
      branch.why = "it is checked out at " + own[i]->checked_out_at;
    } else if (is_given_up(request, branch.name, age_s)) {
      branch.removed = true;
    } else if (age_s < request.older_than_s) {
      branch.why = "it is new";
    }
    if (branch.why.empty()) due.push_back(&branch);
  }
  EZ_TRY(count_commits_beside(git, due, others));
  EZ_TRY(discount_applied(git, request, due, std::move(others)));
  for (CleanBranch* branch : due) {
    branch->removed = branch->removed || branch->commits == 0 || request.unmerged;
    if (!branch->removed) branch->why = "its work is in no other branch";
  }
  std::erase_if(due, [&request](const CleanBranch* branch) { return request.dry_run || !branch->removed; });
  for (std::size_t at = 0; at < due.size(); at += kRemovalsPerLock)
    EZ_TRY(remove_branches(git, std::span(due).subspan(at, std::min(kRemovalsPerLock, due.size() - at))));
  return out;
}

}  // namespace ez::agents
