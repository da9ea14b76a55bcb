#include "jobs/work.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"
#include "checks/reading/test_reader.h"
#include "git/workspace/git_diff.h"
#include "orchestration/each_job.h"
#include "orchestration/summary_parts.h"
#include "prompts/prompts.h"
#include "worker/merge/settle_by_rules.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxComparedFiles = 200;
constexpr std::size_t kMaxDiscountedApplies = 20;
constexpr int kMaxJoinedMessages = 50;

std::unordered_set<std::string_view> distinct_lines(std::string_view text) {
  std::unordered_set<std::string_view> lines;
  while (!text.empty()) lines.insert(strip(take_until(text, '\n')));
  return lines;
}

// Whether a file of `place` has most of what the work has added to it.
Result<bool> has_file_of_work(const agents::Git& git, const std::string& place, const Work& work) {
  EZ_ASSIGN(const std::vector<agents::Change> of_work, agents::diff_trees(git, work.base, work.tip));
  EZ_ASSIGN(const std::vector<agents::Change> of_place, agents::diff_trees(git, work.base, place));
  std::map<std::string_view, const agents::Change*> mine;
  for (const agents::Change& change : of_place) mine[change.path] = &change;
  std::vector<agents::checks::FileVersions> files;
  for (const agents::Change& change : of_work) {
    const auto found = mine.find(change.path);
    if (found == mine.end()) continue;
    const agents::Change& own = *found->second;
    if (own.new_mode == change.new_mode && own.new_blob == change.new_blob) return true;
    if (files.size() < kMaxComparedFiles && agents::is_file_mode(change.new_mode) &&
        agents::is_file_mode(own.new_mode))
      files.push_back(
          {change.path,
           {agents::is_file_mode(change.old_mode) ? change.old_blob : "", change.new_blob, own.new_blob}});
  }
  if (files.empty()) return false;
  EZ_ASSIGN(const auto texts, agents::checks::read_blob_texts(git, files));
  const auto text = [&](const std::string& blob) {
    return blob.empty() ? std::string_view() : std::string_view(texts->at(blob));
  };
  return texts && std::ranges::any_of(files, [&](const agents::checks::FileVersions& file) {
           return has_most_added_lines(text(file.blobs[0]), text(file.blobs[1]), text(file.blobs[2]));
         });
}

// Two jobs may well add the same line, and applying one takes nothing of the other.
Result<std::string> without_other_applies(const agents::Git& git, const Checkout& place, const Work& work) {
  EZ_ASSIGN(const std::vector<ApplyRecord> records, list_applies(git, kMaxDiscountedApplies));
  std::string tree = place.commit;
  for (const ApplyRecord& record : records) {
    if (!record.is_own() || record.head == work.head || !was_applied_at(git, place, record)) continue;
    EZ_ASSIGN(tree, merge_preferring_ours(git, {record.id, tree, record.before}));
  }
  return tree;
}

// How the work came about is no part of what it does, but what the person has asked for meanwhile is.
std::string without_feedback(std::string_view summary) {
  std::string kept;
  while (true) {
    const std::size_t next = summary.find(orchestration::kAfterMessage);
    kept += strip(summary.substr(0, std::min(next, summary.find(orchestration::kAfterFeedback))));
    if (next == summary.npos) return kept;
    kept += "\n\n";
    summary.remove_prefix(next + orchestration::kAfterMessage.size());
  }
}

}  // namespace

std::vector<std::string> MergedWork::conflicting_paths() const {
  std::vector<std::string> paths;
  for (const agents::MergeFile& file : conflicts) paths.push_back(file.path);
  return paths;
}

Result<MergedWork> merge_work(const agents::Git& git, const agents::ThreeWay& sides) {
  EZ_ASSIGN(agents::MergeProblem problem, agents::merge_three_way(git, sides));
  if (problem.text.empty()) return MergedWork{problem.tree, {}, {}};
  EZ_ASSIGN(std::optional<agents::Settlement> settled, agents::settle_by_rules(git, problem));
  if (settled) return MergedWork{settled->tree, {}, std::move(settled->files)};
  return MergedWork{problem.tree, std::move(problem.files), {}};
}

Result<std::string> merge_preferring_ours(const agents::Git& git, const agents::ThreeWay& sides) {
  EZ_ASSIGN(const agents::MergeProblem merged, agents::merge_three_way(git, sides));
  return agents::tree_with_conflicts(git, merged.tree, merged.files, agents::ConflictsAre::kOurs);
}

bool was_applied_at(const agents::Git& git, const Checkout& place, const ApplyRecord& record) {
  if (record.checkout == place.ref) return true;
  const Result<bool> has_commit =
      record.commit.empty() ? false : git.is_ancestor(record.commit, place.commit);
  return has_commit.ok() && *has_commit;  // it may have been collected
}

