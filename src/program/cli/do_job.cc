#include "cli/do_job.h"

#include <unistd.h>

#include <cmath>

#include "base/output_file.h"
#include "cli/project_tools.h"
#include "cli/run_terms.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "config/agent_name.h"
#include "jobs/workflow_text.h"

namespace ez::cli {

Result<jobs::Request> read_job_options(const Arguments& given, std::int64_t usual_microusd) {
  jobs::Request request;
  EZ_ASSIGN(const double usd, dollars_option(given, "budget", static_cast<double>(usual_microusd) / 1e6));
  request.budget_microusd = std::llround(usd * 1e6);
  if (given.has("verify")) request.verify = given.text("verify");
  request.pull_request = given.has("pr");
  request.review = !given.has("no-review");
  request.reviewer = given.text("reviewer");
  request.network = given.list("network");
  request.asks_for_hosts =
      ::isatty(STDIN_FILENO) == 1 && is_live_terminal() && !given.has("json") && !given.has("yes");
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

Result<std::string> job_source(const Arguments& given, const jobs::Job& job) {
  std::string source = jobs::workflow_text(job.workflow);
  if (!given.has("save")) return source;
  EZ_ASSIGN(const auto file, OutputFile::create(given.text("save")));
  EZ_TRY(file->write(source));
  EZ_TRY(file->finish());
  return source;
}

Result<int> run_job(Session& session, const Arguments& given, const MadeRun& made, const std::string& top,
                    bool has_server) {
  Arguments arguments = given.only({"server", "token-file", "ca-file", "data", "namespace", "plain", "json",
                                    "show", "with-changes", "input", "label"});
  if (!given.has("detach")) arguments.add("follow", "");
  arguments.add("input", "repo=" + top);
  if (!has_server) {
    for (const std::string& path : files_of_check(given.text("verify"))) arguments.add("show", path);
  }
  return run_made(session, arguments, made);
}

}  // namespace ez::cli
