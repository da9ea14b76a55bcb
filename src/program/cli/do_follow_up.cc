#include "cli/do_follow_up.h"

#include <algorithm>
#include <array>
#include <sstream>

#include "base/ascii.h"
#include "base/job_record.h"
#include "base/value_members.h"
#include "cli/budget_question.h"
#include "cli/latest_run.h"
#include "cli/project_tools.h"
#include "cli/question_text.h"
#include "cli/run_picture.h"
#include "cli/run_terms.h"
#include "cli/text.h"
#include "config/usual_budget.h"
#include "orchestration/file/check_rules.h"

namespace ez::cli {
namespace {

bool is_job_run(const Value& run) { return job_of_run(run).is_change(); }
bool is_agents_task(const Value& task) { return task.string_or("agent_type", "exec") != "exec"; }

bool job_stands(const Value& run) {
  return is_over(run.string_or("state", "")) || run.string_or("state", "") == "paused" ||
         std::ranges::all_of(list_at(run, "tasks"), [](const Value& task) {
           const std::string_view state = task.string_or("state", "");
           return is_over(state) || waits_for_person(state) || state == "question" || state == "waiting" ||
                  state == "skipped";
         });
}

Status check_same_review(const Arguments& given, const orchestration::Task& task) {
  const auto review = orchestration::check_rules_of(task.checks).review;
  const bool names_another =
      given.has("reviewer") && (!review || review->agents != std::vector{given.text("reviewer")});
  if (!names_another && !(review && given.has("no-review"))) return {};
  return Error(Code::InvalidArgument, "a follow-up is reviewed as its job was",
               "Leave --no-review and --reviewer out, or start a new job.");
}

class FollowUpCall {
 public:
  FollowUpCall(Session& session, const Arguments& given, const EarlierJob& job, const DoMessage& message,
               const std::string& top)
      : session_(session), given_(given), job_(job), message_(message), top_(top) {}

  // The run to follow: the earlier one while that still works.
  Result<std::string> start(Api& api) {
    if (job_.is_live && !std::exchange(has_waited_, true)) {
      EZ_ASSIGN(const Value run, api.get(run_target(job_.run)));
      EZ_TRY(tell_agents(api, run));
      if (!told_.empty()) say("run " + job_.run + "  (its agent gets your message at its next turn)");
      if (!told_.empty()) return job_.run;
      if (!job_stands(run) && given_.has("detach"))
        return Error(Code::WrongState, job_.run + " is still working, and no agent of it listens now",
                     "Send the message when it has ended.");
      if (!job_stands(run)) {
        say("run " + job_.run + "  (is still working; your message follows when it is done)");
        return job_.run;
      }
    }
    return start_new_run(api);
  }

  Result<bool> has_arrived(Api& api) const {
    for (const auto& [task, number] : told_) {
      EZ_ASSIGN(const Value talk, api.get(task_target(job_.run, task, "/conversation")));
      for (const Value& said : list_at(talk, "items")) {
        if (said.int_or("number", 0) == number && said.bool_or("heard", false)) return true;
      }
    }
    return has_new_run_;
  }

 private:
  [[nodiscard]] const std::string& text() const { return message_.changes.front().sentence; }

  void say(const std::string& line) {
    if (!given_.has("json")) session_.out << printable(line) << std::endl;
  }

  // Files, hosts, a budget or another agent need a new run, and so does --apply, which names the checkout.
  Status tell_agents(Api& api, const Value& run) {
    const auto is_given = [&](std::string_view name) { return given_.has(name); };
    if (!message_.attachments.empty() || run.string_or("state", "") != "running" ||
        given_.text("agent", job_.agent) != job_.agent ||
        std::ranges::any_of(std::array{"budget", "network", "apply", "squash", "signoff"}, is_given))
      return {};
    Value::List tasks = list_at(run, "tasks");
    std::erase_if(tasks, [&](const Value& task) {
      const std::string id(task.string_or("id", ""));
      return !is_agents_task(task) || given_.text("task", id) != id;
    });
    const auto asks = [](const Value& task) { return task.string_or("state", "") == "question"; };
    const auto questions = std::ranges::count_if(tasks, asks);
    if (questions > 1)
      return Error(Code::InvalidArgument, "several agents of " + job_.run + " have a question",
                   "Name one with --task; `ez questions` lists them.");
    for (const Value& task : tasks) {
      if (questions > 0 ? asks(task) : !job_stands(run))
        EZ_TRY(tell_agent(api, std::string(task.string_or("id", ""))));
    }
    return {};
  }

  Status tell_agent(Api& api, const std::string& task) {
    const std::string target = task_target(job_.run, task);
    EZ_ASSIGN(const Value talk, api.get(target + "/conversation"));
    const Value& question = member_at(talk, "question");
    const auto said = question.is_null() ? api.post(target + "/tell", Value::Map{{"text", text()}})
                                         : api.post(target + "/answer", answer_body(question, text()));
    if (said.ok()) told_.emplace_back(task, said->int_or("number", 0));
    // The agent is done, or the text is too long for a message.
    if (said.ok() || said.error().code() == Code::WrongState || said.error().code() == Code::RequestInvalid)
      return {};
    return said.error();
  }

