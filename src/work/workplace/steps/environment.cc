#include "workplace/steps/environment.h"

#include "languages/text.h"
#include "workplace/environment/environments.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/outage_wait.h"

namespace ez::agents {
namespace {

// As known_services.sh says it. No plan can mend that.
constexpr std::string_view kMissingProgram = R"(([\w./-]+ is not installed\. Install it with: .*))";

Status provide_environment_once(const Job& job, const EnvironmentRequest& request,
                                EnvironmentResponse& response) {
  response = {};
  if (job.host.environments == nullptr) return {};
  EnvironmentNeed need;
  need.certain = request.certain;
  need.preferred = request.preferred;
  need.secrets = job.secrets.source();
  need.report = job.host.setup;
  const auto prepare = [&] {
    return job.host.environments->of(job.item, request.tree, job.log, job.cancel, &need);
  };
  auto prepared = prepare();
  for (OutageWait wait(job); !need.lost_host.empty(); prepared = prepare()) {
    if (!wait.pause(
            {OutageCause::kNetwork, "the setup has no connection to " + std::exchange(need.lost_host, "")}))
      break;
  }
  for (OutageWait wait(job); job.item.goal && !prepared.ok(); prepared = prepare()) {
    const std::string lack = languages::captured(prepared.error().message(), kMissingProgram);
    if (lack.empty() || !wait.pause({OutageCause::kProgram, lack})) break;
  }
  response.failure = std::move(need.failure);
  response.tree_breaks_setup = need.tree_breaks_setup;
  if (!prepared.ok() && need.tree_breaks_setup && job.item.kind == protocol::WorkKind::kMerge)
    return Error(Code::VerifyFailed, "the check cannot run on this tree: " + prepared.error().message());
  if (!prepared.ok()) return prepared.error();
  if (!*prepared) return {};
  response.plan = std::make_shared<const EnvironmentPlan>(std::move((*prepared)->plan));
  response.ground.emplace(std::move((*prepared)->ground));
  return {};
}

}  // namespace

Status provide_environment(const Job& job, const EnvironmentRequest& request, EnvironmentResponse& response) {
  return retry_on_full_disk(job, [&] { return provide_environment_once(job, request, response); });
}

}  // namespace ez::agents
