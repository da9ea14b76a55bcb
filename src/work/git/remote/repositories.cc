#include "git/remote/repositories.h"

#include <algorithm>

#include "base/sha256.h"
#include "config/repository_source.h"
#include "git/remote/cache.h"
#include "git/remote/served_repository.h"
#include "git/workspace/git_diff.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxLocated = 1024;
constexpr int kMaxRemoteMerges = 8;  // the branch moved under us that often
constexpr std::size_t kMaxStrayText = 500;

// What it cost and made stays on record.
void turn_into_failure(protocol::TaskResult& result, const Error& error) {
  result.outcome = protocol::Outcome::kFailed;
  result.error_code = error.name();
  result.error_message = error.message();
}

bool may_be_merged(const protocol::TaskResult& result) {
  return result.outcome == protocol::Outcome::kSucceeded || result.outcome == protocol::Outcome::kConflict;
}

Status check_scope(const protocol::WorkItem& item, const protocol::TaskResult& result) {
  const std::vector<std::string>& names = item.workspace.repositories;
  if (names.empty() || result.commit.empty() || !may_be_merged(result)) return {};
  EZ_ASSIGN(const Git git, Git::open_dir(item.workspace.repository));
  // All that the merge would bring, also what the attempt took over from an earlier one.
  const auto& place = item.workspace;
  const RunOrigin origin{item.run, place.run_branch, place.run_head, place.base, place.run_created_ms};
  EZ_ASSIGN(const RunBranch branch, find_run_branch(git, origin));
  EZ_ASSIGN(const std::string tip, run_start(git, origin, branch));
  EZ_ASSIGN(const std::string start, git.text({"merge-base", tip, result.commit}));
  EZ_ASSIGN(const auto changes, diff_trees(git, start, result.commit));
  std::string stray, folders;
  for (const Change& change : changes) {
    const auto holds_it = [&change](const std::string& name) { return change.path.starts_with(name + "/"); };
    if (stray.size() < kMaxStrayText && std::none_of(names.begin(), names.end(), holds_it))
      stray += " " + change.path;
  }
  if (stray.empty()) return {};
  for (const std::string& name : names) folders += " " + name + "/";
  return Error(Code::ChangeOutside, "the task works in" + folders + " and changed" + stray);
}

protocol::TaskResult work_in_scope(const protocol::WorkItem& item, const Repositories::Work& work) {
  protocol::TaskResult result = work(item);
  if (item.kind == protocol::WorkKind::kMerge) return result;
  if (const Status inside = check_scope(item, result); !inside.ok()) {
    turn_into_failure(result, inside.error());
    result.findings = "Commit " + result.commit + " was not taken: " + result.error_message;
  }
  return result;
}

protocol::WorkItem item_in_cache(protocol::WorkItem item, const RepositoryCache& cache) {
  const protocol::RepositoryState& state = cache.state();
  item.workspace.repository = cache.git().common_dir();
  item.workspace.base = state.base;
  item.workspace.run_branch = item.merge.into = state.run_branch;
  item.workspace.run_head = state.tip;
  item.workspace.branch = state.branch;
  item.merge.commit = state.merge_commit;
  return item;
}

Result<protocol::TaskResult> execute_in_cache(const protocol::WorkItem& item, const std::string& folder,
                                              const RepositoryClient& server,
                                              const Repositories::Work& work) {
  EZ_ASSIGN(const auto cache, RepositoryCache::open(folder, item.workspace.base, server));
  protocol::TaskResult result = work_in_scope(item_in_cache(item, cache), work);
  if (item.workspace.mode != "write") return result;
  const Status given = cache.give_branches();
  if (given.ok() || result.commit.empty()) return result;
  if (may_be_merged(result))
    turn_into_failure(
        result, given.error().in("the work stays on " + result.branch + " of " + cache.git().common_dir()));
  result.branch.clear();
  result.commit.clear();
  return result;
}

