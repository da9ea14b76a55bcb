#include "checks/acceptance/acceptance.h"

#include <unistd.h>

#include <algorithm>

#include "base/field_rules.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"
#include "orchestration/file/scenarios.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr int kTriesOfScenario = 2;  // in one judgement
constexpr std::size_t kMaxScriptBytes = 256 * 1024;
constexpr std::size_t kMaxAcceptanceEvidence = 10 * 1024;  // all evidence of a result has 16 KiB
constexpr std::size_t kMaxScriptDiff = 4 * 1024;

bool has_all_of(const std::vector<std::string>& texts, const std::vector<std::string>& wanted) {
  return std::ranges::all_of(wanted, [&](const auto& one) { return std::ranges::count(texts, one) != 0; });
}

// Empty: that commit has none.
Result<std::string> script_at(const Git& git, const std::string& commit, const std::string& scenario) {
  GitCall call;
  call.arguments = {"cat-file", "blob", commit + ":" + orchestration::script_path(scenario)};
  call.max_output_bytes = kMaxScriptBytes;
  EZ_ASSIGN(const ProcessOutcome read, git.run(call));
  return read.succeeded() ? read.out : "";
}

// Texts get shorter until it fits.
Value bounded_evidence(Value::List entries) {
  for (const std::size_t bytes : {std::size_t{300}, std::size_t{100}, std::size_t{0}}) {
    if (to_json(Value(entries)).size() <= kMaxAcceptanceEvidence) break;
    for (Value& entry : entries) {
      Value::List seen = entry.find("observations")->as_list();
      seen.resize(std::min(seen.size(), bytes / 100));
      entry.set("observations", std::move(seen));
      const std::string scenario(entry.string_or("scenario", ""));
      entry.set("scenario", std::string(utf8_prefix(scenario, std::max<std::size_t>(bytes, 60))));
    }
  }
  return entries;
}

}  // namespace

Acceptance::Acceptance(Workplace& place, const AskColleague& ask, const orchestration::CheckRules& rules)
    : place_(place), ask_(ask), agent_(rules.accept_agent) {
  for (const std::string& text : rules.scenarios)
    scenarios_.push_back({text, orchestration::script_name(text)});
}

ScenarioVerdict Acceptance::Scenario::verdict() const {
  return trial && trial->verdict != ScenarioVerdict::kHolds ? trial->verdict : after.verdict;
}

Status Acceptance::write_script(const Scenario& scenario, const std::string& text) const {
  const Workspace& workspace = place_.workspace();
  const std::string path = orchestration::script_path(scenario.text);
  const std::string whole = workspace.tree() + "/" + path;
  if (passes_link(workspace.tree(), path))
    return Error(Code::CheckRefused, "there is a link on the way to " + path + ", which ez has to write");
  if (text.empty()) {
    ::unlink(whole.c_str());
  } else {
    EZ_TRY(make_folders(whole.substr(0, whole.rfind('/'))));
    EZ_TRY(write_file(whole, text));
  }
  // The repository may ignore that folder.
  EZ_TRY(workspace.git()->text(workspace.git_call({"update-index", "--add", "--remove", "--", path})));
  return {};
}

Status Acceptance::take_scripts_out(const std::string& base) {
  for (Scenario& scenario : scenarios_) {
    EZ_ASSIGN(scenario.at_base, script_at(*place_.workspace().git(), base, scenario.text));
    EZ_TRY(write_script(scenario, scenario.at_base));
  }
  return {};
}

Status Acceptance::put_scripts() const {
  for (const Scenario& scenario : scenarios_) {
    if (!scenario.script.empty()) EZ_TRY(write_script(scenario, scenario.script));
  }
  return {};
}

Status Acceptance::take_own_scripts_from(std::vector<std::string>& paths, const Git& git,
                                         const std::string& commit) const {
  for (const Scenario& scenario : scenarios_) {
    const std::string path = orchestration::script_path(scenario.text);
    EZ_ASSIGN(const std::string committed, script_at(git, commit, scenario.text));
    if (committed != scenario.script) return Error(Code::CheckRefused, path + " changed after its replay");
    std::erase(paths, path);
  }
  return {};
}

Status Acceptance::judge(const std::string& base, const std::string& work, JudgedWork& judged,
                         protocol::TaskResult& shares) {
  if (scenarios_.empty()) return {};
  EZ_TRY(probe_acceptance(place_));
  for (Scenario& scenario : scenarios_) {
    // The steps of an agent that found a fault prove nothing.
    if (scenario.trial && scenario.trial->verdict != ScenarioVerdict::kHolds) scenario.script.clear();
    if (scenario.script.empty()) scenario.script = scenario.at_base;
    scenario = {scenario.text, scenario.name, scenario.script, scenario.at_base, scenario.agent_type};
  }
  product_.clear();
  product_failed_ = false;
  EZ_TRY(record_and_replay(work, shares));
  const auto has_run_through = [](const Scenario& one) {
    return !one.after.step_failed && (!one.trial || one.trial->verdict == ScenarioVerdict::kHolds);
  };
  if (!product_failed_ && std::ranges::all_of(scenarios_, has_run_through)) EZ_TRY(compare_with(base));
  return report(judged);
}

