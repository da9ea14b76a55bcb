#include "jobs/ready_work.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <mutex>
#include <set>

#include "base/split.h"
#include "git/workspace/git_changes.h"
#include "git/workspace/object_cache.h"
#include "jobs/work.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxKnownMerges = 4'096;
constexpr std::size_t kMaxConflictsKept = 20;
constexpr int kMergesWithBranch = 10, kMergesOfPairs = 3;  // for each call
constexpr std::size_t kMaxTouchedBytes = 16 << 20;

struct Touched {
  std::set<std::string> files;
  std::int64_t added = 0, removed = 0;

  [[nodiscard]] bool meets(const Touched& other) const {
    return std::ranges::any_of(files, [&](const std::string& file) { return other.files.contains(file); });
  }
};

// `pairs`: a line "TO FROM" of ids for each answer.
Result<std::vector<Touched>> read_touched(const agents::Git& git, std::string pairs) {
  agents::GitCall call;
  call.arguments = {"diff-tree", "--stdin", "--always", "-r", "-z", "--numstat", "-M"};
  call.input = std::move(pairs);
  call.max_output_bytes = kMaxTouchedBytes;
  EZ_ASSIGN(const std::string text, agents::text_about_objects(git, call, {}));
  std::vector<Touched> all;
  for (std::string_view rest = text; !rest.empty();) {
    std::string_view entry = take_until(rest, '\0');
    if (agents::is_object_id(entry)) all.emplace_back();
    if (agents::is_object_id(entry) || all.empty()) continue;
    for (std::int64_t* sum : {&all.back().added, &all.back().removed}) {
      const std::string_view digits = take_until(entry, '\t');
      std::int32_t lines = 0;
      std::from_chars(digits.data(), digits.data() + digits.size(), lines);
      *sum += lines;
    }
    // A rename has its two paths behind it.
    for (int i = 0; i < 2; ++i) all.back().files.emplace(entry.empty() ? take_until(rest, '\0') : entry);
  }
  return all;
}

Result<std::vector<std::string>> known_conflicts(const agents::Git& git, const ReadyWork& work,
                                                 const std::string& other, int& merges_left) {
  static std::mutex mutex;
  static std::map<std::string, std::vector<std::string>> known;
  const std::string key = work.base + work.head + other;
  {
    const std::lock_guard lock(mutex);
    if (const auto found = known.find(key); found != known.end()) return found->second;
  }
  std::vector<std::string> files;
  if (merges_left-- <= 0) return files;
  // Work on uncommitted changes goes back to the working tree, and not onto a commit.
  EZ_ASSIGN(const bool is_uncommitted, agents::is_snapshot(git, work.base));
  if (!is_uncommitted) {
    EZ_ASSIGN(const MergedWork merged, merge_work(git, {work.base, other, work.head}));
    files = merged.conflicting_paths();
    files.resize(std::min(files.size(), kMaxConflictsKept));
  }
  const std::lock_guard lock(mutex);
  if (known.size() >= kMaxKnownMerges) known.clear();
  return known[key] = files;
}

}  // namespace

Status inspect_ready_work(const agents::Git& git, std::vector<ReadyWork>& works) {
  EZ_ASSIGN(const std::string head, git.commit_of("HEAD"));
  std::string pairs;
  for (const ReadyWork& work : works)
    pairs.append(work.head + " " + work.base + "\n").append(head + " " + work.base + "\n");
  EZ_ASSIGN(const std::vector<Touched> touched, read_touched(git, std::move(pairs)));
  if (touched.size() != 2 * works.size()) return Error(Code::GitFailed, "a commit of a job is missing");
  int with_branch = kMergesWithBranch, of_pairs = kMergesOfPairs;
  for (std::size_t i = works.size(); i-- > 0;) {
    ReadyWork& work = works[i];
    const Touched& own = touched[2 * i];
    work.added = own.added;
    work.removed = own.removed;
    if (own.meets(touched[2 * i + 1])) {
      EZ_ASSIGN(work.conflicts, known_conflicts(git, work, head, with_branch));
    }
    for (std::size_t k = 0; k < i && work.conflicts.empty(); ++k) {
      if (works[k].base != work.base || !own.meets(touched[2 * k])) continue;
      EZ_ASSIGN(work.conflicts, known_conflicts(git, work, works[k].head, of_pairs));
      if (!work.conflicts.empty()) work.conflicts_with = works[k].job;
    }
  }
  return {};
}

}  // namespace ez::jobs
