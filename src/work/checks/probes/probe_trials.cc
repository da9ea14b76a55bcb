#include "checks/probes/probe_trials.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/plain_output.h"
#include "base/shortened.h"
#include "checks/plan/check_time.h"
#include "checks/plan/colleagues.h"
#include "checks/probes/control_trees.h"
#include "checks/reading/check_text.h"
#include "checks/run/build_cache.h"
#include "workplace/environment/finished_plan.h"
#include "workplace/visit.h"

namespace ez::agents::checks {
namespace {

constexpr int kWrongResultStatus = 42;  // no interpreter or test runner ends with it by itself
constexpr int kStoppedProbeStatus = 124;
constexpr std::size_t kMaxTriedProbes = 100;
constexpr std::chrono::milliseconds kLeastProbeLimit = std::chrono::minutes(1);
constexpr std::chrono::milliseconds kMostProbeLimit = std::chrono::minutes(5);
constexpr int kProbeLimitsInAll = 10;
constexpr int kProbeLimitsInGoal = 4;  // for each of its tasks
constexpr int kProbeRepetitions = 4;
constexpr int kExampleRepetitions = 2;                    // it has run among the others too
constexpr std::chrono::seconds kProbeRepetitionTime{10};  // after that, no further repetition begins

std::string probe_run_text(std::string_view when, const ProbeRun& run, std::size_t max_bytes) {
  std::string out =
      std::string(when) + (run.status < 0 ? ": not started" : ": status " + std::to_string(run.status));
  const std::string printed = shortened(run.output, max_bytes);
  for (const std::string_view line : lines_of(printed)) out.append("\n> ").append(line);
  return out + "\n";
}

// Digits are left out, since times and line numbers differ between runs that end alike.
bool ends_alike(ProbeRun one, ProbeRun other) {
  for (ProbeRun* ran : {&one, &other})
    std::erase_if(ran->output, [](char c) { return c >= '0' && c <= '9'; });
  return one.status == other.status && one.output == other.output;
}

// It fails on both trees. Is there a sign that this is no mistake of its own? The reviewer has seen an
// example fail, and could have withdrawn it.
bool may_show_crash(const ProbeTrial& trial) {
  return !trial.name.empty() || trial.has_held ||
         (trial.before.status > 0 && !ends_alike(trial.before, trial.after));
}

}  // namespace

std::string_view refusal_of(ProbeOutcome outcome) {
  switch (outcome) {
    case ProbeOutcome::kPasses:
      return "it passes after the change";
    case ProbeOutcome::kBroken:
      return "it fails in the same way without the change";
    case ProbeOutcome::kUnstable:
      return "it is flaky or too slow, or depends on comments in the source or on git";
    case ProbeOutcome::kRunsNoCode:
      return "it ends the same way when the project's code cannot be loaded";
    default:
      return "";
  }
}

std::string explanation_of(ProbeOutcome outcome) {
  switch (outcome) {
    case ProbeOutcome::kRegression:
      return "reproduced: it passes before the change and fails after it";
    case ProbeOutcome::kUnmet:
      return "reproduced: it fails on both trees; quote the request if that asks for it";
    case ProbeOutcome::kNotAsked:
      return "it fails before and after the change, and quotes no words of the request";
    case ProbeOutcome::kFails:
      return "it fails after the change";
    case ProbeOutcome::kUntried:
      return "not tried: its tree could not be prepared, or probes have reached a limit of size, number or "
             "time";
    default:
      return "no finding: " + std::string(refusal_of(outcome));
  }
}

std::string ProbeTrial::outputs(std::size_t max_bytes_each) const {
  if (before.status == after.status && before.output == after.output)
    return probe_run_text("Before and after the change", after, max_bytes_each);
  return probe_run_text("Before the change", before, max_bytes_each) +
         probe_run_text("After the change", after, max_bytes_each);
}

protocol::WorkItem item_without_secrets(const Job& job) {
  protocol::WorkItem item = side_item(job.item);
  item.secrets.clear();
  item.dependencies.clear();
  item.inputs = item.item = {};
  std::erase_if(item.env,
                [&](const auto& variable) { return job.secrets.masked(variable.second) != variable.second; });
  // The commands in an item's variables decide what is installed, like its check.
  item.env.emplace_back(kCheckOfProbes, shortened(job.secrets.masked(job.item.verify), kMaxProbeBytes));
  return item;
}

ProbeTrials::ProbeTrials(const Workplace& place, const ProtectedPaths& paths, std::string base,
                         std::string work, std::chrono::milliseconds check_time)
    : job_(place.job()),
      git_(*place.workspace().git()),
      paths_(paths),
      base_(std::move(base)),
      work_(std::move(work)),
      item_(item_without_secrets(job_)),
      run_limit_(std::clamp(2 * check_time, kLeastProbeLimit, kMostProbeLimit)),
      time_left_((!place.item().goal ? kProbeLimitsInAll : kProbeLimitsInGoal) * run_limit_) {
  item_.sandbox.network = item_.sandbox.shared_ports = false;
  item_.sandbox.hosts.clear();
  if (const auto of_checks = check_timeout(place); of_checks.count() > 0)
    run_limit_ = std::min(run_limit_, of_checks);
}

Result<ProbeRun> ProbeTrials::run(const Job& job, const std::string& script, const std::string& commit,
                                  std::size_t max_output) const {
  ProbeRun ran;
  VisitRequest tree{workspace_of(job.item, commit)};
  tree.quiet = true;
  const auto look = [&](Workplace& place) -> Status {
    bring_build_cache(place, job_.item.verify);
    const auto keep = [&](std::string_view bytes) { ran.output += bytes; };
    const auto bound = [](SandboxSpec& spec) { spec.limits.output_mb = 1; };
    EZ_ASSIGN(const SandboxOutcome ended, place.run_shell(script, run_limit_, keep, true, nullptr, bound));
    const ProcessOutcome& process = ended.process;
    ran.status = process.stopped ? kStoppedProbeStatus : process.exit_code;
    ran.duration = process.duration;
    if (process.stopped) ran.output += "\n[ez] stopped: " + process.stopped->message();
    return {};
  };
  const Status visited = visit_tree(job, std::move(tree), look).status;
  if (job.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during a probe");
  if (!visited.ok() && visited.error().code() != Code::EnvironmentFailed) return visited.error();
  if (!visited.ok()) ran.output = visited.error().message();
  ran.output = shortened(job.secrets.masked(strip(plain_output(ran.output), "\n")), max_output);
  return ran;
}

Result<bool> ProbeTrials::notices_broken_code(const Job& job, const ProbeTrial& trial) const {
  const bool passed = trial.before.status == 0;
  const ControlTrees trees{git_, paths_, passed ? base_ : work_, passed ? work_ : base_};
  // The first tree seldom needs an environment of its own.
  for (const bool all : {false, true}) {
    EZ_ASSIGN(const std::string commit, trees.broken(trial.script, all));
    EZ_ASSIGN(const ProbeRun ran, run(job, trial.script, commit));
    if (ran.status == 0) continue;
    if (passed || ran.status != trial.after.status) return true;
    if (may_show_crash(trial) && !ends_alike(ran, trial.after)) return true;
  }
  return false;
}

Result<bool> ProbeTrials::is_stable(const Job& job, const ProbeTrial& trial) const {
  const bool passed = trial.before.status == 0;
  const ControlTrees of_base{git_, paths_, base_, work_};
  const ControlTrees of_work{git_, paths_, work_, base_};
  // What an unmet probe searches for is in neither version, but in its own text.
  EZ_ASSIGN(const std::string after, of_work.commented(passed ? "" : trial.script));
  EZ_ASSIGN(const std::string before, passed ? of_base.commented("") : Result<std::string>(after));
  const auto end = std::chrono::steady_clock::now() + kProbeRepetitionTime;
  const int repetitions = trial.name.empty() ? kProbeRepetitions : passed ? kExampleRepetitions : 1;
  for (int i = 0; i < repetitions && std::chrono::steady_clock::now() < end; ++i) {
    EZ_ASSIGN(const ProbeRun first, run(job, trial.script, before));
    if (first.status != (passed ? 0 : trial.after.status)) return false;
    EZ_ASSIGN(const ProbeRun second, run(job, trial.script, after));
    if (second.status != trial.after.status) return false;
  }
  return true;
}

Result<ProbeOutcome> ProbeTrials::decide(const Job& job, ProbeTrial& trial, bool is_asked) const {
  EZ_ASSIGN(trial.before, run(job, trial.script, base_));
  EZ_ASSIGN(trial.after, run(job, trial.script, work_));
  if (trial.after.status < 0) return ProbeOutcome::kUntried;
  if (trial.after.status == 0) return ProbeOutcome::kPasses;
  const bool passed = trial.before.status == 0;
  if (!passed && !is_asked && trial.before.status > 0) return ProbeOutcome::kNotAsked;
  if (!passed && !may_show_crash(trial) &&
      (trial.after.status != kWrongResultStatus || trial.after.output.empty()))
    return trial.before.status < 0 ? ProbeOutcome::kUntried : ProbeOutcome::kBroken;
  if (trial.after.status == kStoppedProbeStatus && trial.before.duration > run_limit_ / 4)
    return ProbeOutcome::kUnstable;
  EZ_ASSIGN(const bool runs_code, notices_broken_code(job, trial));
  if (!runs_code) return ProbeOutcome::kRunsNoCode;
  EZ_ASSIGN(const bool stable, is_stable(job, trial));
  if (!stable) return ProbeOutcome::kUnstable;
  return passed ? ProbeOutcome::kRegression : ProbeOutcome::kUnmet;
}

ProbeTrial* ProbeTrials::find(const std::string& script) {
  const auto known = std::ranges::find(tried_, script, &ProbeTrial::script);
  return known == tried_.end() ? nullptr : &*known;
}

void ProbeTrials::within_time(const Cancellation& cancel, const std::function<Status(const Job&)>& work) {
  if (const auto left = job_.time_left()) time_left_ = std::min(time_left_, *left / 2);
  if (time_left_.count() <= 0) {
    is_exhausted_ = true;
    return;
  }
  protocol::WorkItem item = item_;
  item.start_to_close_ms = time_left_.count();
  const Job job = job_.of(item, cancel).restarted();
  const Status done = work(job);
  time_left_ = job.time_left().value_or(time_left_);
  if (done.ok() || cancel.cancelled()) return;
  is_exhausted_ = is_exhausted_ || time_left_.count() <= 0;
  job_.log.note("a probe was not finished: " + done.error().message());
}

void ProbeTrials::confirm(ProbeTrial& trial, bool is_asked, const Cancellation& cancel) {
  trial.outcome = ProbeOutcome::kUntried;
  within_time(cancel, [&](const Job& job) -> Status {
    EZ_ASSIGN(trial.outcome, decide(job, trial, is_asked));
    return {};
  });
  if (cancel.cancelled()) return;
  job_.log.note("probe " + std::to_string(trial.number) + ", " + explanation_of(trial.outcome));
}

ProbeTrial ProbeTrials::attempt(const std::string& script, const Cancellation& cancel) {
  ProbeTrial trial;
  trial.script = strip(script);
  if (const ProbeTrial* known = find(trial.script)) return *known;
  if (script.size() > kMaxProbeBytes || cancel.cancelled()) return trial;
  if (std::cmp_greater_equal(std::ranges::count(tried_, "", &ProbeTrial::name), kMaxTriedProbes) ||
      time_left_.count() <= 0) {
    is_exhausted_ = true;
    return trial;
  }
  trial.number = std::ssize(tried_) + 1;
  confirm(trial, true, cancel);
  return cancel.cancelled() ? trial : tried_.emplace_back(std::move(trial));
}

ProbeRun ProbeTrials::repeat(const std::string& script, const std::string& commit) const {
  Result<ProbeRun> ran = run(job_.of(item_), script, commit);
  if (ran.ok() && ran->status == 0) ran = run(job_.of(item_), script, commit);
  return ran.ok() ? *ran : ProbeRun{-1, ran.error().message()};
}

}  // namespace ez::agents::checks