Status Acceptance::record(Scenario& scenario, const std::string& work, protocol::TaskResult& shares) {
  const std::string earlier = !scenario.trial ? ""
                              : scenario.trial->unproven
                                  ? scenario.trial->reason
                                  : "Its replay, after the other scenarios:\n" + scenario.after.text;
  ++scenario.tries;
  place_.log().note("acceptance, by an agent: " + scenario.text);
  const std::string prefix = "acceptance/agents/" + std::to_string(++trials_) + "/";
  EZ_ASSIGN(scenario.trial,
            try_scenario(place_.job(), {ask_, agent_, scenario.text, work, earlier}, shares, prefix));
  place_.log().note("the agent's verdict: " + std::string(to_text(scenario.trial->verdict)) + ": " +
                    orchestration::plain_scenario(scenario.trial->reason));
  scenario.script = scenario.trial->script;
  agent_ = scenario.agent_type = scenario.trial->agent_type;
  scenario.after = {};
  return {};
}

ReplayRequest Acceptance::replay_of(const std::string& commit) const {
  ReplayRequest request{commit, {}};
  for (const Scenario& scenario : scenarios_) {
    if (!scenario.script.empty()) request.scripts.emplace(scenario.name, scenario.script);
  }
  return request;
}

Status Acceptance::take_failure(const Error& error) {
  constexpr Code kOfWork[] = {Code::ProductFailed, Code::EnvironmentFailed, Code::RequestInvalid};
  if (std::ranges::count(kOfWork, error.code()) == 0) return error;
  product_ = error.message();
  product_failed_ = true;
  return {};
}

Status Acceptance::record_and_replay(const std::string& work, protocol::TaskResult& shares) {
  const auto needs_agent = [](const Scenario& one) {
    if (one.tries >= kTriesOfScenario) return false;
    if (one.trial && one.trial->verdict != ScenarioVerdict::kHolds) return one.trial->unproven;
    return one.script.empty() || (one.after.step_failed && one.after.verdict == ScenarioVerdict::kFails);
  };
  do {
    for (Scenario& scenario : scenarios_) {
      const Status recorded = needs_agent(scenario) ? record(scenario, work, shares) : Status();
      if (!recorded.ok()) return take_failure(recorded.error());
    }
    const ReplayRequest request = replay_of(work);
    if (request.scripts.empty()) continue;
    Result<Replay> replay = replay_scripts(place_.job(), request);
    if (!replay.ok()) return take_failure(replay.error());
    product_ = std::move(replay->product);
    product_failed_ = replay->product_failed;
    for (Scenario& scenario : scenarios_) scenario.after = std::move(replay->scripts[scenario.name]);
  } while (!product_failed_ && std::ranges::any_of(scenarios_, needs_agent));
  return {};
}

Status Acceptance::compare_with(const std::string& base) {
  ReplayRequest request = replay_of(base);
  request.expects_failure = true;
  auto replay = replay_scripts(place_.job(), request);
  if (place_.cancel().cancelled()) return Error(Code::TaskCancelled, "cancelled during acceptance");
  if (!replay.ok()) return {};  // the work may be what makes that tree run
  for (Scenario& scenario : scenarios_) {
    const Replayed& before = scenario.before.emplace(std::move(replay->scripts[scenario.name]));
    Replayed& after = scenario.after;
    if (after.faults.empty() || !has_all_of(before.faults, after.faults)) continue;
    // They are not this work's, and must not stop every later one.
    for (const std::string& fault : after.faults) {
      scenario.script.insert(scenario.script.find('\n') + 1, "// Known error: " + fault + "\n");
      after.observations.push_back(fault + " (also before the work)");
    }
    after.verdict = ScenarioVerdict::kHolds;
  }
  return {};
}

Result<std::string> Acceptance::keep_picture(const std::string& name, const std::string& bytes) {
  const std::string path = place_.ez_dir() + "/pictures/" + name;
  EZ_TRY(write_file(path, bytes));
  EZ_ASSIGN(protocol::ArtifactRef stored, store_artifact("acceptance/" + name, path, place_.job().artifacts));
  return pictures_.emplace_back(std::move(stored)).sha256;
}

