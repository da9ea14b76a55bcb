#include "storage/retention.h"

#include <algorithm>
#include <optional>

namespace ez::storage {
namespace {

constexpr std::int64_t kDayMs = 24LL * 3600 * 1000;

}  // namespace

Result<std::size_t> Retention::step(std::span<const RetentionRule> rules, std::int64_t now_ms,
                                    const Needed& needed) {
  std::vector<std::string> own;
  for (const RetentionRule& rule : rules) {
    if (!rule.workflow.empty()) own.push_back(rule.namespace_name + "/" + rule.workflow);
  }
  std::size_t removed = 0;
  std::optional<std::set<RunId>> kept;
  // `oldest` gives at most so many runs.
  const auto remove_due = [&](const auto& oldest) -> Status {
    EZ_ASSIGN(const std::vector<RunId> first, oldest(1));
    if (first.empty() || removed == kRunsPerStep) return {};
    if (!kept) {
      EZ_ASSIGN(kept, needed());
    }
    EZ_ASSIGN(std::vector<RunId> ids, oldest(kRunsPerStep - removed + kept->size()));
    std::erase_if(ids, [&](RunId id) { return kept->contains(id); });
    ids.resize(std::min(ids.size(), kRunsPerStep - removed));
    removed += ids.size();
    return remove(ids);
  };
  for (const RetentionRule& rule : rules) {
    RetentionScope scope{rule.namespace_name, rule.workflow, {}};
    if (rule.workflow.empty()) scope.except = own;
    const auto too_old = [&](std::size_t most) {
      return history_.finished_before(scope, now_ms - rule.days * kDayMs, most);
    };
    const auto too_many = [&](std::size_t most) {
      return history_.beyond_newest(scope, static_cast<std::uint64_t>(rule.runs), most);
    };
    if (rule.days > 0) EZ_TRY(remove_due(too_old));
    if (rule.runs > 0) EZ_TRY(remove_due(too_many));
  }
  return removed;
}

// References and logs go first: what is still in history is tried again after a crash, and a run whose blobs
// are gone says BLOB_NOT_FOUND for the moment until it is gone itself.
Status Retention::remove(const std::vector<RunId>& ids) {
  if (ids.empty()) return {};
  std::vector<std::string> owners;
  owners.reserve(ids.size());
  for (const RunId id : ids) owners.push_back("run/" + to_text(id));
  EZ_TRY(blobs_.drop_owners(owners));
  for (const RunId id : ids) EZ_TRY(logs_.remove_run(id));
  const auto removed = history_.remove(ids);
  return removed.ok() ? Status() : Status(removed.error());
}

}  // namespace ez::storage
