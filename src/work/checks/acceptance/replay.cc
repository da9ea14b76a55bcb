#include "checks/acceptance/replay.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/plan/colleagues.h"
#include "checks/run/run_check.h"
#include "orchestration/file/scenarios.h"
#include "sandbox/files.h"
#include "workplace/job/attempt_secrets.h"
#include "workplace/job/secret_forms.h"
#include "workplace/product/product_use.h"
#include "workplace/steps/workspace.h"

namespace ez::agents::checks {
namespace {

constexpr std::string_view kScenarioVerdicts[] = {"holds", "fails", "could_not_try"};
constexpr std::string_view kShownScripts = "/ez/scripts/";
constexpr std::size_t kMaxReplayReport = 4 << 20;
constexpr std::size_t kMaxScreenshotBytes = 4 << 20;
constexpr std::size_t kMaxReplayText = 5'000;

// Empty where it is absent, a link, or too large.
std::string left_by_replay(const Workplace& place, const std::string& name, std::size_t max_bytes) {
  const auto file = open_beneath(place.ez_dir(), "artifacts/acceptance/" + name);
  if (!file.ok()) return "";
  auto bytes = read_all(file->get(), max_bytes);
  return bytes.ok() ? std::move(*bytes) : "";
}

std::vector<std::string> reported_texts(const Value& result, std::string_view key) {
  std::vector<std::string> texts;
  for (const Value& text : list_at(result, key)) {
    if (text.is_string()) texts.push_back(orchestration::plain_scenario(text.as_string()));
  }
  return texts;
}

Replayed read_replayed(const Workplace& place, const std::string& name, const Value& result) {
  const std::string text = replace_all(std::string(result.string_or("text", "")), std::string(kShownScripts),
                                       std::string(orchestration::kScriptFolder));
  return {scenario_verdict_of(result.string_or("verdict", "")),
          result.find("error") != nullptr,
          reported_texts(result, "faults"),
          reported_texts(result, "observations"),
          shortened(text, kMaxReplayText),
          left_by_replay(place, name + ".png", kMaxScreenshotBytes)};
}

Status replay_in(Workplace& place, const ReplayRequest& request, Replay& out) {
  // Read-only, so that the product cannot change them.
  const std::string folder = place.ez_dir() + "/scripts";
  EZ_TRY(make_folders(folder));
  place.show({folder, std::string(kShownScripts.substr(0, kShownScripts.size() - 1)), false});
  std::string command = request.expects_failure ? "EZ_ACCEPT_STEP_MS=1500 ez-accept" : "ez-accept";
  for (const auto& [name, script] : request.scripts) {
    EZ_TRY(write_file(std::string(folder).append("/").append(name).append(".js"), script));
    command.append(" ").append(kShownScripts).append(name).append(".js");
  }
  const CheckRun ran = run_check(place, {command, {}, false});
  EZ_TRY(ran.ran);
  if (place.cancel().cancelled()) return Error(Code::TaskCancelled, "cancelled during acceptance");
  if (ran.process.stopped) return *ran.process.stopped;
  const auto parsed = parse_json(left_by_replay(place, "report.json", kMaxReplayReport));
  const Value report = parsed.ok() && parsed->is_map() ? *parsed : Value(Value::Map{});
  out.product = shortened(report.string_or("product", ""), kMaxReplayText);
  out.product_failed = report.bool_or("product_failed", false);
  const Value* results = report.find("scripts");
  for (const auto& [name, script] : request.scripts) {
    const Value* result = results != nullptr && results->is_map() ? results->find(name) : nullptr;
    Replayed& replayed = out.scripts[name];
    replayed.text = "could not be tried: " + shortened(ran.text, kMaxReplayText);
    if (result != nullptr && result->is_map()) replayed = read_replayed(place, name, *result);
  }
  return {};
}

}  // namespace

std::string_view to_text(ScenarioVerdict verdict) { return kScenarioVerdicts[static_cast<int>(verdict)]; }

ScenarioVerdict scenario_verdict_of(std::string_view word) {
  return word == "holds"   ? ScenarioVerdict::kHolds
         : word == "fails" ? ScenarioVerdict::kFails
                           : ScenarioVerdict::kUntried;
}

protocol::WorkItem acceptance_item(const protocol::WorkItem& item) {
  protocol::WorkItem side = side_item(item);
  side.secrets.clear();
  side.sandbox.network = side.sandbox.shared_ports = false;
  return side;
}

Status probe_acceptance(Workplace& place) {
  const auto product = find_product(place.item(), place.workspace().tree());
  const bool has_pages = !product.ok() || product->has_value() || names_live_product(place.item());
  EZ_TRY(write_acceptance_tools(place.ez_dir()));
  SandboxSpec spec = place.sandbox_spec();
  show_acceptance_tools(place.ez_dir(), spec);
  spec.argv = {"/ez/acceptance/ez-accept", "--probe", has_pages ? "browser" : "terminal"};
  std::string said;
  const auto keep = [&said](std::string_view bytes) {
    if (said.size() < kMaxReplayText) said.append(bytes);
  };
  EZ_ASSIGN(const SandboxOutcome ran, place.run_command(std::move(spec), std::chrono::minutes(1), keep));
  if (ran.process.stopped) return *ran.process.stopped;
  if (ran.process.exit_code != 0)
    return Error(Code::AcceptanceUntried, "its scenarios " + std::string(strip(said)));
  if (!strip(said).empty()) place.log().note(strip(said));
  return {};
}

Result<Replay> replay_scripts(const Job& job, const ReplayRequest& request) {
  protocol::WorkItem item = acceptance_item(job.item);
  // The task's commands decide what is installed.
  item.run_command = job.item.run_command;
  item.verify = job.item.verify;
  VisitRequest tree{workspace_of(item, request.commit)};
  tree.quiet = true;
  Replay out;
  EZ_TRY(visit_tree(job.of(item), std::move(tree), [&](Workplace& place) {
           return replay_in(place, request, out);
         }).status);
  return out;
}

}  // namespace ez::agents::checks
