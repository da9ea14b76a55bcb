#include "jobs/applied.h"

#include <algorithm>

#include "base/clock.h"
#include "base/split.h"

namespace ez::jobs {
namespace {

constexpr std::string_view kNothingRecorded = "-";
constexpr std::size_t kMaxApplyListBytes = 64 << 20;

// The message of a record has the time in its subject, which orders them, and its fields in one line.
Result<std::vector<ApplyRecord>> read_applies(const agents::Git& git, const std::string& filter,
                                              std::size_t most) {
  agents::GitCall call;
  call.arguments = {"for-each-ref", "--sort=-contents:subject", "--count=" + std::to_string(most),
                    "--format=%(refname:lstrip=3) %(objectname) %(contents:body)", filter};
  if (filter.starts_with('-')) call.arguments.emplace_back(kAppliedRefs);
  call.max_output_bytes = kMaxApplyListBytes;
  EZ_ASSIGN(const std::string listed, git.text(call));
  std::vector<ApplyRecord> records;
  for (const std::string_view line : split_ended<std::string_view>(listed, '\n')) {
    std::vector<std::string> words = split_between(line, ' ');
    std::ranges::replace(words, kNothingRecorded, "");
    if (words.size() < 9 || !std::all_of(words.begin() + 3, words.begin() + 6, agents::is_object_id) ||
        !(words[6].empty() || agents::is_object_id(words[6])))
      continue;
    records.push_back(
        {words[2], words[3], words[4], words[5], words[6], words[7], words[8], words[1], words[0]});
  }
  return records;
}

Status update_apply_refs(const agents::Git& git, std::string commands) {
  agents::GitCall call;
  call.arguments = {"update-ref", "--stdin"};
  call.input = std::move(commands);
  EZ_TRY(git.text(call));
  return {};
}

}  // namespace

Result<std::optional<ApplyRecord>> find_apply(const agents::Git& git, const std::string& head) {
  if (!agents::is_object_id(head)) return std::optional<ApplyRecord>();
  EZ_ASSIGN(std::vector<ApplyRecord> found, read_applies(git, std::string(kAppliedRefs) + head, 1));
  return found.empty() ? std::nullopt : std::optional(std::move(found[0]));
}

Result<std::vector<ApplyRecord>> list_applies(const agents::Git& git, std::size_t most) {
  return read_applies(git, std::string(kAppliedRefs), most);
}

Status record_apply(const agents::Git& git, const ApplyRecord& record, const std::string& tree,
                    const std::vector<std::string>& heads) {
  std::vector<std::string> words{record.run,    record.head,     record.tip,   record.before,
                                 record.commit, record.checkout, record.branch};
  std::ranges::replace(words, "", kNothingRecorded);
  agents::GitCall call;
  // Its parents keep the work and the earlier state from being collected.
  call.arguments = {"commit-tree", tree, "-p", record.before, "-p", record.tip, "-F", "-"};
  call.input = "Applied by ez at " + format_time(system_clock().now_ms()) + "\n\n" + join_texts(words, " ");
  EZ_ASSIGN(const std::string id, git.text(call));
  std::string commands;
  for (const std::string& head : heads)
    commands.append("update ").append(kAppliedRefs).append(head).append(" " + id + "\n");
  return update_apply_refs(git, std::move(commands));
}

Status forget_apply(const agents::Git& git, const ApplyRecord& record) {
  EZ_ASSIGN(const std::vector<ApplyRecord> same, read_applies(git, "--points-at=" + record.id, 0));
  std::string commands;
  for (const ApplyRecord& each : same)
    commands.append("delete ").append(kAppliedRefs).append(each.found_by + "\n");
  return update_apply_refs(git, std::move(commands));
}

bool is_applied(const std::string& repository, const std::string& head) {
  if (!repository.starts_with('/') || !agents::is_object_id(head)) return false;
  const auto applied = [&]() -> Result<bool> {
    EZ_ASSIGN(const agents::Git git, agents::Git::open(repository));
    EZ_ASSIGN(const auto record, find_apply(git, head));
    if (record) return true;
    EZ_ASSIGN(const std::string merged, git.text({"merge-tree", "--write-tree", "HEAD", head}));
    EZ_ASSIGN(const std::string present, git.text({"rev-parse", "HEAD^{tree}"}));
    return merged == present;
  }();
  return applied.ok() && *applied;
}

}  // namespace ez::jobs
