#include "worker/explore/explore_step.h"

#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/acceptance/replay.h"
#include "prompts/prompts.h"
#include "worker/attempt/session.h"
#include "worker/explore/journeys.h"
#include "workplace/product/product_use.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxReplayReason = 1'000;  // the output has to fit into the result

// It is broken where there are pages and no browser.
constexpr std::string_view kFirstLook = R"js(const start = await fetch('/');
if (start.ok && start.headers.get('content-type')?.includes('html')) {
  await page?.goto('/');
  await look();
  const links = await page.$$eval('a[href]', (all) => all.map((link) => link.href.split('#')[0]));
  const own = new Set(links.filter((link) => link.startsWith(`${url}/`) && link !== page.url()));
  for (const link of [...own].slice(0, linkedPages)) await page.goto(link).then(() => look(), () => {});
} else {
  console.log('GET / answers', start.status, await start.text());
})js";

protocol::WorkItem item_without_repository(const protocol::WorkItem& whole, const JourneyRun& first) {
  protocol::WorkItem item = checks::acceptance_item(whole);
  item.workspace = {};
  item.workspace.mode = "none";
  item.inputs = item.environment = {};
  item.goal = whole.goal;
  item.findings = whole.findings;
  item.output_schema = explorer_output_schema();
  item.prompt = whole.prompt + "\n\n## The product, as a new visitor sees it\n\n" + first.journeys[0].shown;
  if (!first.no_browser.empty()) item.prompt += "\n\n" + prompts::text("goal/explorer-no-browser");
  if (!first.services.empty()) item.prompt += "\n\n" + first.services;
  return item;
}

}  // namespace

protocol::TaskResult result_without_agent(const Job& job, Result<Value> output) {
  protocol::TaskResult result = unfinished_result(job);
  conclude(job, output.ok() ? Status() : output.error(), result);
  if (output.ok()) result.output = std::move(*output);
  result.final = !output.ok() && output.error().code() == Code::AcceptanceUntried;
  return result;
}

Result<Value> replay_fixed_journeys(const Job& job, std::vector<protocol::ArtifactRef>& pictures) {
  Value replays{Value::Map{}};
  for (const Value& asked : job.item.goal->journeys) {
    if (const std::string stored(asked.string_or("pictures_of", "")); !stored.empty()) {
      const Status taken = retake_page_pictures(job, stored, pictures);
      if (!taken.ok()) job.log.note("the pictures could not be taken again: " + taken.error().message());
      continue;
    }
    const Journey journey{std::string(asked.string_or("requirement", "")),
                          std::string(asked.string_or("helpers", "")),
                          std::string(asked.string_or("script", ""))};
    EZ_ASSIGN(const Journey ran, replay_journey(job, journey));
    replays.set(journey.name, Value::Map{{"result", ran.result},
                                         {"place", shortened(ran.place, 200)},
                                         {"observed", shortened(ran.why, kMaxReplayReason)}});
  }
  return Value(Value::Map{{"replays", std::move(replays)}});
}

Result<JourneyRun> take_first_look(const Job& job) {
  protocol::WorkItem at_commit = job.item;
  at_commit.workspace.base = job.item.goal->commit;
  if (lacks_product(at_commit)) return JourneyRun();
  const char* setting =
      job.item.goal->judge ? "const linkedPages = 0;" : "const linkedPages = 4;";  // a judge has the source
  EZ_ASSIGN(JourneyRun run, run_journeys(job, {{"", setting, std::string(kFirstLook)}}, Patience::kVerdict));
  const Journey& look = run.journeys[0];
  if (look.result != "broken") return run;
  return Error(run.no_browser.empty() ? Code::ProductFailed : Code::AcceptanceUntried,
               "its start page could not be opened: " + look.why.substr(0, look.why.find('\n')));
}

protocol::TaskResult run_explore_step(const AttemptRequest& attempt, std::unique_ptr<Runner> agent) {
  const Job& job = attempt.job;
  if (job.item.prompt.empty()) {
    std::vector<protocol::ArtifactRef> pictures;
    protocol::TaskResult result = result_without_agent(job, replay_fixed_journeys(job, pictures));
    result.artifacts = std::move(pictures);
    return result;
  }
  const Result<JourneyRun> first = take_first_look(job);
  if (!first.ok()) return result_without_agent(job, first.error());
  if (!first->has_product) return result_without_agent(job, Value(Value::Map{{"no_product", true}}));
  const protocol::WorkItem item = item_without_repository(job.item, *first);
  return execute_in_session(attempt.of(job.of(item)), *explorer_role(job, std::move(agent)));
}

}  // namespace ez::agents
