// Runs the checks of requirements on one commit, each in a workspace of its own.
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxVerdictText = 1'200;

class VerifierRole final : public Runner {
 public:
  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    Workplace& place = request.place;
    const Value* asked = place.item().goal.find("checks");
    if (asked == nullptr || !asked->is_list())
      return Error(Code::RequestInvalid, "goal.checks: must be a list");
    Value::Map verdicts;
    for (const Value& check : asked->as_list()) {
      const std::string id(check.string_or("requirement", ""));
      const std::string script(check.string_or("script", "false"));
      EZ_ASSIGN(checks::CheckRun ran, run_on_goal_commit(place, script, false));
      if (!ran.passed() && check.bool_or("held", false)) {
        place.log().note("the check of " + id + " has passed before, and is repeated");
        EZ_ASSIGN(ran, run_on_goal_commit(place, script, false));
      }
      if (!ran.passed()) place.log().append(ran.text);
      const bool early = ran.passed() && check.bool_or("must_fail", false);
      place.log().note(id + (early          ? " passes its check, though no task has worked on it"
                             : ran.passed() ? " holds"
                                            : " does not hold"));
      verdicts.emplace_back(
          id, Value::Map{{"passed", ran.passed()},
                         {"took_ms", std::int64_t{ran.process.duration.count()}},
                         {"output_sha256", ran.output_sha256},
                         {"printed", ran.passed() ? "" : shortened(ran.text, kMaxVerdictText)}});
      if (early) verdicts.back().second.set("early", true);
    }
    response.output = Value::Map{{"verdicts", std::move(verdicts)}};
    return {};
  }
};

}  // namespace

std::unique_ptr<Runner> verifier_role() { return std::make_unique<VerifierRole>(); }

}  // namespace ez::agents
