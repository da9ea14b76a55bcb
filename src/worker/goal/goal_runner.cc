#include "worker/goal/goal_runner.h"

#include "base/shortened.h"
#include "orchestration/goal/goal.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxFindingsOfAttempt = 3;

class ImplementerRole final : public AgentRole {
 public:
  using AgentRole::AgentRole;

 private:
  Status add_tools(ToolBox& box) override {
    const auto report = [this](const Value& input) -> ToolAnswer {
      if (findings_.size() == kMaxFindingsOfAttempt) return tool_error("no more findings are taken");
      findings_.push_back(shortened(input.string_or("text", ""), protocol::kMaxRemarkBytes));
      return {"The planner gets it when this attempt ends. Go on with your task.", false, std::nullopt};
    };
    return box.add(
        "report_finding",
        "Tells the planner what it has to know: the plan or a check is wrong, or work is missing that "
        "is not yours. Not for reports of progress.",
        object_schema({{"text", "string", "what you found, in a few sentences"}}), report);
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    AgentRole::finish(request, response);
    for (const std::string& text : findings_) {
      response.remarks.push_back(
          {std::string(orchestration::goals::kFindingRemark), request.place.job().secrets.masked(text), {}});
    }
  }

  std::vector<std::string> findings_;
};

}  // namespace

Result<std::unique_ptr<Runner>> in_goal_role(const protocol::WorkItem& item, std::unique_ptr<Runner> agent) {
  const std::string role(item.goal.string_or("role", ""));
  if (role.empty() || (role == "work" && item.prompt.empty())) return agent;
  if (role == "work") return std::unique_ptr<Runner>(std::make_unique<ImplementerRole>(std::move(agent)));
  if (role == "plan") return planner_role(std::move(agent));
  if (role == "check") return item.prompt.empty() ? given_check_role() : check_writer_role(std::move(agent));
  if (role == "verify") return verifier_role();
  if (role == "record") return recorder_role();
  return Error(Code::RequestInvalid, "goal.role: this worker does not know " + shortened(role, 40));
}

}  // namespace ez::agents
