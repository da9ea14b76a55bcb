#include "teamwork/publishing/head_checks.h"

#include <algorithm>
#include <charconv>

#include "base/json.h"
#include "base/sha256.h"
#include "base/untrusted.h"
#include "core/variables.h"
#include "engine/check_items.h"
#include "orchestration/file/parse.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/goal.h"
#include "orchestration/publishing.h"
#include "orchestration/review_job.h"
#include "security/sealed_input.h"
#include "teamwork/publishing/derived_runs.h"
#include "teamwork/publishing/dismissals.h"
#include "teamwork/publishing/judged_heads.h"
#include "teamwork/publishing/requirements.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxHeadStatuses = 50;
constexpr int kMaxHinderedRuns = 3;  // for one commit

struct WantedCheck {
  std::string status;
  const core::Task* task = nullptr;  // in whose surroundings it runs
  Template script;
};

Result<std::vector<WantedCheck>> wanted_checks(const core::Run& run, const Layer& layer) {
  std::vector<WantedCheck> out;
  if (run.goal) {
    if (!shows_requirements(run, layer) || !is_goal_met(run)) return out;
    for (const auto& requirement : run.goal->requirements) {
      if (requirement.state != orchestration::goals::Standing::kHolds || requirement.check.empty()) continue;
      const auto scenarios = orchestration::scenarios_of_check(requirement.check);
      const std::string text =
          scenarios.empty() ? requirement.check : orchestration::replay_command(scenarios);
      EZ_ASSIGN(Template script, Template::parse(Template::escape(text)));
      const std::uint32_t step = requirement.check_step < run.tasks.size() ? requirement.check_step : 0;
      out.push_back({std::string(kGoalStatus), &run.tasks[step], std::move(script)});
    }
    return out;
  }
  std::set<std::string> superseded;
  for (const orchestration::Task& task : run.definition().tasks)
    superseded.insert(task.supersedes.begin(), task.supersedes.end());
  for (const std::uint32_t index : layer.tasks) {
    const core::Task& task = run.tasks[index];
    const orchestration::Task& definition = run.definition_of(task);
    if (checks_nothing(run, task)) continue;
    if (definition.verify && definition.workspace == orchestration::WorkspaceMode::kWrite &&
        task.state == core::TaskState::kSucceeded && !superseded.contains(definition.id) &&
        !orchestration::is_publishing_task(run.definition(), definition.id) && out.size() < kMaxHeadStatuses)
      out.push_back({status_name(run, {index, index, ""}), &task, *definition.verify});
  }
  return out;
}

// A status stands for the gate too, as it does on the run's own merges.
Status add_gate_checks(const core::Run& run, std::vector<WantedCheck>& checks) {
  if (!run.definition().gate || checks.empty()) return {};
  // A goal's requirements are among the checks already.
  EZ_ASSIGN(const std::string gate,
            run.goal ? core::render(run, nullptr, *run.definition().gate, Template::Quoting::kShell)
                     : engine::gate_script(run, {}));
  if (gate.empty()) return {};
  EZ_ASSIGN(const Template script, Template::parse(Template::escape(gate)));
  const std::size_t statuses = run.goal ? 1 : checks.size();
  for (std::size_t i = 0; i < statuses; ++i) checks.push_back({checks[i].status, checks[i].task, script});
  return {};
}

// Its texts are rendered, since the other run has none of the outputs that they may name.
Result<orchestration::Task> standalone_check(const core::Run& run, const WantedCheck& check) {
  const auto rendered = [&](const Template& text, Template::Quoting quoting) -> Result<Template> {
    EZ_ASSIGN(const std::string plain, core::render(run, check.task, text, quoting));
    if (plain.find(security::kSealedInputPrefix) != std::string::npos || holds_untrusted(plain))
      return Error(Code::InputInvalid, "it uses a sealed input or untrusted text");
    return Template::parse(Template::escape(plain));
  };
  const orchestration::Task& checked = run.definition_of(*check.task);
  orchestration::Task task = orchestration::check_task_like(checked);
  EZ_ASSIGN(task.run, rendered(check.script, Template::Quoting::kShell));
  task.env = checked.env;
  for (auto& variable : task.env) {
    EZ_ASSIGN(variable.second, rendered(variable.second, Template::Quoting::kPlain));
  }
  // Other code gets the secrets and the network for which a person was asked.
  if (checked.approval && (!task.secrets.empty() || task.sandbox.network))
    task.approval = orchestration::Approval{checked.approval->role, {}};
  return task;
}

Result<std::set<std::string>> statuses_on(const Proposal& proposal, const std::string& commit) {
  std::vector<forge::CommitStatus> statuses = proposal.checks.all;
  if (commit != proposal.tip || proposal.target->reports_to_fork) {
    EZ_ASSIGN(statuses,
              proposal.target->status_project().request_statuses(proposal.status_request(), commit));
  }
  std::set<std::string> names;
  if (commit == proposal.head) names = proposal.reported;
  for (const forge::CommitStatus& status : statuses) {
    if (!status.pending) names.insert(status.name);
  }
  return names;
}

