#include "worker/steps/overlap_watch.h"

#include <set>

#include "checks/reading/check_text.h"
#include "orchestration/collaboration/overlap.h"
#include "worker/calls/server_calls.h"
#include "workplace/workplace.h"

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

Result<Value> report_changes(const Workplace& place, ServerCalls& server, const Cancellation& cancel) {
  EZ_ASSIGN(const overlap::Footprint footprint, changes_so_far(place.workspace(), cancel));
  Value::List files;
  for (const auto& [path, stretches] : footprint) {
    if (!protocol::is_safe_path(path)) continue;
    Value::List lines;
    for (const overlap::Stretch& stretch : stretches)
      lines.emplace_back(Value::Map{{"from", stretch.from}, {"to", stretch.to}});
    files.emplace_back(Value::Map{{"path", place.job().secrets.masked(path)}, {"lines", std::move(lines)}});
  }
  const auto fence = static_cast<std::int64_t>(place.item().fence.value);
  return server.call("/v1/work/changes", Value::Map{{"fence", fence}, {"files", std::move(files)}}, cancel);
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
  if (noted.size() < kMaxListedNames && noted.insert(who).second)
    log.note("overlap: " + who + name_list(paths));
}

void watch_overlaps(const Workplace& place, ServerCalls& server, const Cancellation& over) {
  std::set<std::string> noted;
  for (auto pause = kFirstOverlapLook; !over.wait_for(pause);) {
    const auto began = std::chrono::steady_clock::now();
    if (const auto answer = report_changes(place, server, over); answer.ok()) {
      for (const Value& found : list_at(*answer, "items")) note_overlap(place.log(), found, noted);
    }
    const auto took =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    pause = std::min(pause * 3 / 2, std::max(kUsualOverlapLook, took * kRestsPerOverlapLook));
  }
}

}  // namespace

OverlapWatch::OverlapWatch(const Workplace& place, ServerCalls* server) {
  const protocol::WorkItem& item = place.item();
  const bool wanted = item.overlap.empty() ? !item.prompt.empty() : item.overlap != "off";
  if (!wanted || item.workspace.mode != "write" || server == nullptr) return;
  over_.emplace();
  thread_ = std::jthread([this, &place, server] { watch_overlaps(place, *server, *over_); });
}

OverlapWatch::~OverlapWatch() {
  if (over_) over_->cancel();
}

}  // namespace ez::agents
