#include "worker/explore/judge_step.h"

#include <algorithm>

#include "checks/acceptance/replay.h"
#include "orchestration/goal/exploration.h"
#include "worker/attempt/session.h"
#include "worker/explore/explore_step.h"
#include "worker/explore/judge_findings.h"

namespace ez::agents {
namespace {

bool needs_no_judge(const JudgedFile& file) {
  return file.edits.empty() && file.strays.empty() && file.unproven.empty() &&
         std::ranges::all_of(file.requirements(), [&](const std::string& id) { return file.passes(id); });
}

protocol::TaskResult ask_judge_of_goal(const AttemptRequest& attempt, std::vector<JudgedFile> files,
                                       std::unique_ptr<Runner> agent) {
  const Job& job = attempt.job;
  protocol::WorkItem item = checks::acceptance_item(job.item);
  item.goal = job.item.goal;
  item.findings = job.item.findings;
  item.output_schema = judge_output_schema();
  item.prompt = job.item.prompt;
  std::string not_seen;
  if (job.item.goal->judge && job.item.goal->judge->looks &&
      std::ranges::all_of(files, &std::string::empty, &JudgedFile::text)) {
    const Result<JourneyRun> first = take_first_look(job);
    not_seen = !first.ok() ? first.error().message() : first->has_product ? "" : "no product was started";
    item.prompt += "\n\n## The product, as a new visitor sees it\n\n" +
                   (not_seen.empty() ? first->journeys[0].shown : "Run no journeys: " + not_seen);
  }
  const auto judge =
      judge_role(job, std::move(files), std::move(not_seen), explorer_role(job, std::move(agent)));
  return execute_in_session(attempt.of(job.of(item), job.item.goal->commit), *judge);
}

}  // namespace

protocol::TaskResult run_judge_step(const AttemptRequest& attempt, std::unique_ptr<Runner> agent) {
  const Job& job = attempt.job;
  Result<std::vector<JudgedFile>> files = judged_files(job);
  if (const Status ran = files.ok() ? run_examples(job, *files) : files.error(); !ran.ok())
    return result_without_agent(job, ran.error());
  protocol::TaskResult result =
      std::ranges::all_of(*files, needs_no_judge)
          ? result_without_agent(
                job, Value(Value::Map{{"files", weigh_findings(*job.item.goal, *files, {}).files}}))
          : ask_judge_of_goal(attempt, std::move(*files), std::move(agent));
  const auto is_picture = [](const protocol::ArtifactRef& one) {
    return one.name.starts_with(orchestration::goals::kPagePictures);
  };
  if (result.outcome == protocol::Outcome::kSucceeded && std::ranges::none_of(result.artifacts, is_picture))
    std::ignore = replay_fixed_journeys(
        job, result.artifacts);  // it logs a failure, and the ending calls the old ones so
  return result;
}

}  // namespace ez::agents
