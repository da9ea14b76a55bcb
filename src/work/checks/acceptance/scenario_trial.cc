#include "checks/acceptance/scenario_trial.h"

#include <algorithm>

#include "base/json.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::string_view kStepsArtifact = "steps.json";
constexpr std::size_t kMaxStepsBytes = 256 * 1024;
constexpr std::size_t kMaxTrialReason = 800;
constexpr std::size_t kMaxToldTask = 6 * 1024;
constexpr std::int64_t kLongestToolCallMs = 90'000;  // a command of its terminal has a minute

constexpr std::string_view kTrialSchema = R"({
  "type": "object", "required": ["verdict", "reason"],
  "properties": {
    "verdict": {"type": "string", "enum": ["holds", "fails", "could_not_try"]},
    "reason": {"type": "string", "maxLength": 800}}})";

// The same in every run, so that a recorded conversation can be played again.
std::string unique_word(const std::string& scenario) { return "q" + sha256_hex(scenario).substr(8, 7); }

std::string trial_prompt(const protocol::WorkItem& item, const TrialRequest& request) {
  std::string out = prompts::text("team/acceptance", {{"word", unique_word(request.scenario)}}) + "\n";
  out += quoted_section("The scenario", request.scenario);
  out += quoted_section("Why the last try did not count", shortened(request.earlier, kMaxToldTask));
  return out + quoted_section("What the builder was asked for", shortened(item.prompt, kMaxToldTask));
}

Result<Value::List> recorded_steps(const Job& job, const protocol::TaskResult& result) {
  const auto stored = std::ranges::find(result.artifacts, kStepsArtifact, &protocol::ArtifactRef::name);
  if (stored == result.artifacts.end() || stored->size > std::int64_t{kMaxStepsBytes}) return Value::List();
  const TemporaryFolder folder("steps");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  EZ_TRY(job.artifacts.fetch(stored->sha256, folder.path() + "/steps"));
  EZ_ASSIGN(const std::string text, read_file(folder.path() + "/steps", kMaxStepsBytes));
  const auto steps = parse_json(text);
  return steps.ok() && steps->is_list() ? steps->as_list() : Value::List();
}

void write_script(Trial& trial, const std::string& scenario, const Value::List& steps) {
  bool asserts = false;
  for (const Value& step : steps) {
    const bool worked = step.bool_or("ok", false);
    if (!worked && (trial.verdict == ScenarioVerdict::kHolds || &step != &steps.back())) continue;
    trial.script.append(step.string_or("code", "")) += "\n";
    asserts = asserts || step.bool_or("asserts", false);
  }
  if (!trial.script.empty()) trial.script.insert(0, "// Scenario: " + scenario + "\n");
  if (trial.verdict != ScenarioVerdict::kHolds || asserts) return;
  trial = {ScenarioVerdict::kUntried, "the agent says that it holds, but has asserted nothing", "",
           trial.agent_type, true};
}

bool is_agents_own_failure(Code code) {
  constexpr Code kOwn[] = {Code::OutputInvalid,  Code::AgentFailed, Code::AgentNoResult,
                           Code::AgentStuck,     Code::AgentAsked,  Code::AgentTokenLimit,
                           Code::AgentTurnLimit, Code::AgentBlocked};
  return std::ranges::count(kOwn, code) != 0;
}

}  // namespace

Result<Trial> try_scenario(const Job& job, const TrialRequest& request, protocol::TaskResult& shares,
                           const std::string& prefix) {
  protocol::WorkItem item = acceptance_item(job.item);
  item.prompt = trial_prompt(job.item, request);
  item.output_schema = *parse_json(kTrialSchema);
  const Value::List command{"/ez/acceptance/ez-accept", "--record", unique_word(request.scenario)};
  item.mcp = Value::Map{{"product", Value::Map{{"command", command}, {"timeout_ms", kLongestToolCallMs}}}};
  const protocol::TaskResult result = request.ask(request.agent, item, request.commit);
  add_share(shares, result, prefix);
  std::erase_if(shares.artifacts,
                [&](const auto& one) { return one.name == prefix + std::string(kStepsArtifact); });
  if (job.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during acceptance");
  Trial trial;
  trial.agent_type = item.agent_type;
  if (const Status worked = status_of(result); !worked.ok()) {
    if (!is_agents_own_failure(worked.error().code())) return worked.error();
    trial.reason = "the agent gave no verdict: " + shortened(worked.error().to_string(), kMaxTrialReason);
    trial.unproven = true;
    return trial;
  }
  trial.verdict = scenario_verdict_of(result.output.string_or("verdict", ""));
  trial.reason = shortened(result.output.string_or("reason", ""), kMaxTrialReason);
  EZ_ASSIGN(const Value::List steps, recorded_steps(job, result));
  write_script(trial, request.scenario, steps);
  return trial;
}

}  // namespace ez::agents::checks
