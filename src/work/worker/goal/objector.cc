// Ends the attempt of an implementer that disputes a check. The dispute is a file, so that it outlives a
// restart and an agent without tools can make one too.
#include <unistd.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/value_members.h"
#include "orchestration/goal/arbiter_brief.h"
#include "orchestration/goal/disputes.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

struct CheckObjection {
  std::string requirement, reason;
};

// "R3: the reason". CHECK_REFUSED.
Result<CheckObjection> read_objection(const protocol::GoalWork& goal, std::string_view text) {
  text = strip(text);
  const std::size_t end = std::min(text.find_first_of(": \t\r\n"), text.size());
  CheckObjection objection{std::string(text.substr(0, end)),
                           shortened(strip(text.substr(end), ": \t\r\n"), goals::kMaxObjectionBytes - 100)};
  const std::vector<std::string> open = goal.disputable;
  if (std::ranges::count(open, objection.requirement) == 0)
    return Error(Code::CheckRefused, "the check of `" + shortened(objection.requirement, 100) +
                                         "` cannot be disputed" +
                                         (open.empty() ? "" : ", only that of " + name_list(open)) +
                                         "; report anything else as a finding");
  if (objection.reason.empty()) return Error(Code::CheckRefused, "a dispute needs a reason");
  return objection;
}

class Objector final : public Runner {
 public:
  explicit Objector(std::unique_ptr<Runner> agent) : agent_(std::move(agent)) {}

  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    request_.emplace(request).add_tools = [this, others = request.add_tools](ToolBox& box) -> Status {
      if (others) EZ_TRY(others(box));
      return request_->place.item().goal->job ? Status() : add_tool(box);  // a job has its planner's tools
    };
    return unless_disputed(agent_->work(*request_, response), response);
  }

  Result<bool> fix(const RunnerRequest&, RunnerResponse& response, const Error& failure,
                   const std::string& text) override {
    const Result<bool> again = agent_->fix(*request_, response, failure, text);
    EZ_TRY(unless_disputed(again.ok() ? Status() : again.error(), response));
    return again.ok() && *again;
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    agent_->finish(request_ ? *request_ : request, response);
  }

 private:
  Status add_tool(ToolBox& box) {
    const auto dispute = [this](const Value& input) -> ToolAnswer {
      const std::string text =
          std::string(input.string_or("requirement", "")) + ": " + std::string(input.string_or("reason", ""));
      const auto objection = read_objection(*request_->place.item().goal, text);
      const Status kept =
          objection.ok() ? keep_in_session(request_->place, goals::kDisputeFile, text) : objection.error();
      if (!kept.ok()) return tool_error(kept.error().message());
      return {"Your work is kept. Unless the ruling follows below, end your turn to get it.", false,
              Error(Code::CheckRefused, objection->reason)};
    };
    EZ_TRY(box.add("dispute_check",
                   "Has an arbiter judge a requirement's check, test or fixture that correct work cannot "
                   "pass. You go on with your work after the ruling.",
                   object_schema({{"requirement", "string", "its id"},
                                  {"reason", "string", "each wrong line that you know of, and why"}}),
                   dispute));
    box.allow_repeat("dispute_check");
    return {};
  }

  // An agent that disputes may well say that it is blocked, or fail.
  Status unless_disputed(Status ended, RunnerResponse& response) {
    Workplace& place = request_->place;
    while (!place.cancel().cancelled()) {
      EZ_ASSIGN(const auto text, handed_in(place, goals::kDisputeFile));
      if (!text) break;
      ::unlink((place.ez_dir() + "/out/" + std::string(goals::kDisputeFile)).c_str());
      const auto objection = read_objection(*place.item().goal, place.job().secrets.masked(*text));
      if (objection.ok()) {
        place.log().note("the agent disputes the check of " + objection->requirement);
        response.remarks.insert(response.remarks.begin(),
                                {std::string(goals::kDisputeRemark), objection->requirement, {}});
        response.final = false;
        return Error(Code::CheckRefused, objection->reason);
      }
      place.log().note(objection.error().message());
      if (!ended.ok()) break;
      const Result<bool> again =
          agent_->fix(*request_, response, objection.error(), "A dispute reads `ID: reason`.");
      if (!again.ok()) ended = again.error();
    }
    return ended;
  }

  const std::unique_ptr<Runner> agent_;
  std::optional<RunnerRequest> request_;  // with the tool
};

}  // namespace

std::unique_ptr<Runner> with_disputes(std::unique_ptr<Runner> agent) {
  return std::make_unique<Objector>(std::move(agent));
}

}  // namespace ez::agents
