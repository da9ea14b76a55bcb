// What an update of a checkout changes in the records of applies. It is a part of the update's journal, so
// that records and branches follow the files even if ez is killed (ADR 286).
#pragma once

#include "jobs/applied.h"

namespace ez::jobs {

struct RecordChange {
  ApplyRecord record;  // of an apply: the update sets `commit`, `written` and later steps' `before`
  bool undoes = false;
  // The run's branch moves only from this commit, so nothing that the person adds to it is lost. An empty one
  // stands for a deleted branch.
  std::optional<std::string> branch_at = std::nullopt;
};

[[nodiscard]] std::string record_changes_text(const std::vector<RecordChange>& changes);
// IO_FAILED.
[[nodiscard]] Result<std::vector<RecordChange>> parse_record_changes(std::string_view text);

// `commits`: those of the update, one for each change, or none. May be repeated. GIT_FAILED, REPOSITORY_BUSY.
[[nodiscard]] Status change_records(const agents::Git& git, const std::vector<RecordChange>& changes,
                                    const std::vector<std::string>& commits);

}  // namespace ez::jobs