Result<protocol::TaskResult> merge_in_cache(const protocol::WorkItem& item, const std::string& folder,
                                            const RepositoryClient& server, const Repositories::Work& work) {
  std::int64_t spent = 0;
  for (int round = 1;; ++round) {
    EZ_ASSIGN(const auto cache, RepositoryCache::open(folder, item.workspace.base, server));
    protocol::TaskResult result = work(item_in_cache(item, cache));
    result.cost_microusd += spent;
    spent = result.cost_microusd;
    if (!may_be_merged(result) || result.head.empty() || item.merge.final_check) return result;
    if (cache.state().run_branch != item.merge.into) result.into = cache.state().run_branch;
    // After a conflict this is the tip: who settles it needs the branch.
    const auto taken = cache.give_merge(result.head);
    if (taken.ok() && *taken) return result;
    if (taken.ok() && round < kMaxRemoteMerges) continue;
    turn_into_failure(result, taken.ok() ? Error(Code::RepositoryBusy,
                                                 "others moved " + item.merge.into + " during each merge")
                                         : taken.error());
    result.head.clear();
    result.changes.clear();
    return result;
  }
}

}  // namespace

Repositories::Repositories(std::unique_ptr<http::Client> client, std::string root)
    : client_(std::move(client)), root_(std::move(root)) {
  RepositoryCache::sweep(root_);
  UpkeepOptions upkeep;
  upkeep.root = root_;
  upkeep.before_packing = [this] { RepositoryCache::sweep(root_); };
  upkeep_.start(std::move(upkeep));
}

std::optional<bool> Repositories::is_shared(const std::string& key) {
  const std::lock_guard lock(mutex_);
  const auto known = shared_.find(key);
  if (known == shared_.end()) return std::nullopt;
  return known->second;
}

void Repositories::note_shared(const std::string& key, bool shared) {
  const std::lock_guard lock(mutex_);
  if (shared_.size() >= kMaxLocated) shared_.clear();
  shared_[key] = shared;
}

Result<protocol::TaskResult> Repositories::run_anywhere(protocol::WorkItem item,
                                                        const RepositoryClient& server, const Work& work) {
  auto& workspace = item.workspace;
  const bool mirrored = config::is_mirrored(workspace.repository);
  // The same for every branch of it.
  EZ_ASSIGN(const std::string name, config::repository_folder("", item.namespace_name, workspace.repository));
  const std::string key = item.namespace_name + " " + name;
  std::optional<bool> shared = is_shared(key);
  // The server first brings a named branch in line with its pull request.
  const bool begins_named = workspace.run_head.empty() && run_of_branch(workspace.run_branch).empty();
  if (!shared || (mirrored ? *shared : begins_named)) {
    EZ_ASSIGN(const protocol::RepositoryState there, server.locate());
    // A schedule may name a path that only the workers have.
    if (!mirrored && there.place.empty()) {
      if (item.kind == protocol::WorkKind::kMerge) upkeep_.note(workspace.repository);
      return work(item);
    }
    shared = !there.place.empty() && there.place == place_of_path(there.path);
    note_shared(key, *shared);
    workspace.repository = there.path;
    if (mirrored) workspace.base = there.base;
  }
  if (*shared) return work_in_scope(item, work);
  const std::string folder = root_ + "/" + sha256_hex(key).substr(0, 24);
  return item.kind == protocol::WorkKind::kMerge ? merge_in_cache(item, folder, server, work)
                                                 : execute_in_cache(item, folder, server, work);
}

protocol::TaskResult Repositories::run(const protocol::WorkItem& item, const Cancellation& cancel,
                                       const Work& work) {
  if (item.workspace.key.empty()) return work(item);
  const RepositoryClient server(*client_, item.workspace.key, cancel);
  auto result = run_anywhere(item, server, work);
  if (!result.ok()) {
    result = failure_of(item, protocol::Outcome::kFailed, result.error());
    const CodeInfo* code = find_code(result->error_code);
    result->final = !code->retry && code->code != Code::LeaseStale && !cancel.cancelled();
    if (cancel.cancelled()) result->outcome = protocol::Outcome::kCancelled;
  }
  if (result->error_code == info(Code::CallCancelled).name) result->outcome = protocol::Outcome::kCancelled;
  const bool merged = item.kind == protocol::WorkKind::kMerge && !item.merge.final_check &&
                      !item.merge.trial && result->outcome == protocol::Outcome::kSucceeded;
  if (!merged || !config::is_mirrored(item.workspace.repository)) return std::move(*result);
  if (const Status shown = server.show_parts(); !shown.ok()) {
    // The next worker finds the merge done, and asks again.
    if (cancel.cancelled()) return failure_of(item, protocol::Outcome::kCancelled, shown.error());
    result->remarks.push_back({"branch_not_shown", shown.error().message(), {}});
  }
  return std::move(*result);
}

}  // namespace ez::agents
