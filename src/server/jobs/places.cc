#include "jobs/places.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/split.h"
#include "checks/probes/review_memory.h"
#include "git/workspace/git_lookup.h"
#include "jobs/applied.h"
#include "jobs/discards.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxPlaceListBytes = 64 << 20;
constexpr std::size_t kAppliesSearchedForDrafts = 50;

Result<std::set<std::string>> listed_by_git(const agents::Git& git, std::vector<std::string> arguments,
                                            std::string input = "") {
  agents::GitCall call;
  call.git_dir = git.own_dir();
  call.arguments = std::move(arguments);
  call.input = std::move(input);
  call.max_output_bytes = kMaxPlaceListBytes;
  EZ_ASSIGN(const std::string text, git.text(call));
  const std::vector<std::string> lines = split_ended(text, '\n');
  return std::set<std::string>(lines.begin(), lines.end());
}

// Those of HEAD, without the history of the oldest work, which cannot contain later work. So git reads the
// person's commits, and not those of every job.
Result<std::set<std::string>> commits_since_oldest(const agents::Git& git, std::vector<JobRun*> runs) {
  std::ranges::stable_sort(runs, {}, &JobRun::created_ms);
  EZ_ASSIGN(const std::string now, git.commit_of("HEAD"));
  // Work is newer than its base.
  if (std::ranges::all_of(
          runs, [&](const JobRun* run) { return run->facts.base == now && run->facts.head != now; }))
    return std::set<std::string>();
  const auto since = [&](const std::string& head) {
    return listed_by_git(git, {"rev-list", "--ignore-missing", "HEAD", "--not", head + "^@", "--"});
  };
  EZ_ASSIGN(const std::string oldest, git.commit_of(runs.front()->facts.head));
  if (!oldest.empty()) return since(oldest);
  std::string heads;
  for (const JobRun* run : runs) heads += run->facts.head + "\n";
  EZ_ASSIGN(const auto present, listed_by_git(git, {"cat-file", "--batch-check=%(objectname)"}, heads));
  for (const JobRun* run : runs) {
    if (present.contains(run->facts.head)) return since(run->facts.head);
  }
  return std::set<std::string>();
}

}  // namespace

Status find_places(const agents::Git& git, const std::vector<JobRun*>& runs) {
  EZ_ASSIGN(const auto refs, listed_by_git(git, {"for-each-ref", "--format=%(refname)", "refs/heads/",
                                                 std::string(kAppliedRefs)}));
  std::vector<JobRun*> unrecorded;
  const std::set<std::string> discards = read_discards(git);
  std::vector<ApplyRecord> latest;
  if (const auto first = refs.lower_bound(std::string(kAppliedRefs));
      first != refs.end() && first->starts_with(kAppliedRefs)) {
    EZ_ASSIGN(latest, list_applies(git, kAppliesSearchedForDrafts));
  }
  for (JobRun* run : runs) {
    run->is_tried = std::ranges::count(latest, run->id, &ApplyRecord::draft_of) > 0;
    // The person may have brought its branch back.
    run->is_discarded = discards.contains(discard_mark(run->id, run->created_ms)) &&
                        (run->facts.head.empty() || !refs.contains("refs/heads/" + run->facts.branch));
    for (const std::string& key : split_ended(run->facts.bugs + run->facts.doubts, ' ')) {
      if (agents::checks::is_dismissed(git, key)) run->dismissed.push_back(key);
    }
    if (run->facts.kind == "review") continue;
    if (refs.contains(std::string(kAppliedRefs) + run->facts.head)) {
      run->place = Place::kApplied;
      run->is_recorded = true;
    } else if (agents::is_object_id(run->facts.head)) {
      unrecorded.push_back(run);
    }
  }
  if (unrecorded.empty()) return {};
  // The person may have merged it themselves.
  EZ_ASSIGN(const auto merged, commits_since_oldest(git, unrecorded));
  EZ_ASSIGN(const std::string current, agents::checked_out_branch(git));
  for (JobRun* run : unrecorded) {
    const orchestration::JobFacts& facts = run->facts;
    const bool only_looks = current == facts.branch && facts.kind != "goal";
    if (merged.contains(facts.head) && !only_looks) {
      run->place = Place::kApplied;
    } else {
      run->place = refs.contains("refs/heads/" + facts.branch) ? Place::kWaits : Place::kGone;
    }
  }
  return {};
}

Result<std::vector<std::string>> working_trees(const agents::Git& git) {
  constexpr std::string_view kTop = "worktree ";
  EZ_ASSIGN(const std::string listed, git.text({"worktree", "list", "--porcelain", "-z"}));
  std::vector<std::string> tops{git.top()};
  for (const std::string_view line : split_ended<std::string_view>(listed, '\0')) {
    if (line.starts_with(kTop)) tops.emplace_back(line.substr(kTop.size()));
  }
  return tops;
}

}  // namespace ez::jobs