bool has_check_verdict(const core::Run& run, const core::Task& task) {
  // Only a worker that cannot judge runs the command of such a task.
  if (orchestration::is_review_task(run.definition_of(task)) && task.get().error.code == "COMMAND_FAILED")
    return false;
  // One that ignores the job's work would take a test that it has fixed for an old failure.
  if (orchestration::is_review_task(run.definition_of(task)) && task.state == core::TaskState::kSucceeded)
    return parsed_or_null(task.get().output).find("works") != nullptr;
  constexpr std::string_view kOfScript[] = {"COMMAND_FAILED", "COMMAND_TIMEOUT", "PRODUCT_FAILED",
                                            "OUTPUT_LIMIT",   "MEMORY_LIMIT",    "PROCESS_LIMIT",
                                            "DISK_LIMIT",     "CPU_LIMIT"};
  return task.state == core::TaskState::kSucceeded ||
         (task.state == core::TaskState::kFailed && std::ranges::count(kOfScript, task.get().error.code) > 0);
}

// A checkout, a setup or a sandbox failed, which says nothing about the commit.
bool was_hindered(const core::Run& run) {
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (core::is_terminal(run.state) && run.tasks[i].attempt > 0 && !has_check_verdict(run, run.tasks[i]))
      return true;
  }
  return false;
}

// Without its name and address. The first task that is red decides.
forge::CommitStatus status_of_tasks(const core::Run& run, const std::vector<std::uint32_t>& tasks,
                                    const std::string& commit, bool is_trusted) {
  forge::CommitStatus status;
  for (const std::uint32_t i : tasks) {
    const auto judged = head_verdict(run, i);
    status.failed =
        judged ? stops_merge(*judged, is_trusted) : run.tasks[i].state == core::TaskState::kFailed;
    const bool may_be_dismissed = judged && status.failed && !stops_merge(*judged, /*is_trusted=*/true);
    status.description = judged          ? status_line(*judged, may_be_dismissed ? dismissal_of(commit) : "")
                         : status.failed ? "failed on this commit"
                                         : "passed on this commit";
    if (status.failed) break;
  }
  return status;
}

// The run that has checked a commit for `run`, if the status links to one.
std::optional<Cow<core::Run>> run_of_status(const Ports& ports, const core::Run& run,
                                            const forge::CommitStatus& status) {
  const std::string start = ports.url + "/runs/r";
  if (!status.url.starts_with(start)) return std::nullopt;
  RunId id;
  std::from_chars(status.url.data() + start.size(), status.url.data() + status.url.size(), id.value);
  const auto found = ports.find_run(id);
  if (!found.ok()) return std::nullopt;
  const core::Run& checked = **found;
  if (checked.definition().name != orchestration::kCheckWorkflow || checked.repository != run.repository ||
      checked.workflow->namespace_name != run.workflow->namespace_name)
    return std::nullopt;
  return *found;
}

}  // namespace

Status HeadChecks::start(const Publication& publication) {
  std::set<std::string> current;
  for (const Proposal& proposal : publication.proposals()) {
    if (!proposal.is_open()) continue;
    // A tip that ez is about to replace needs no status.
    for (const std::string& commit :
         {proposal.pushed == proposal.head || !publication.has_try_left() ? proposal.tip : "",
          proposal.queue_commit}) {
      if (commit.empty()) continue;
      current.insert(commit);
      if (!commits_.contains(commit) || commits_[commit].repeats)
        EZ_TRY(start_on(publication, proposal, commit));
    }
  }
  keep_only(current);
  return {};
}

