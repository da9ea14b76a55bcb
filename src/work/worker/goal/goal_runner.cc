#include "worker/goal/goal_runner.h"

#include <unistd.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/shortened.h"
#include "base/split.h"
#include "orchestration/goal/briefs.h"
#include "prompts/prompts.h"
#include "runners/conversation/earlier_work.h"
#include "worker/goal/design_files.h"
#include "worker/goal/job_work.h"
#include "worker/goal/own_files.h"
#include "worker/goal/plan_tools.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxFindingsOfAttempt = 3;
constexpr std::size_t kMaxFindingBytes = protocol::kMaxRemarkBytes - 100;  // shortened() adds a line

// Findings are lines of a file, so that they outlive a restart and an agent without tools can report too.
class ImplementerRole final : public AgentRole {
 public:
  using AgentRole::AgentRole;

 private:
  Status begin(Workplace& place) override {
    place_ = &place;
    const protocol::GoalWork& goal = *place.item().goal;
    EZ_TRY(write_starter_files(place));
    // Work that no longer applies is begun anew.
    has_failed_work_ = !goal.failed_work.is_null() && place.item().attempt == 1 &&
                       restore_what_applies(place.workspace(), goal.failed_work).ok();
    EZ_TRY(lay_examples(place));
    return write_design_files(place);
  }

  [[nodiscard]] std::string briefing() const override {
    return has_failed_work_ ? prompts::text("goal/earlier-attempt") : "";
  }

  Status take(Workplace& place, RunnerResponse&) override {
    format_work(place);
    EZ_TRY(keep_design_files(place));
    EZ_TRY(keeps_examples(place));
    return restore_own_files(place);
  }

  // Lines beyond the limit belong to the last finding.
  [[nodiscard]] std::vector<std::string> reported() const {
    const auto text = handed_in(*place_, goals::kFindingsFile);
    std::vector<std::string> findings;
    if (!text.ok() || !text->has_value()) return findings;
    for (const std::string_view line : split_ended<std::string_view>(**text, '\n')) {
      if (strip(line).empty()) continue;
      if (findings.size() < kMaxFindingsOfAttempt) {
        findings.emplace_back(strip(line));
      } else {
        findings.back().append(" ").append(strip(line));
      }
    }
    return findings;
  }

  ToolAnswer report(const Value& input) {
    std::string text(strip(input.string_or("text", "")));
    if (text.empty()) return tool_error("the text is empty");
    if (text.size() > kMaxFindingBytes)
      return tool_error("the text has more than " + std::to_string(kMaxFindingBytes) + " bytes");
    std::ranges::replace(text, '\n', ' ');
    const std::vector<std::string> findings = reported();
    if (std::ranges::count(findings, text) == 0) {
      if (findings.size() == kMaxFindingsOfAttempt) return tool_error("no more findings are taken");
      std::string lines;
      for (const std::string& earlier : findings) lines += earlier + "\n";
      const Status kept = keep_in_session(*place_, goals::kFindingsFile, lines + text + "\n");
      if (!kept.ok()) return tool_error(kept.error().message());
    }
    return {"The planner gets it when this attempt ends. Go on with your task.", false, std::nullopt};
  }

  Status add_tools(ToolBox& box) override {
    if (place_->item().goal->job) return add_closed_plan_tools(box, *place_);
    EZ_TRY(box.add("report_finding",
                   "Tells the planner what it has to know: the plan is wrong, or work is missing that "
                   "is not yours. Not for reports of progress.",
                   object_schema({{"text", "string", "what you found, in a few sentences"}}),
                   [this](const Value& input) { return report(input); }));
    box.allow_repeat("report_finding");
    return {};
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    AgentRole::finish(request, response);
    if (place_ == nullptr) return;
    for (const std::string& text : reported()) {
      response.remarks.push_back({std::string(goals::kFindingRemark),
                                  shortened(place_->job().secrets.masked(text), kMaxFindingBytes),
                                  {}});
    }
    // The next attempt goes on with the session's files, and must not report them again.
    ::unlink((place_->ez_dir() + "/out/" + std::string(goals::kFindingsFile)).c_str());
  }

  Workplace* place_ = nullptr;
  bool has_failed_work_ = false;
};

}  // namespace

Result<std::unique_ptr<Runner>> in_goal_role(const protocol::WorkItem& item, std::unique_ptr<Runner> agent) {
  using enum protocol::GoalRole;
  switch (item.goal->role) {
    case kNone:
      return agent;
    case kWork:
      return std::unique_ptr<Runner>(std::make_unique<ImplementerRole>(with_disputes(std::move(agent))));
    case kPlan:
      return planner_role(std::move(agent));
    case kCheck:
      return item.prompt.empty() ? given_check_role() : check_writer_role(std::move(agent));
    case kTests:
      return test_writer_role(std::move(agent));
    case kDispute:
      return arbiter_role(std::move(agent));
    case kVerify:
      return verifier_role();
    case kRecord:
      return recorder_role();
    default:
      return Error(Code::RequestInvalid, "goal.role: this worker does not know the role of " + item.task);
  }
}

}  // namespace ez::agents
