#include "cli/do_apply_check.h"

#include <sstream>

#include "base/job_record.h"
#include "base/name_list.h"
#include "base/shell_word.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/do_job.h"
#include "cli/run_filter.h"
#include "jobs/workflow_text.h"
#include "orchestration/applied_check.h"
#include "orchestration/labels.h"

namespace ez::cli {
namespace {

std::string as_one_check(std::vector<std::string> checks) {
  if (checks.size() == 1) return checks[0];
  for (std::string& check : checks) check = "bash -eo pipefail -c " + pasteable_word(check);
  return join_texts(checks, " &&\n");
}

std::string applies_label(std::vector<std::string> runs) {
  while (join_texts(runs, " ").size() > orchestration::kMaxLabelValueBytes) runs.pop_back();
  return std::string(orchestration::kAppliesLabel) + "=" + join_texts(runs, " ");
}

}  // namespace

Result<ChecksOfRun> checks_of_run(Api& api, const Value& run) {
  const std::string id(run.string_or("id", "")), name(run.string_or("workflow", ""));
  const Error unknown(Code::VerifyFailed,
                      "your branch has new commits, and the checks of " + id + " cannot run outside of it",
                      "Merge " + std::string(run.string_or("branch", "")) + " yourself, and run them.");
  EZ_ASSIGN(const Value stored, api.get("/v1/workflows/" + encode(name) +
                                        "?version=" + std::to_string(run.int_or("version", 0))));
  const auto parsed = orchestration::parse_workflow(std::string(stored.string_or("source", "")));
  if (!parsed.ok()) return unknown;
  std::vector<std::string> checks;
  const auto add = [&](std::string_view check) {
    std::erase(checks, check);
    if (!check.empty()) checks.emplace_back(check);
  };
  const auto add_rendered = [&](const std::optional<Template>& script) -> Status {
    if (!script) return {};
    const auto check = script->render([](std::string_view) { return nullptr; }, Template::Quoting::kShell);
    if (!check.ok()) return unknown;
    add(*check);
    return {};
  };
  if (member_at(run, "goal").is_map()) {
    EZ_ASSIGN(const Value goal, api.get(run_target(id, "/goal")));
    for (const Value& requirement : list_at(goal, "requirements")) {
      if (requirement.string_or("state", "") == "holds") add(requirement.string_or("check", ""));
    }
    for (const Value& suite : list_at(member_at(run, "goal"), "tests")) add(suite.string_or("command", ""));
  } else if (!job_of_run(run).is_change()) {
    for (const orchestration::Task& task : parsed.workflow->tasks) {
      if (task.workspace == orchestration::WorkspaceMode::kWrite) EZ_TRY(add_rendered(task.verify));
    }
  }
  EZ_TRY(add_rendered(parsed.workflow->gate));
  const auto environment =
      parsed.workflow->tasks.empty() ? nullptr : parsed.workflow->tasks.front().environment;
  const bool are_found = job_of_run(run).is_change() && environment &&
                         environment->find("parts") == nullptr &&
                         environment->string_or("found_check", "") == join_texts(checks, "\n");
  return ChecksOfRun{std::move(checks), are_found};
}

Status check_merge_commit(Session& session, const Arguments& given, const std::string& top,
                          const std::string& commit, const std::vector<std::string>& runs,
                          const std::vector<std::string>& checks) {
  std::ostringstream unprinted;  // --json prints one run
  Session inner(session.ports, given.has("json") ? unprinted : session.out, session.err);
  inner.out << (runs.size() == 1 ? "\nYour code has changed, so " + runs[0] + " is checked together with it."
                                 : "\n" + name_list(runs) + " are checked together with your code.")
            << std::endl;
  jobs::Request request;
  request.work = jobs::MergeCheck{};
  request.verify = as_one_check(checks);
  request.network = given.list("network");
  Arguments arguments = given.only({"server", "token-file", "ca-file", "data", "namespace", "plain", "json"});
  EZ_ASSIGN(const jobs::Job job, jobs::make_job(request, jobs::look_at_repository(top)));
  EZ_ASSIGN(const Value labels, read_labels({applies_label(runs)}));
  MadeRun made;
  made.start = [&](Api& api) -> Result<std::string> {
    EZ_ASSIGN(const std::string name_space, api.name_space());
    EZ_ASSIGN(const Value known,
              api.post("/v1/workflows",
                       Value::Map{{"source", jobs::workflow_text(job.workflow)}, {"namespace", name_space}}));
    EZ_ASSIGN(const Value started,
              api.post("/v1/runs", Value::Map{{"workflow", known.string_or("name", "")},
                                              {"version", known.int_or("version", 0)},
                                              {"labels", labels},
                                              {"inputs", Value::Map{{"repo", top}, {"commit", commit}}}}));
    return std::string(started.string_or("run", ""));
  };
  made.ends_with_caller = true;
  made.sum_up = [&](Api& api, const std::string& run) -> Result<int> {
    EZ_ASSIGN(const Value view, api.get(run_target(run)));
    if (view.string_or("state", "") == "succeeded") return kExitOk;
    return Error(Code::VerifyFailed,
                 "the check does not pass with your new commits; `ez logs " + run + " check` says why");
  };
  EZ_ASSIGN(const auto server, session.connect_if_running(given));
  made.needs = needs_of_job(request, !server || server->has_own_shell());
  EZ_ASSIGN(const int status, run_made(inner, arguments, made));
  return status == kExitOk ? Status() : Error(Code::CallCancelled, "the check was interrupted");
}

}  // namespace ez::cli
