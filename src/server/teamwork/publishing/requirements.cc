#include "teamwork/publishing/requirements.h"

#include <algorithm>

#include "core/goal_evidence.h"
#include "core/goal_view.h"
#include "orchestration/goal/evidence_words.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kRequirementTableBytes = 20'000;

std::string requirement_row(const Value& requirement, const orchestration::goals::EvidenceWords& words) {
  const auto joined = [](const std::string& one, std::string_view between, const std::string& other) {
    return one.empty() || other.empty() ? one + other : one + std::string(between) + other;
  };
  const std::string state = words.unmet ? "**" + words.state + "**" : words.state;
  const std::string writer = words.writer.empty() ? "" : "written by " + code_span(words.writer);
  return "| " + code_span(text_at(requirement, "id")) + " | " + code_span(text_at(requirement, "text")) +
         " | " + joined(state, ": ", code_span(words.note)) + " | " + joined(writer, ", ", words.check) +
         " | " + words.probe + " | " + words.result + " |\n";
}

}  // namespace

bool is_goal_met(const core::Run& run) { return core::goal_summary(run).bool_or("met", false); }

std::string goal_verdict(const core::Run& run) {
  return (is_goal_met(run) ? "The goal is met: " : "The goal is not met: ") +
         orchestration::goals::tally_text(core::requirements_view(run));
}

std::string requirements_section(const core::Run& run) {
  const std::string head = core::goal_commit(run);
  std::vector<std::pair<int, std::string>> rows;
  for (const Value& requirement : core::requirement_evidence(run)) {
    const auto words = orchestration::goals::evidence_words(requirement, head);
    rows.emplace_back(words.unmet ? 0 : words.state != "holds" ? 1 : 2, requirement_row(requirement, words));
  }
  std::ranges::stable_sort(rows, {}, &std::pair<int, std::string>::first);
  std::string out = "### Requirements\n\n**" + goal_verdict(run) + ".**\n\n" +
                    code_block(text_start(text_at(core::goal_summary(run), "shortfall"), 1'500)) +
                    "| id | requirement | state | check | before the work | last result |\n"
                    "|---|---|---|---|---|---|\n";
  std::size_t shown = 0;
  for (; shown < rows.size() && out.size() + rows[shown].second.size() <= kRequirementTableBytes; ++shown)
    out += rows[shown].second;
  out += "\n";
  if (shown < rows.size()) out += std::to_string(rows.size() - shown) + " more are not listed. ";
  return out + "`ez proof " + to_text(run.id) + "` has all evidence once the run is over.\n\n";
}

}  // namespace ez::teamwork