Status HeadChecks::start_on(const Publication& publication, const Proposal& proposal,
                            const std::string& commit) {
  const core::Run& run = publication.run();
  EZ_ASSIGN(std::vector<WantedCheck> wanted, wanted_checks(run, proposal.layer));
  EZ_TRY(add_gate_checks(run, wanted));
  EZ_ASSIGN(std::set<std::string> known, statuses_on(proposal, commit));
  Checking checking;
  checking.repository = proposal.target->status_project().url();
  checking.request = proposal.status_request();
  checking.is_trusted = commit == proposal.queue_commit;
  const bool judges = run.definition().job.is_change() && !run.goal;
  std::vector<orchestration::Task> tasks;
  std::map<std::string, std::uint32_t> distinct;
  for (const WantedCheck& check : wanted) {
    if (known.contains(check.status)) continue;
    auto task = standalone_check(run, check);
    if (!task.ok()) {
      checking.problem = check.status + " cannot run on " + commit + ": " + task.error().message();
      checking.tasks.erase(check.status);
      known.insert(check.status);
      continue;
    }
    if (judges) *task = judging_task(std::move(*task), run.definition_of(*check.task), proposal);
    const auto [place, is_new] =
        distinct.try_emplace(orchestration::to_canonical(*task), static_cast<std::uint32_t>(tasks.size()));
    checking.tasks[check.status].push_back(place->second);
    if (!is_new) continue;
    task->id = "check-" + std::to_string(distinct.size());
    task->name = check.status;
    tasks.push_back(std::move(*task));
  }
  // Of several checks, each has to reach its own verdict.
  if (tasks.size() == 1) tasks.front().on_failure = orchestration::OnFailure::kFail;
  if (!checking.tasks.empty()) {
    EZ_ASSIGN(const std::string staged, publication.stage(*proposal.target, commit));
    Value inputs(Value::Map{});
    if (judges) {
      EZ_ASSIGN(inputs, judging_inputs(publication, proposal, commit, staged));
    }
    const std::string start(inputs.string_or("base", staged)),
        key = judges ? sha256_hex(to_json(inputs)) : staged;
    const std::string title =
        "Check " + commit.substr(0, 12) + " of pull request " + std::to_string(proposal.request.number);
    // A branch may come back to a commit whose check was cancelled.
    for (bool again = true; again;) {
      EZ_ASSIGN(checking.run,
                start_check_run(ports_, run, tasks, start, inputs, title, key + "/" + to_text(checking.run)));
      const auto started = ports_.find_run(checking.run);
      if (!started.ok() && started.error().code() != Code::RunNotFound) return started.error();
      again = !started.ok() || (*started)->state == core::RunState::kCancelled ||
              (was_hindered(**started) && ++checking.hindered < kMaxHinderedRuns);
    }
    EZ_ASSIGN(const Cow<core::Run> started, ports_.find_run(checking.run));
    for (const auto& [name, its_tasks] : checking.tasks) {
      EZ_TRY(proposal.target->status_project().set_request_status(checking.request, commit,
                                                                  {.name = name,
                                                                   .description = "is being checked",
                                                                   .url = ports_.link_to(*started),
                                                                   .job = "",
                                                                   .pending = true}));
    }
  }
  commits_[commit] = std::move(checking);
  return {};
}

Result<bool> HeadChecks::report() {
  bool has_red = false;
  for (auto& [commit, checking] : commits_) {
    if (checking.tasks.empty()) continue;
    EZ_ASSIGN(const Cow<core::Run> run, ports_.find_run(checking.run));
    if (!core::is_terminal(run->state)) continue;
    EZ_ASSIGN(const auto project, ports_.forges.project(run->workflow->namespace_name, checking.repository));
    for (auto at = checking.tasks.begin(); at != checking.tasks.end(); at = checking.tasks.erase(at)) {
      if (!std::ranges::all_of(at->second,
                               [&](std::uint32_t i) { return has_check_verdict(*run, run->tasks[i]); })) {
        checking.problem = to_text(run->id) + " ended before it had checked " + commit;
        checking.repeats = run->state == core::RunState::kCancelled ||
                           (was_hindered(*run) && checking.hindered < kMaxHinderedRuns);
        continue;
      }
      forge::CommitStatus status = status_of_tasks(*run, at->second, commit, checking.is_trusted);
      status.name = at->first;
      status.url = ports_.link_to(*run);
      EZ_TRY(project->set_request_status(checking.request, commit, status));
      has_red = has_red || status.failed;
    }
  }
  return has_red;
}

void HeadChecks::cancel() { keep_only({}); }

void HeadChecks::keep_only(const std::set<std::string>& commits) {
  std::erase_if(commits_, [&](const auto& each) {
    if (commits.contains(each.first)) return false;
    if (!each.second.tasks.empty()) {
      [[maybe_unused]] const Status may_have_ended =
          cancel_as_publisher(ports_, each.second.run, "the pull request has moved on");
    }
    return true;
  });
}

bool HeadChecks::is_running() const {
  return std::ranges::any_of(commits_, [](const auto& each) { return !each.second.tasks.empty(); });
}

std::string HeadChecks::problem() const {
  const auto found =
      std::ranges::find_if(commits_, [](const auto& each) { return !each.second.problem.empty(); });
  return found == commits_.end() ? "" : found->second.problem;
}

bool awaits_decision(const Ports& ports, const core::Run& run, const forge::CommitStatus& status) {
  const std::optional<Cow<core::Run>> found = run_of_status(ports, run, status);
  if (!found) return false;
  for (std::uint32_t i = 0; i < (*found)->tasks.size(); ++i) {
    const auto judged = head_verdict(**found, i);
    if (!judged || stops_merge(*judged, /*is_trusted=*/true)) return false;
  }
  return true;
}

std::string head_check_output(const Ports& ports, const core::Run& run, const forge::CommitStatus& status) {
  const std::optional<Cow<core::Run>> found = run_of_status(ports, run, status);
  if (!found) return "";
  const core::Run& checked = **found;
  std::string out;
  for (std::uint32_t i = 0; i < checked.tasks.size(); ++i) {
    if (const auto judged = head_verdict(checked, i)) {
      for (const std::string& line : judged->lines()) out += line + "\n";
    } else if (checked.tasks[i].state == core::TaskState::kFailed) {
      out += check_output(ports, checked, {i, i, ""}) + "\n";
    }
  }
  return out;
}

}  // namespace ez::teamwork
