#include "cli/do_job.h"

#include <unistd.h>

#include <cmath>

#include "base/output_file.h"
#include "cli/keyboard.h"
#include "cli/project_tools.h"
#include "cli/run_repository.h"
#include "cli/run_terms.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "config/agent_name.h"

namespace ez::cli {

bool may_ask_person(const Arguments& given) {
  return ::isatty(STDIN_FILENO) == 1 && is_live_terminal() && !given.has("json") && !given.has("yes");
}

Result<jobs::Request> read_job_options(const Arguments& given) {
  jobs::Request request;
  EZ_ASSIGN(const double usd, dollars_option(given, "budget", 0));
  request.budget_microusd = std::llround(usd * 1e6);
  if (given.has("verify")) request.verify = given.text("verify");
  request.pull_request = given.has("pr");
  request.review = !given.has("no-review");
  request.reviewer = given.text("reviewer");
  request.network = given.list("network");
  request.asker = may_ask_person(given) ? jobs::Asker::kDetached : jobs::Asker::kUnattended;
  if (has_keyboard() && !given.has("detach") && !given.has("json") && !given.has("yes"))
    request.asker = jobs::Asker::kPerson;
  return request;
}

Status find_named_reviewer(const jobs::Request& request, const std::string& data, Api* server,
                           bool for_issues) {
  if (request.reviewer.empty()) return {};
  const auto found = find_agent(request.reviewer, data, server, for_issues);
  if (found.ok()) return {};
  if (found.error().code() != Code::AgentTypeUnknown) return found.error().in("--reviewer");
  return Error(Code::AgentTypeUnknown, "--reviewer: no agent type is named " + printable(request.reviewer),
               std::string(found.error().hint()));
}

std::string job_agent_name(const FoundAgent& agent) {
  return config::AgentName{agent.type, agent.model, agent.effort}.text();
}

Result<Value> send_job(Api& api, Value body) {
  const bool is_goal = body.find("description") != nullptr;
  if (!is_goal) body.set("anew", true);
  Result<Value> answer = api.post(is_goal ? "/v1/goals" : "/v1/jobs", body);
  if (answer.ok()) return answer;
  // How released servers refuse a route, a field and a kind of work that they do not know.
  const Error& refusal = answer.error();
  if (refusal.code() != Code::EndpointNotFound && !refusal.message().ends_with("no such field here") &&
      !refusal.message().ends_with("give either these or a goal"))
    return answer;
  return Error(
      Code::RequestInvalid, "the server is too old for this job, and nothing was started",
      "Upgrade it to the version of this ez. For a server on this machine, run `ez down` and try again.");
}

Result<Value> draft_job(Api& api, const Arguments& given, Value body) {
  body.set("dry_run", true);
  EZ_ASSIGN(Value draft, send_job(api, std::move(body)));
  if (given.has("save")) EZ_TRY(write_output_file(given.text("save"), draft.string_or("source", "")));
  return draft;
}

std::string announce_job(Session& session, const Arguments& given, const Value& body, const Value& answer) {
  std::string run(answer.string_or("run", ""));
  if (given.has("json")) {
    if (given.has("detach")) session.print_json(Value::Map{{"created", true}, {"run", run}});
    return run;
  }
  if (body.find("change") == nullptr) {
    say_uncommitted_in(std::string(body.string_or("repository", "")), given.text("save"),
                       body.bool_or("with_changes", false), session.err);
  }
  session.out << "run " << run << " started" << std::endl;
  return run;
}

WorkerNeeds needs_of_job(const jobs::Request& request, bool is_local) {
  return {{request.agent}, files_of_check(is_local ? request.verify.value_or("") : "")};
}

}  // namespace ez::cli
