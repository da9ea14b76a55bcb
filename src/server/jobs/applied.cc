#include "jobs/applied.h"

#include <algorithm>
#include <set>

#include "base/clock.h"
#include "base/split.h"

namespace ez::jobs {
namespace {

constexpr std::string_view kAppliedAt = "Applied by ez at ";
constexpr std::string_view kNothingRecorded = "-";
constexpr std::size_t kMaxApplyListBytes = 64 << 20;

// The message of a record has the time in its subject, which orders them, and its fields in one line.
Result<std::vector<ApplyRecord>> read_applies(const agents::Git& git, const std::string& filter,
                                              std::size_t most) {
  agents::GitCall call;
  call.arguments = {"for-each-ref", "--sort=-contents:subject", "--count=" + std::to_string(most),
                    "--format=%(refname:lstrip=3) %(objectname) %(contents:body)", filter};
  call.max_output_bytes = kMaxApplyListBytes;
  EZ_ASSIGN(const std::string listed, git.text(call));
  std::vector<ApplyRecord> records;
  for (std::string_view line : split_ended<std::string_view>(listed, '\n')) {
    const std::string_view found_by = take_until(line, ' '), id = take_until(line, ' ');
    std::optional<ApplyRecord> record = parse_record_line(line);
    if (!record) continue;
    record->found_by = found_by;
    record->id = id;
    records.push_back(std::move(*record));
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

std::string record_line(const ApplyRecord& record) {
  std::vector<std::string> words{record.run,
                                 record.head,
                                 record.tip,
                                 record.before,
                                 record.commit,
                                 record.checkout,
                                 record.branch,
                                 record.source,
                                 record.planned,
                                 record.written,
                                 join_texts(record.includes, ","),
                                 record.job,
                                 record.draft_of,
                                 record.replaces};
  std::ranges::replace(words, "", kNothingRecorded);
  return join_texts(words, " ");
}

std::optional<ApplyRecord> parse_record_line(std::string_view line) {
  ApplyRecord record;
  std::string includes;
  for (std::string* field : {&record.run, &record.head, &record.tip, &record.before, &record.commit,
                             &record.checkout, &record.branch, &record.source, &record.planned,
                             &record.written, &includes, &record.job, &record.draft_of, &record.replaces}) {
    if (const std::string_view word = take_until(line, ' '); word != kNothingRecorded) *field = word;
  }
  record.includes = split_ended(includes, ',');
  if (record.source.empty()) record.source = record.branch;
  std::vector<std::string> ids = record.includes;
  ids.insert(ids.end(), {record.commit, record.planned, record.written, record.replaces});
  std::erase(ids, "");
  ids.insert(ids.end(), {record.head, record.tip, record.before});
  if (!std::ranges::all_of(ids, agents::is_object_id)) return std::nullopt;
  return record;
}

Status record_apply(const agents::Git& git, const ApplyRecord& record, const std::string& tree) {
  // Its parents keep the work and the earlier state from being collected.
  std::vector<std::string> parents{record.before, record.tip, record.planned, record.written};
  for (const std::string& head : record.includes) {
    EZ_ASSIGN(parents.emplace_back(), git.commit_of(head));
  }
  EZ_ASSIGN(const std::optional<ApplyRecord> draft, find_apply(git, record.replaces));
  if (draft) parents.push_back(draft->id);
  std::erase(parents, "");
  agents::GitCall call;
  call.arguments = {"commit-tree", tree, "-F", "-"};
  for (const std::string& parent : parents) call.arguments.insert(call.arguments.end(), {"-p", parent});
  call.input = std::string(kAppliedAt) + format_time(system_clock().now_ms()) + "\n\n" + record_line(record);
  EZ_ASSIGN(const std::string id, git.text(call));
  std::vector<std::string> heads = record.includes;
  heads.push_back(record.head);
  std::string commands;
  for (const std::string& head : heads)
    commands.append("update ").append(kAppliedRefs).append(head).append(" " + id + "\n");
  if (!record.replaces.empty())
    commands.append("delete ").append(kAppliedRefs).append(record.replaces + "\n");
  return update_apply_refs(git, std::move(commands));
}

Status forget_apply(const agents::Git& git, const ApplyRecord& record) {
  EZ_ASSIGN(const std::vector<ApplyRecord> all, read_applies(git, std::string(kAppliedRefs), 0));
  std::string commands;
  for (const ApplyRecord& each : all) {
    if (each.head == record.head)
      commands.append("delete ").append(kAppliedRefs).append(each.found_by + "\n");
  }
  return update_apply_refs(git, std::move(commands));
}

Status expire_applies(const agents::Git& git) {
  constexpr std::int64_t kRecordLifeMs = 30LL * 24 * 3'600'000;
  const std::string oldest = std::string(kAppliedAt) + format_time(system_clock().now_ms() - kRecordLifeMs);
  agents::GitCall call;
  call.arguments = {"for-each-ref", "--format=%(refname)%09%(contents:subject)%09%(contents:body)",
                    std::string(kAppliedRefs)};
  call.max_output_bytes = kMaxApplyListBytes;
  EZ_ASSIGN(const std::string listed, git.text(call));
  std::string commands;
  std::optional<std::set<std::string>> branches;
  for (std::string_view line : split_ended<std::string_view>(listed, '\n')) {
    const std::string_view ref = take_until(line, '\t'), subject = take_until(line, '\t');
    const std::optional<ApplyRecord> record = parse_record_line(line);
    if (!record || subject >= oldest) continue;
    if (!branches) {
      call.arguments = {"for-each-ref", "--format=%(refname:lstrip=2)", "refs/heads/"};
      EZ_ASSIGN(const std::string names, git.text(call));
      const std::vector<std::string> all = split_ended(names, '\n');
      branches.emplace(all.begin(), all.end());
    }
    if (!branches->contains(record->source)) commands.append("delete ").append(ref).push_back('\n');
  }
  return commands.empty() ? Status() : update_apply_refs(git, std::move(commands));
}

Status restore_draft_record(const agents::Git& git, const ApplyRecord& replacing) {
  EZ_ASSIGN(const std::string parents,
            git.text({"log", "--no-walk", "--format=%H %b", replacing.id + "^@", "--"}));
  for (std::string_view line : split_ended<std::string_view>(parents, '\n')) {
    const std::string id(take_until(line, ' '));
    if (const auto draft = parse_record_line(line);
        draft && draft->head == replacing.replaces && agents::is_object_id(id))
      return update_apply_refs(git, "update " + std::string(kAppliedRefs) + draft->head + " " + id + "\n");
  }
  return {};
}

Result<std::string> head_after_apply(const agents::Git& git, const std::string& head) {
  EZ_ASSIGN(const auto record, find_apply(git, head));
  return record && !record->branch.empty() ? record->commit : head;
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
