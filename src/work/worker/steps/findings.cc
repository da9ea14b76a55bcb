#include "worker/steps/findings.h"

#include <algorithm>

#include "base/shortened.h"

namespace ez::agents {

std::string findings_of(const FindingsRequest& request) {
  constexpr Code kOfTheWork[] = {Code::VerifyFailed,    Code::OutputInvalid,  Code::AgentAsked,
                                 Code::AgentFailed,     Code::AgentStuck,     Code::AgentTurnLimit,
                                 Code::AgentTokenLimit, Code::CommandTimeout, Code::AgentSilent,
                                 Code::CheckRefused,    Code::SecretInWork,   Code::PlanInvalid,
                                 Code::AgentBlocked};
  const protocol::TaskResult& result = request.result;
  const std::string number = std::to_string(request.attempt);
  const std::string kept =
      " kept as commit " + result.commit + " (git show " + result.commit.substr(0, 12) + ")";
  if (request.put_off) {
    if (result.commit.empty()) return {};
    const std::string cause =
        result.error_code == "SIGN_IN_MISSING" ? "A lost sign-in" : "A limit of the account";
    return cause + " ended attempt " + number + " in the middle of the work. What was there is" + kept +
           ": take from it what is good.";
  }
  if (std::ranges::none_of(kOfTheWork, [&](Code code) { return result.error_code == info(code).name; }))
    return {};
  std::string text = "Attempt " + number + " ended so: " + result.error_message + ".";
  if (!result.commit.empty()) text += "\nWhat it had changed is" + kept + ".";
  if (!request.printed.empty())
    text.append("\nThe end of what the check printed:\n\n").append(request.printed);
  return shortened(text, protocol::kMaxFindings - 100);
}

}  // namespace ez::agents