// By their length, so that a `return 0` on both sides says little.
bool has_most_added_lines(std::string_view base, std::string_view tip, std::string_view place) {
  const auto before = distinct_lines(base), present = distinct_lines(place);
  std::size_t added = 0, found = 0;
  for (const std::string_view line : distinct_lines(tip)) {
    if (before.contains(line)) continue;
    added += line.size();
    found += present.contains(line) ? line.size() : 0;
  }
  return 2 * found > added;
}

Result<bool> has_taken(const agents::Git& git, const Checkout& place, const Work& work) {
  if (place.commit == work.base) return false;
  EZ_ASSIGN(const bool seems_so, has_file_of_work(git, place.commit, work));
  if (!seems_so) return false;
  EZ_ASSIGN(const auto record, find_apply(git, work.head));
  if (record && was_applied_at(git, place, *record)) return true;
  EZ_ASSIGN(const std::string rest, without_other_applies(git, place, work));
  return has_file_of_work(git, rest, work);
}

Result<std::vector<std::string>> files_lacking(const agents::Git& git, const Checkout& place,
                                               const Work& work) {
  EZ_ASSIGN(const agents::MergeProblem merged,
            agents::merge_three_way(git, {work.base, place.commit, work.tip}));
  EZ_ASSIGN(const std::vector<agents::Change> lacking, agents::diff_trees(git, place.commit, merged.tree));
  std::vector<std::string> paths;
  for (const agents::Change& change : lacking) paths.push_back(change.path);
  return paths;
}

Result<std::string> base_of_rest(const agents::Git& git, const Checkout& place, const Work& work) {
  for (const EarlierRound& round : work.earlier) {
    EZ_ASSIGN(const auto record, find_apply(git, round.head));
    if (!record || record->head == work.head || !was_applied_at(git, place, *record)) continue;
    const std::string& tip = record->is_own() ? record->tip : round.head;
    EZ_ASSIGN(const MergedWork with_it, merge_work(git, {round.base, work.base, tip}));
    if (with_it.conflicts.empty()) return with_it.tree;
  }
  // They may have merged a part of it themselves.
  const Result<std::string> common = git.text({"merge-base", place.commit, work.tip});
  if (!common.ok() || *common == work.base || *common == work.tip) return work.base;
  EZ_ASSIGN(const bool is_later, git.is_ancestor(work.base, *common));
  return is_later ? *common : work.base;
}

Result<std::string> message_of_work(const agents::Git& git, const Work& work) {
  agents::GitCall call;
  call.arguments = {
      "log",          "--no-merges", "--topo-order", "--max-count=" + std::to_string(kMaxJoinedMessages),
      "--reverse",    "-z",          "--format=%B",  work.tip,
      "^" + work.base};
  std::set<std::string> left_out;  // files that the earlier messages tell of
  for (const EarlierRound& round : work.earlier) {
    EZ_ASSIGN(const auto record, find_apply(git, round.head));
    if (record && record->head != work.head) {
      call.arguments.push_back("^" + round.head);
    } else if (const auto files = agents::diff_trees(git, round.base, round.head);
               files.ok() && !work.conflict_base.empty()) {
      for (const agents::Change& file : *files) left_out.insert(file.path);
    }
  }
  if (!left_out.empty()) {
    EZ_ASSIGN(const std::vector<agents::Change> kept, agents::diff_trees(git, work.base, work.tip));
    for (const agents::Change& file : kept) left_out.erase(file.path);
  }
  call.arguments.emplace_back("--");
  EZ_ASSIGN(const std::string all, git.text(call));
  std::vector<std::string> messages;
  for (const std::string_view one : split_ended<std::string_view>(all, '\0')) {
    std::string message;
    for (const std::string& line : split_between(one, '\n')) {
      if (!line.starts_with("Ez-")) message += line + "\n";
    }
    message = without_feedback(message);
    const auto ends_with = [&](const std::string& fixed) { return lower(message).ends_with(lower(fixed)); };
    if (ends_with(prompts::text("follow-up/resolved")) || ends_with(prompts::text("each/more-items")) ||
        ends_with(std::string(orchestration::each::kLeftOutSubject)))
      continue;
    if (std::ranges::count(messages, message) == 0) messages.push_back(std::move(message));
  }
  if (!left_out.empty() && !messages.empty())
    messages.push_back("Left out after a conflict: the change to " +
                       name_list({left_out.begin(), left_out.end()}));
  const std::string joined = join_texts(messages, "\n\n");
  return joined.empty() ? "Apply the work of " + work.tip.substr(0, 12) : joined;
}

}  // namespace ez::jobs
