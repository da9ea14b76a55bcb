#include "cli/do_follow_up.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/job_record.h"
#include "base/value_members.h"
#include "cli/budget_question.h"
#include "cli/do_apply.h"
#include "cli/latest_run.h"
#include "cli/project_tools.h"
#include "cli/repository.h"
#include "cli/run_display.h"
#include "cli/run_terms.h"
#include "cli/text.h"
#include "jobs/stored_workflow.h"
#include "orchestration/file/check_rules.h"

namespace ez::cli {
namespace {

bool is_job_run(const Value& run) { return job_of_run(run).is_change(); }
bool is_agents_task(const Value& task) { return task.string_or("agent_type", "exec") != "exec"; }

Status check_same_review(const Arguments& given, const orchestration::Task& task) {
  const auto review = orchestration::check_rules_of(task.checks).review;
  const bool names_another =
      given.has("reviewer") && (!review || review->agents != std::vector{given.text("reviewer")});
  if (!names_another && !(review && given.has("no-review"))) return {};
  return Error(Code::InvalidArgument, "a follow-up is reviewed as its job was",
               "Leave --no-review and --reviewer out, or start a new job.");
}

Result<Value> post_job_reply(Api& api, const Arguments& given, const EarlierJob& job,
                             const DoMessage& message, const std::string& top) {
  EZ_ASSIGN(Value::List files, upload_attachments(api, message));
  const auto hosts = given.list("network");
  Value body = Value::Map{{"text", message.changes.front().sentence},
                          {"files", std::move(files)},
                          {"task", given.text("task")},
                          {"network", Value::List(hosts.begin(), hosts.end())}};
  if (given.text("agent", job.agent) != job.agent) body.set("agent", given.text("agent"));
  if (given.has("apply") || given.has("squash") || given.has("signoff")) body.set("checkout", top);
  EZ_TRY(add_run_terms(given, body));
  Result<Value> answer = api.post(run_target(job.run, "/reply"), body);
  if (answer.ok() || answer.error().code() != Code::EndpointNotFound) return answer;
  return Error(Code::EndpointNotFound, "the server is too old for this message",
               "Upgrade it to the version of this ez. Nothing was sent.");
}

}  // namespace

Result<EarlierJob> find_earlier_job(const Session& session, const Arguments& given) {
  for (const std::string option : {"pr", "save", "with-changes"}) {
    if (given.has(option))
      return Error(Code::InvalidArgument, "--" + option + " does not go with --continue",
                   "A follow-up keeps the settings of its job.");
  }
  Session reader(session.ports, session.out, session.err, WhenIdle::kRead);
  EZ_ASSIGN(const auto api, reader.connect(given));
  EarlierJob job;
  job.run = given.text("run");
  if (job.run.empty()) {
    const auto latest = latest_run(*api, is_job_run);
    if (!latest.ok() && latest.error().code() == Code::RunNotFound)
      return Error(Code::RunNotFound, "this repository has no recent job to continue",
                   "Leave --continue out, or name a job with --run.");
    EZ_TRY(latest);
    job.run = latest->string_or("id", "");
  }
  EZ_ASSIGN(const Value run, api->get(run_target(job.run)));
  if (!is_job_run(run)) {
    return Error(
        Code::WrongState, job.run + " is no job of `ez do`",
        "`ez goal change` changes a goal, and `ez retry RUN TASK --redo -m TEXT` sends a task back.");
  }
  for (const Value& task : list_at(run, "tasks")) {
    if (job.agent.empty() && is_agents_task(task)) job.agent = task.string_or("agent_type", "");
  }
  EZ_ASSIGN(const auto workflow, jobs::stored_workflow(std::bind_front(&Api::get, api.get()), run));
  if (const auto& gate = workflow->gate) {
    EZ_ASSIGN(job.check, gate->render([](std::string_view) { return nullptr; }, Template::Quoting::kShell));
  }
  const auto& tasks = workflow->tasks;
  const auto named =
      std::ranges::find_if(tasks, [&](const auto& task) { return task.agent.type == job.agent; });
  if (named != tasks.end() && !named->agent.model.empty()) job.agent += "/" + named->agent.model;
  if (named != tasks.end()) EZ_TRY(check_same_review(given, *named));
  job.pull_request = !workflow->publish.is_null();
  if (strip(given.text("verify", job.check)) != job.check)
    return Error(Code::InvalidArgument, "--verify: a follow-up keeps the check of its job",
                 "Leave it out, or start a new job.");
  return job;
}

Result<int> follow_up_job(Session& session, const Arguments& given, const EarlierJob& job,
                          const DoMessage& message, const std::string& top, const FollowUpEnding& ending) {
  if (message.changes.size() > 1)
    return Error(Code::InvalidArgument, "a follow-up is one message",
                 "Put all of it into one pair of quotes.");
  EZ_ASSIGN(const auto server, session.connect_if_running(given));
  MadeRun made;
  made.needs = {{given.text("agent", job.agent)},
                files_of_check(!server || server->has_own_shell() ? job.check : "")};
  made.start = [&](Api& api) -> Result<std::string> {
    EZ_ASSIGN(const Value answer, post_job_reply(api, given, job, message, top));
    const std::string run = printable(answer.string_or("run", "")),
                      earlier = printable(answer.string_or("continues", ""));
    if (const auto view = api.get(run_target(run, "?tasks=false")); view.ok() && !earlier.empty())
      say_job_budget(session, given, view->int_or("budget_microusd", 0));
    if (!given.has("json"))
      session.out << "run " << run << "  ("
                  << (earlier.empty() ? "its author gets your message" : "continues " + earlier) << ")"
                  << std::endl;
    if (given.has("json") && given.has("detach")) session.print_json(Value::Map{{"run", run}});
    for (const std::string& note : texts_at(answer, "notes"))
      session.err << "note: " << printable(note) << std::endl;
    return run;
  };
  made.asks_for_budget = [&](const std::string& run) { return run != job.run && may_ask_for_budget(given); };
  made.sum_up = ending;
  return run_made(session, given, made);
}

Result<std::string> try_in_own_files(Session& session, Arguments given, const std::string& run) {
  const std::string top = repository_of(".");
  if (top.empty()) return Error(Code::RepositoryInvalid, "this folder is in no git repository");
  given.add("no-commit", "");
  given.add("unchecked", "");
  EZ_ASSIGN(const AppliedRuns applied, apply_runs(session, given, applying_of(given, top), {run}));
  return applied.text;
}

}  // namespace ez::cli