  Result<std::string> start_new_run(Api& api) {
    EZ_ASSIGN(Value::List files, upload_attachments(api, message_));
    Value body = Value::Map{{"text", text()}, {"files", std::move(files)}, {"task", given_.text("task")}};
    if (given_.text("agent", job_.agent) != job_.agent) body.set("agent", given_.text("agent"));
    if (const auto hosts = given_.list("network"); !hosts.empty())
      body.set("network", Value::List(hosts.begin(), hosts.end()));
    if (given_.has("apply") || given_.has("squash") || given_.has("signoff")) body.set("checkout", top_);
    EZ_TRY(add_run_terms(given_, body));
    if (!job_.has_budget && may_ask_for_budget(given_))
      body.set("cost_budget", static_cast<double>(config::kUsualBudgetMicrousd) / 1e6);
    EZ_ASSIGN(const Value answer, api.post(run_target(job_.run, "/follow-ups"), body));
    has_new_run_ = true;
    std::string run(answer.string_or("run", ""));
    if (const auto view = api.get(run_target(run, "?tasks=false")); view.ok())
      say_job_budget(session_, given_, view->int_or("budget_microusd", 0));
    say("run " + run + "  (continues " + job_.run + ")");
    for (const std::string& note : texts_at(answer, "notes"))
      session_.err << "note: " << printable(note) << std::endl;
    return run;
  }

  Session& session_;
  const Arguments& given_;
  const EarlierJob& job_;
  const DoMessage& message_;
  const std::string& top_;
  bool has_waited_ = false;
  std::vector<std::pair<std::string, std::int64_t>> told_;  // tasks, and the number of the message in each
  bool has_new_run_ = false;
};

}  // namespace

Result<EarlierJob> find_earlier_job(const Session& session, const Arguments& given) {
  for (const std::string option : {"pr", "save", "with-changes"}) {
    if (given.has(option))
      return Error(Code::InvalidArgument, "--" + option + " does not go with --continue",
                   "A follow-up keeps the settings of its job.");
  }
  Session reader(session.ports, session.out, session.err);
  reader.when_idle = WhenIdle::kRead;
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
  job.has_budget = run.int_or("budget_microusd", 0) > 0;
  job.is_live = !is_over(run.string_or("state", ""));
  for (const Value& task : list_at(run, "tasks")) {
    if (job.agent.empty() && is_agents_task(task)) job.agent = task.string_or("agent_type", "");
  }
  EZ_ASSIGN(const Value workflow, api->get("/v1/workflows/" + encode(run.string_or("workflow", "")) +
                                           "?version=" + std::to_string(run.int_or("version", 0))));
  const orchestration::ParsedWorkflow parsed =
      orchestration::parse_workflow(workflow.string_or("source", ""));
  if (!parsed.ok()) return Error(Code::WorkflowInvalid, "the workflow of " + job.run + " cannot be read");
  if (const auto& gate = parsed.workflow->gate) {
    EZ_ASSIGN(job.check, gate->render([](std::string_view) { return nullptr; }, Template::Quoting::kShell));
  }
  const auto& tasks = parsed.workflow->tasks;
  const auto named =
      std::ranges::find_if(tasks, [&](const auto& task) { return task.agent.type == job.agent; });
  if (named != tasks.end() && !named->agent.model.empty()) job.agent += "/" + named->agent.model;
  if (named != tasks.end()) EZ_TRY(check_same_review(given, *named));
  job.pull_request = !parsed.workflow->publish.is_null();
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
  FollowUpCall call(session, given, job, message, top);
  bool is_pending = false;
  MadeRun made;
  made.needs = {{given.text("agent", job.agent)},
                files_of_check(!server || server->has_own_shell() ? job.check : "")};
  made.start = [&](Api& api) {
    Result<std::string> run = call.start(api);
    if (run.ok() && given.has("detach") && given.has("json")) session.print_json(Value::Map{{"run", *run}});
    return run;
  };
  // A message that the earlier run has not heard starts a new run, which has a budget of its own.
  made.asks_for_budget = [&](const std::string& run) { return run != job.run && may_ask_for_budget(given); };
  made.sum_up = [&](Api& api, const std::string& run) -> Result<int> {
    EZ_ASSIGN(const bool has_arrived, call.has_arrived(api));
    is_pending = run == job.run && !has_arrived;
    return is_pending ? Result<int>(kExitOk) : ending(api, run);
  };
  while (true) {
    std::ostringstream json;  // only that of the last run is printed
    Session round(session.ports, given.has("json") ? json : session.out, session.err);
    Result<int> status = run_made(round, given, made);
    if (std::exchange(is_pending, false)) continue;
    session.out << json.str();
    return status;
  }
}

}  // namespace ez::cli
