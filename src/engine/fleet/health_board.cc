#include "fleet/health_board.h"

namespace ez::fleet {

const char* level_name(Level level) {
  constexpr const char* kNames[] = {"down", "alive", "ready", "useful"};
  return kNames[static_cast<std::size_t>(level)];
}

const char* remedy_name(Remedy remedy) {
  constexpr const char* kNames[] = {"none", "set_aside", "drain", "restart", "fail_over", "ask_person"};
  return kNames[static_cast<std::size_t>(remedy)];
}

std::vector<Finding> HealthBoard::update(std::vector<Finding> findings, std::int64_t now_ms) {
  std::vector<Finding> news;
  std::map<std::string, Finding> next;
  for (Finding& finding : findings) {
    std::string key = finding.kind + " " + finding.name;
    if (next.contains(key)) continue;
    const auto before = findings_.extract(key);
    const bool unwell = !finding.problem.empty();
    const bool was_unwell = before && !before.mapped().problem.empty();
    finding.since_ms = before && unwell == was_unwell ? before.mapped().since_ms : now_ms;
    if (unwell && finding.current && now_ms - finding.since_ms >= kAskAfterMs)
      finding.remedy = Remedy::kAskPerson;
    if (unwell != was_unwell || (unwell && finding.remedy != before.mapped().remedy)) news.push_back(finding);
    next.emplace(std::move(key), std::move(finding));
  }
  for (const auto& [key, gone] : findings_) {
    if (!gone.problem.empty()) news.push_back({gone.kind, gone.name, Level::kReady});
  }
  findings_ = std::move(next);
  return news;
}

}  // namespace ez::fleet