Status Acceptance::report(JudgedWork& judged) {
  pictures_.clear();
  Value::List evidence;
  std::vector<std::string> failed, untried, noticed;
  std::string details;
  for (const Scenario& scenario : scenarios_) {
    const ScenarioVerdict verdict = product_failed_ ? ScenarioVerdict::kFails : scenario.verdict();
    const std::vector<std::string>& seen = scenario.after.observations;
    Value& entry = evidence.emplace_back(Value::Map{{"scenario", scenario.text},
                                                    {"verdict", to_text(verdict)},
                                                    {"script", orchestration::script_path(scenario.text)},
                                                    {"observations", Value::List(seen.begin(), seen.end())}});
    if (!scenario.agent_type.empty()) entry.set("agent_type", scenario.agent_type);
    entry.set("held_before", scenario.before && scenario.before->verdict == ScenarioVerdict::kHolds);
    const std::string after = scenario.name + ".after.png";
    if (!scenario.after.picture.empty()) {
      EZ_ASSIGN(const std::string sha256, keep_picture(after, scenario.after.picture));
      entry.set("after", sha256);
    }
    if (scenario.before && !scenario.before->picture.empty()) {
      EZ_ASSIGN(const std::string sha256,
                keep_picture(scenario.name + ".before.png", scenario.before->picture));
      entry.set("before", sha256);
    }
    for (const std::string& text : seen) {
      if (std::ranges::count(noticed, text) == 0) noticed.push_back(text);
    }
    if (product_failed_) continue;
    if (verdict == ScenarioVerdict::kHolds) {
      place_.log().note("holds: " + scenario.text);
      continue;
    }
    const bool by_agent = scenario.trial && scenario.trial->verdict != ScenarioVerdict::kHolds;
    (verdict == ScenarioVerdict::kFails ? failed : untried)
        .push_back(scenario.text + (by_agent ? " (" + scenario.trial->reason + ")" : ""));
    if (by_agent) {
      details += (verdict == ScenarioVerdict::kFails ? "fails: " : "could not be tried: ") + scenario.text +
                 "\n  the agent that tried it says: " + scenario.trial->reason + "\n";
    }
    // The replay of an agent's steps may pass where the agent has seen something wrong.
    const bool shows_it = !by_agent || (scenario.after.step_failed && scenario.after.verdict == verdict);
    details += shows_it ? scenario.after.text + "\n" : shortened(scenario.script, kMaxScriptDiff);
    if (!scenario.after.picture.empty()) details += "  the page at the end: /ez/pictures/" + after + "\n";
  }
  judged.evidence.acceptance = bounded_evidence(std::move(evidence));
  for (const std::string& text : noticed) place_.log().note("noticed: " + text);
  if (!noticed.empty()) {
    judged.remarks.push_back(
        {"acceptance_noticed",
         shortened("in the browser: " + name_list(noticed), protocol::kMaxRemarkBytes - 100),
         {}});
  }
  if (product_failed_) {
    judged.failure = Error(Code::VerifyFailed, "no scenario holds: " + product_);
  } else if (!failed.empty()) {
    judged.failure = Error(Code::VerifyFailed, "a scenario fails: " + name_list(failed));
  } else if (!untried.empty()) {
    judged.failure = Error(Code::AcceptanceUntried, "a scenario could not be tried: " + name_list(untried));
  } else {
    const auto was_red = [](const Scenario& one) {
      return one.before && one.before->verdict != ScenarioVerdict::kHolds;
    };
    if (std::ranges::none_of(scenarios_, was_red)) return {};
    if (!judged.evidence.flaky) {
      judged.evidence.red_before = true;
      judged.evidence.red_by = "agent";
      judged.evidence.red_before_skipped.clear();
    }
    std::erase_if(judged.remarks, [](const auto& one) { return one.kind == "check_green_before"; });
    return {};
  }
  judged.details = shortened(details, kMaxCheckText - 2 * kMaxScriptDiff) + product_ + "\n";
  place_.log().append(judged.details);
  return {};
}

Status flag_changed_scripts(const WorkChanges& changes, JudgedWork& judged) {
  const auto is_script = [](const WorkFile& file) {
    return file.guarded && file.path.starts_with(orchestration::kScriptFolder);
  };
  const std::vector<std::string> paths = changes.paths(is_script);
  if (paths.empty()) return {};
  judged.flags.push_back(flag_at("scripts_changed",
                                 "it changed acceptance scripts, which only ez records: " + name_list(paths),
                                 paths.front(), changes.first_changed_line(paths.front())));
  EZ_ASSIGN(const std::string diff, changes.diff(is_script, kMaxScriptDiff));
  judged.details += diff;
  return {};
}

}  // namespace ez::agents::checks
