#include "agents/collaboration/overlap_watch.h"

#include <set>

#include "agents/attempt/attempt.h"
#include "agents/checks/check_text.h"
#include "agents/collaboration/server_calls.h"
#include "agents/secrets/attempt_secrets.h"
#include "orchestration/collaboration/overlap.h"

namespace ez::agents {
namespace {

namespace overlap = orchestration::overlap;

constexpr std::chrono::milliseconds kFirstOverlapLook{1'000};
constexpr std::chrono::milliseconds kUsualOverlapLook{10'000};
constexpr int kRestsPerOverlapLook = 20;  // so that a large tree is looked at less often

// Neither call writes the index or an object.
Result<overlap::Footprint> changes_so_far(const Workspace& place, const Cancellation& cancel) {
  const GitCall diff = place.git_call({"diff-index", "-U0", "--no-prefix", "--no-renames", "--no-ext-diff",
                                       "--no-textconv", "--ignore-submodules", place.start(), "--"});
  EZ_ASSIGN(const ProcessOutcome changed, place.git()->run(diff, &cancel));
  EZ_ASSIGN(const ProcessOutcome added,
            place.git()->run(place.git_call({"ls-files", "--others", "--exclude-standard"}), &cancel));
  overlap::Footprint footprint = overlap::footprint_of(changed.out);
  // Large files differ from their pointers without anybody's doing.
  std::erase_if(footprint, [&](const auto& file) { return place.large().contains(file.first); });
  for (const std::string_view path : checks::words_of(added.out, "\n")) {
    if (footprint.size() < overlap::kMaxChangedFiles)
      footprint[std::string(path)].assign(1, overlap::Stretch());
  }
  return footprint;
}

Result<Value> report_changes(Attempt& attempt, const Cancellation& cancel) {
  EZ_ASSIGN(const overlap::Footprint footprint, changes_so_far(attempt.workspace(), cancel));
  const AttemptSecrets* secrets = attempt.ports().secrets;
  Value::List files;
  for (const auto& [path, stretches] : footprint) {
    if (!protocol::is_safe_path(path)) continue;
    Value::List lines;
    for (const overlap::Stretch& stretch : stretches)
      lines.emplace_back(Value::Map{{"from", stretch.from}, {"to", stretch.to}});
    files.emplace_back(Value::Map{{"path", secrets != nullptr ? secrets->mask().text(path) : path},
                                  {"lines", std::move(lines)}});
  }
  const auto fence = static_cast<std::int64_t>(attempt.item().fence.value);
  return attempt.ports().server->call("/v1/work/changes",
                                      Value::Map{{"fence", fence}, {"files", std::move(files)}}, cancel);
}

void note_overlap(LogSpool& log, const Value& found, std::set<std::string>& noted) {
  const bool same_lines = !list_at(found, "same_lines").empty();
  const std::string who = std::string(found.string_or("other_task", "")) + " of " +
                          std::string(found.string_or("other_run", "")) +
                          (same_lines ? " changes the same lines of " : " changes other lines of ");
  std::vector<std::string> paths;
  for (const Value& path : list_at(found, same_lines ? "same_lines" : "files")) {
    if (path.is_string()) paths.push_back(path.as_string());
  }
  if (noted.size() < checks::kMaxNames && noted.insert(who).second)
    log.note("overlap: " + who + checks::name_list(paths));
}

void watch_overlaps(Attempt& attempt, const Cancellation& over) {
  std::set<std::string> noted;
  for (auto pause = kFirstOverlapLook; !over.wait_for(pause);) {
    const auto began = std::chrono::steady_clock::now();
    if (const auto answer = report_changes(attempt, over); answer.ok()) {
      for (const Value& found : list_at(*answer, "items")) note_overlap(attempt.log(), found, noted);
    }
    const auto took =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    pause = std::min(pause * 3 / 2, std::max(kUsualOverlapLook, took * kRestsPerOverlapLook));
  }
}

}  // namespace

OverlapWatch::OverlapWatch(Attempt& attempt) {
  const protocol::WorkItem& item = attempt.item();
  const bool wanted = item.overlap.empty() ? !item.prompt.empty() : item.overlap != "off";
  if (!wanted || item.workspace.mode != "write" || attempt.ports().server == nullptr) return;
  over_.emplace();
  thread_ = std::jthread([this, &attempt] { watch_overlaps(attempt, *over_); });
}

OverlapWatch::~OverlapWatch() {
  if (over_) over_->cancel();
}

}  // namespace ez::agents
