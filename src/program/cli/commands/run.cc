// ez run: from a workflow's file or name to a run. Without a server it starts one for the time of the run.
#include <algorithm>
#include <filesystem>
#include <optional>

#include "base/json.h"
#include "base/value_members.h"
#include "cli/agent_types_file.h"
#include "cli/budget_question.h"
#include "cli/commands/commands.h"
#include "cli/commands/run_file.h"
#include "cli/embedded_server.h"
#include "cli/follow.h"
#include "cli/keyboard.h"
#include "cli/logins.h"
#include "cli/run_filter.h"
#include "cli/run_repository.h"
#include "cli/run_terms.h"
#include "cli/seal_inputs.h"
#include "cli/server_file.h"
#include "cli/startable.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/workflow_file.h"

namespace ez::cli {
namespace {

struct Connection {
  config::Endpoint endpoint;
  StartedServer started;  // ours: this call started it
};

// The named server, the one that runs on the data directory, or a new one.
Result<Connection> find_or_start(Session& session, const Arguments& arguments, const WorkerNeeds& needs,
                                 bool quiet) {
  auto found = Session::endpoint(arguments);
  if (found.ok()) return Connection{std::move(found).value(), {}};
  if (found.error().code() != Code::ServerUnreachable) return found.error();
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  Connection connection;
  EZ_ASSIGN(connection.started, start_server(data, needs.agent_types, needs.shown));
  session.err << connection.started.notice;
  if (connection.started.ours && !quiet) {
    session.err << "Started a server at " << connection.started.url << " (data " << data << ").\n";
  }
  EZ_ASSIGN(connection.endpoint, Session::endpoint(arguments));
  return connection;
}

// While a question is open, the job that started the server may end and stop it.
Status find_server_again(Session& session, const Arguments& arguments, const WorkerNeeds& needs,
                         Connection& connection) {
  EZ_ASSIGN(Connection found, find_or_start(session, arguments, needs, true));
  found.endpoint.name_space = connection.endpoint.name_space;
  if (found.started.ours || found.endpoint.url != connection.endpoint.url) connection = std::move(found);
  return {};
}

bool chooses_agents(const orchestration::Workflow& workflow) {
  return workflow.optimizer || std::any_of(workflow.tasks.begin(), workflow.tasks.end(),
                                           [](const auto& task) { return task.automatic; });
}

Result<Value> gather_inputs(Session& session, const orchestration::Workflow& workflow,
                            const std::string& path, const Arguments& arguments) {
  EZ_ASSIGN(Value inputs, read_inputs(workflow, arguments.all("input"), session.err));
  choose_repositories(workflow, inputs, session.err);
  if (!arguments.has("json"))
    say_what_is_uncommitted(workflow, inputs, path, arguments.has("with-changes"), session.err);
  EZ_TRY(orchestration::bind_inputs(workflow, inputs));
  return inputs;
}

// Returns the run that the answer names.
Result<std::string> say_start(Session& session, const Arguments& arguments, const Value& answer,
                              const std::string& what) {
  std::string run(answer.string_or("run", ""));
  if (run.empty()) return Error(Code::Internal, "the server started a run without an id: " + to_json(answer));
  if (!arguments.has("json") || !arguments.has("follow"))
    session.print_answer(arguments, answer, "run " + run + "  (" + what + ")\n");
  session.out.flush();
  return run;
}

Result<std::string> start_run(Session& session, Api& api, const Startable& what, Value inputs,
                              const Arguments& arguments, Dangers& told) {
  const Value& registered = what.registered;
  EZ_TRY(seal_inputs(arguments, *what.workflow, registered, inputs));
  Value body(Value::Map{{"workflow", Value(registered.string_or("name", ""))},
                        {"version", Value(registered.int_or("version", 0))},
                        {"namespace", Value(registered.string_or("namespace", "default"))},
                        {"inputs", std::move(inputs)}});
  EZ_ASSIGN(Value labels, read_labels(arguments.all("label")));
  if (!labels.as_map().empty()) body.set("labels", std::move(labels));
  if (arguments.has("with-changes")) body.set("with_changes", Value(true));
  if (arguments.has("priority")) body.set("priority", Value(arguments.text("priority")));
  if (arguments.has("idempotency-key")) body.set("idempotency_key", Value(arguments.text("idempotency-key")));
  EZ_TRY(add_run_terms(arguments, body));
  EZ_ASSIGN(const Value answer, api.post("/v1/runs", body));
  const std::string name = std::string(registered.string_or("name", "")) + " version " +
                           std::to_string(registered.int_or("version", 0));
  const char* earlier = answer.bool_or("created", true) ? "" : ", started earlier with this key";
  EZ_ASSIGN(std::string run, say_start(session, arguments, answer, name + earlier));
  if (!arguments.has("json") && (arguments.has("optimizer") || chooses_agents(*what.workflow)))
    told = say_forecast(api, run, session.out);
  session.out.flush();
  return run;
}

// A new run that does tasks of a finished one again.
Result<std::string> start_from(Session& session, Api& api, const Arguments& arguments) {
  Value::List tasks;
  for (const std::string& task : arguments.list("task")) tasks.emplace_back(task);
  Value body(Value::Map{{"tasks", Value(std::move(tasks))},
                        {"mode", Value(arguments.has("keep") ? "keep" : "redo")}});
  if (arguments.has("idempotency-key")) body.set("idempotency_key", Value(arguments.text("idempotency-key")));
  const std::string from = arguments.text("from");
  EZ_ASSIGN(const Value answer, api.post(run_target(from, "/retry"), body));
  return say_start(session, arguments, answer,
                   arguments.has("keep")
                       ? "does only the chosen tasks of " + from + " again"
                       : "does the chosen tasks of " + from + " and what follows them again");
}

// The types that the worker of a server of our own has to serve: those that it knows. Others wait for agents
// from elsewhere.
Result<WorkerNeeds> needs_of_own_worker(const Arguments& arguments, const WorkerNeeds& wanted) {
  WorkerNeeds needs{{std::string(config::kTypesThatWork)}, arguments.list("show")};
  needs.shown.insert(needs.shown.end(), wanted.shown.begin(), wanted.shown.end());
  if (wanted.agent_types.empty()) return needs;
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  EZ_ASSIGN(const orchestration::AgentTypes types, load_usual_agent_types(data));
  for (const std::string& agent : wanted.agent_types) {
    const std::string type = agent.substr(0, agent.find('/'));
    if (type != "exec" && types.find(type) != nullptr && std::ranges::count(needs.agent_types, type) == 0)
      needs.agent_types.push_back(type);
  }
  return needs;
}

Status check_from(const Arguments& arguments) {
  const bool from = arguments.has("from");
  if (!from && !arguments.has("FILE")) return Error(Code::InvalidArgument, "FILE is required");
  if (!from && (arguments.has("task") || arguments.has("keep") || arguments.has("redo")))
    return Error(Code::InvalidArgument, "--task, --keep and --redo go together with --from RUN");
  if (!from) return {};
  if (arguments.has("FILE") || arguments.has("input") || arguments.has("with-changes") ||
      arguments.has("priority") || arguments.has("label") || arguments.has("seal"))
    return Error(Code::InvalidArgument, "--from takes workflow, inputs, labels and priority of that run");
  if (arguments.has("optimizer") || arguments.has("budget") || arguments.has("deadline"))
    return Error(Code::InvalidArgument, "--from takes optimizer, budget and deadline of that run");
  if (arguments.list("task").empty()) return Error(Code::InvalidArgument, "--from needs at least one --task");
  if (arguments.has("keep") && arguments.has("redo"))
    return Error(Code::InvalidArgument, "--keep and --redo exclude each other");
  return {};
}

// Others may have started runs on our server meanwhile: then it stays.
void end_server(Session& session, const Connection& connection, const Arguments& arguments, bool keep,
                const std::string& standing = "") {
  if (!connection.started.ours) return;
  const auto api = session.ports.connect(connection.endpoint);
  const auto data = Session::data_dir(arguments);
  end_own_server(connection.started, api.ok() ? api->get() : nullptr,
                 {data.ok() ? *data : "", standing, keep, [&](const std::string& text) {
                    if (!arguments.has("json")) session.err << text << "\n";
                  }});
}

// Following ends with its calls cancelled, so each round has connections of its own.
Result<Followed> follow_and_attend(Session& session, const config::Endpoint& endpoint, const std::string& run,
                                   FollowChoice choice, const MadeRun* made) {
  choice.until_it_asks = made != nullptr && made->attend && !choice.converses;
  choice.takes_defaults = made != nullptr && !made->attend && !choice.converses;
  while (true) {
    EZ_ASSIGN(const auto follower, session.connect(endpoint));
    EZ_ASSIGN(Followed end, follow_run(session, *follower, run, choice));
    if (!end.asks) return end;
    EZ_ASSIGN(const auto api, session.connect(endpoint));
    EZ_ASSIGN(const bool answered, made->attend(*api, run));
    if (!answered) return end;
  }
}

Result<std::string> start_chosen(Session& session, Api& api, const config::Endpoint& endpoint,
                                 const std::optional<WorkflowFile>& file, const Arguments& arguments,
                                 Dangers& told) {
  if (file) {
    EZ_ASSIGN(Value inputs, gather_inputs(session, *file->parsed.workflow, file->path, arguments));
    EZ_ASSIGN(const Value registered, may_be_account(endpoint) ? find_or_register(api, *file, session.err)
                                                               : register_workflow(api, *file, ""));
    return start_run(session, api, {registered, file->parsed.workflow}, std::move(inputs), arguments, told);
  }
  if (arguments.has("from")) return start_from(session, api, arguments);
  EZ_ASSIGN(const Startable named, find_by_name(api, arguments.text("FILE")));
  EZ_ASSIGN(Value inputs, gather_inputs(session, *named.workflow, "", arguments));
  return start_run(session, api, named, std::move(inputs), arguments, told);
}

// No server is started to look for a name where none has ever run.
bool starts_by_name(const Arguments& arguments) {
  if (!names_registered_workflow(arguments.text("FILE"))) return false;
  const auto data = Session::data_dir(arguments);
  std::error_code failed;
  return Session::endpoint(arguments).ok() || (data.ok() && std::filesystem::exists(*data + "/log", failed));
}

// Without `file`, the run of `made`, of --from or of a registered workflow.
Result<int> start_and_follow(Session& session, const Arguments& arguments,
                             const std::optional<WorkflowFile>& file, const MadeRun* made) {
  WorkerNeeds wanted = made != nullptr ? made->needs : WorkerNeeds();
  if (file) wanted.agent_types = agents_of_workflow(*file->parsed.workflow);
  EZ_ASSIGN(const WorkerNeeds needs, needs_of_own_worker(arguments, wanted));
  EZ_ASSIGN(Connection connection,
            find_or_start(session, arguments, needs, made != nullptr || arguments.has("json")));
  if (file)
    connection.endpoint.name_space = Session::name_space(arguments, file->parsed.workflow->namespace_name);
  EZ_ASSIGN(auto api, session.connect(connection.endpoint, needs));
  if (arguments.has("show") && !connection.started.ours && !api->has_own_shell())
    session.err
        << "--show has no effect: a server runs already, and its tasks see what `ez up --show` named.\n";
  FollowChoice choice = follow_choice(arguments);
  auto started = made != nullptr
                     ? made->start(*api)
                     : start_chosen(session, *api, connection.endpoint, file, arguments, choice.told_dangers);
  if (!started.ok()) {
    end_server(session, connection, arguments, false);
    return started.error();
  }
  if (made != nullptr ? arguments.has("detach") : !arguments.has("follow") && !arguments.has("approve")) {
    if (!arguments.has("json")) session.out << "`ez follow " << *started << "` follows it.\n";
    end_server(session, connection, arguments, true);
    return kExitOk;
  }
  choice.until_it_stands = made != nullptr || !somebody_is_there();
  choice.approve = choice.approve && made == nullptr;
  choice.says_end = made == nullptr;
  choice.outlives = made == nullptr || !made->ends_with_caller;
  choice.converses = choice.converses && choice.outlives;
  choice.asks_for_budget = made != nullptr && made->asks_for_budget && made->asks_for_budget(*started);
  const auto end = [&]() -> Result<Followed> {
    while (true) {
      EZ_ASSIGN(Followed round, follow_and_attend(session, connection.endpoint, *started, choice, made));
      if (!round.next_run.empty()) *started = round.next_run;
      if (!round.more_budget.has_value()) return round;
      EZ_TRY(find_server_again(session, arguments, needs, connection));
      EZ_ASSIGN(api, session.connect(connection.endpoint, needs));
      if (!*round.more_budget) return round;
      EZ_ASSIGN(*started, grant_budget(session, *api, *started));
    }
  }();
  if (!end.ok() && end.error().code() == Code::ServerUnreachable && connection.started.ours) {
    if (made != nullptr && choice.converses) discard_typed_input();
    return Error(Code::ServerUnreachable, end.error().message(),
                 "The work is kept. `ez retry " + *started + "` starts the server again and goes on.");
  }
  const bool cancelled = !choice.outlives && end.ok() && (end->interrupted || end->stands) &&
                         api->post(run_target(*started, "/cancel"), Value::Map{}).ok();
  const auto status = [&]() -> Result<int> {
    if (!end.ok()) return end.error();
    if (end->interrupted) return kExitInterrupted;
    if (made == nullptr) return end->state == "succeeded" ? kExitOk : kExitNegative;
    return made->sum_up(*api, *started);
  }();
  // The next server would not show these folders to a run that goes on later.
  const bool needs_shown = end.ok() && end->stands && !needs.shown.empty();
  end_server(session, connection, arguments, !cancelled && (!end.ok() || end->interrupted || needs_shown),
             !cancelled && end.ok() && end->stands ? *started : "");
  if (made != nullptr && choice.converses) discard_typed_input();
  return status;
}

}  // namespace

Result<int> run_file(Session& session, const Arguments& arguments) {
  EZ_TRY(check_from(arguments));
  std::optional<WorkflowFile> file;
  if (!arguments.has("from") && !starts_by_name(arguments)) {
    EZ_ASSIGN(file, read_workflow_file(arguments.text("FILE")));
    if (!file->parsed.ok() && !arguments.has("json")) print_mistakes(*file, session.err);
    EZ_TRY(check_workflow(*file));
    if (!arguments.has("json")) print_warnings(*file, session.err);
  }
  return start_and_follow(session, arguments, file, nullptr);
}

std::vector<std::string> agents_of_workflow(const orchestration::Workflow& workflow) {
  std::vector<std::string> agents;
  for (const orchestration::Task& task : workflow.tasks) agents.push_back(task.agent.type);
  for (const Value& agent : list_at(workflow.goal, "agents")) agents.push_back(agent.as_string());
  return agents;
}

Result<int> run_made(Session& session, const Arguments& arguments, const MadeRun& made) {
  return start_and_follow(session, arguments, std::nullopt, &made);
}

Command run_command() {
  return {
      "run",
      "Start a run of a workflow file, and follow it",
      "  ez run checkup.yaml --input repo=. --follow\n"
      "  ez run nightly --priority high --idempotency-key nightly-2026-11-22\n"
      "  ez run deploy.yaml --input 'targets=[\"eu\",\"us\"]' --follow --json\n"
      "  ez run --from r12 --task build --redo --follow\n",
      {{"-i,--input", "NAME=VALUE", "an input; lists and maps as JSON; @FILE reads the value from a file",
        true},
       {"-f,--follow", "", "watch it until it is over; a server that was started for it is then stopped"},
       {"--approve", "", "answer its approvals with yes, without asking (follows it)"},
       {"--plain", "", "one line a change instead of the live view"},
       {"--with-changes", "", "work on what is not committed too; your branch and files stay as they are"},
       {"--show", "A,B", "more folders or programs that tasks see, when a server is started for the run",
        true},
       {"--label", "NAME=VALUE", "a label that the run is found by", true},
       {"--priority", "PRIORITY", "critical, high, normal, low or deferred"},
       {"--optimizer", "NAME", "ml-agent-selector: choose the agent of each task that names no model"},
       {"--budget", "USD", "the most that it may cost, in place of the workflow's"},
       {"--deadline", "TIME", "the longest that it may take, such as 24h"},
       {"--idempotency-key", "KEY", "the same key again gives the same run"},
       {"--seal", "NAME", "encrypt this input, so that the server cannot read it", true},
       {"--seal-for", "FILE", "with --seal: the public key of the worker"},
       {"--sign-with", "FILE", "with --seal: your private key"},
       {"--seal-ttl", "DURATION", "with --seal: how long it can be opened, at most 30d (7d)"},
       {"--from", "RUN", "instead of a FILE: do tasks of that finished run again, in a new run"},
       {"--task", "TASK", "with --from: a task to do again", true},
       {"--redo", "", "with --from: everything after those tasks too (this is the default)"},
       {"--keep", "", "with --from: what follows those tasks keeps its results"},
       {"--json", "", "as JSON; with --follow the run at its end"}},
      {{"FILE", "workflow file, YAML or JSON; or the name of a registered workflow", false}},
      true,
      run_file};
}

}  // namespace ez::cli
