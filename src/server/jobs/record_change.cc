#include "jobs/record_change.h"

#include "base/split.h"
#include "jobs/checkout.h"

namespace ez::jobs {
namespace {

constexpr const char* kBranchStays = "stays";

// The branch gets the work back before the record lets go of it.
Status remove_record(const agents::Git& git, const RecordChange& change) {
  const ApplyRecord& record = change.record;
  if (change.branch_at) EZ_TRY(move_free_branch(git, record.source, *change.branch_at, record.tip));
  return forget_apply(git, record);
}

}  // namespace

std::string record_changes_text(const std::vector<RecordChange>& changes) {
  std::string text;
  for (const RecordChange& change : changes) {
    text += (change.undoes ? "undo " : "apply ") + change.branch_at.value_or(kBranchStays) + " " +
            record_line(change.record) + "\n";
  }
  return text;
}

Result<std::vector<RecordChange>> parse_record_changes(std::string_view text) {
  std::vector<RecordChange> changes;
  for (std::string_view line : split_ended<std::string_view>(text, '\n')) {
    const std::string_view verb = take_until(line, ' '), branch_at = take_until(line, ' ');
    std::optional<ApplyRecord> record = parse_record_line(line);
    if (!record) return Error(Code::IoFailed, "the journal has a damaged record");
    changes.push_back({std::move(*record), verb == "undo"});
    if (branch_at != kBranchStays) changes.back().branch_at = branch_at;
  }
  return changes;
}

Status change_records(const agents::Git& git, const std::vector<RecordChange>& changes,
                      const std::vector<std::string>& commits) {
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const RecordChange& change = changes[i];
    if (change.undoes) {
      EZ_TRY(remove_record(git, change));
      continue;
    }
    ApplyRecord record = change.record;
    if (i < commits.size()) {
      record.commit = commits[i];
      if (i > 0) record.before = commits[i - 1];
    }
    EZ_TRY(record_apply(git, record, (record.commit.empty() ? record.planned : record.commit) + "^{tree}"));
    if (change.branch_at && !record.commit.empty())
      EZ_TRY(move_free_branch(git, record.source, *change.branch_at, record.commit));
  }
  return {};
}

}  // namespace ez::jobs
