#include "cli/do_apply.h"

#include <algorithm>
#include <sstream>

#include "cli/do_job.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "forge/forges.h"
#include "forge/rulesets.h"
#include "forge/stored_tokens.h"

namespace ez::cli {
namespace {

// A run of its own.
Status check_merge_commit(Session& session, const Arguments& given, const jobs::Request& request,
                          const std::string& top, const std::string& commit) {
  std::ostringstream unprinted;  // --json prints one run
  Session inner(session.ports, given.has("json") ? unprinted : session.out, session.err);
  inner.out << "\nYour branch has new commits, so the work is checked together with them." << std::endl;
  Arguments arguments = given.only({"server", "token-file", "ca-file", "data", "namespace", "plain", "json"});
  arguments.add("input", "commit=" + commit);
  EZ_ASSIGN(const jobs::Job job, jobs::make_job(request, jobs::look_at_repository(top)));
  EZ_ASSIGN(std::string source, job_source(arguments, job));
  MadeRun made = made_run_of("ez do", std::move(source));
  made.sum_up = [](Api& api, const std::string& run) -> Result<int> {
    EZ_ASSIGN(const Value view, api.get(run_target(run)));
    if (view.string_or("state", "") == "succeeded") return kExitOk;
    return Error(Code::VerifyFailed,
                 "the check does not pass with your new commits; `ez logs " + run + " check` says why");
  };
  EZ_ASSIGN(const auto server, session.connect_if_running(given));
  arguments.add("verify", request.verify.value_or(""));
  EZ_ASSIGN(const int status, run_job(inner, arguments, made, top, server && !server->has_own_shell()));
  return status == kExitOk ? Status() : Error(Code::CallCancelled, "the check was interrupted");
}

Status heed_rule(Session& session, bool refuses, const std::string& text, const std::string& advice) {
  if (refuses) return Error(Code::ForgeRefused, "--pr: " + printable(text), printable(advice));
  session.err << "note: " << printable(text + ". " + advice) << "\n";
  return {};
}

// An older server, or one that does not let this person check forges, holds no work back.
Status heed_rulesets_of_server(Session& session, Api& server, const std::string& address) {
  if (address.empty()) return {};
  const auto report =
      server.post("/v1/forges/check", Value::Map{{"repository", address}, {"purpose", "push"}});
  if (!report.ok()) return {};
  for (const Value& finding : forge::list_at(*report, "findings")) {
    if (forge::text_at(finding, "subject") != "rules") continue;
    EZ_TRY(heed_rule(session, forge::text_at(finding, "verdict") == "bad", forge::text_at(finding, "text"),
                     forge::text_at(finding, "advice")));
  }
  return {};
}

Status heed_rulesets(Session& session, const std::vector<forge::ForgeSettings>& settings,
                     const std::string& address) {
  const Cancellation never;
  const auto project = forge::Forges(settings, {}, never).project("default", address);
  if (!project.ok()) return {};
  for (const forge::RuleConflict& conflict : forge::ruleset_conflicts(**project, {})) {
    EZ_TRY(heed_rule(session, conflict.effect == forge::RuleConflict::Effect::kRefusesPush, conflict.text,
                     conflict.advice));
  }
  return {};
}

}  // namespace

Status apply_work(Session& session, const Arguments& given, jobs::Applying applying, const Value& run,
                  const Result<std::string>& check, const std::vector<std::string>& network) {
  jobs::Request request;
  request.work = jobs::MergeCheck{};
  request.network = network;
  if (check.ok() && !check->empty()) applying.allows_unchecked = true;
  EZ_TRY(jobs::apply_run(applying, run, [&](const std::string& commit) -> Status {
    if (!check.ok()) return check.error();
    request.verify = *check;
    return check_merge_commit(session, given, request, applying.repository, commit);
  }));
  if (!given.has("json"))
    session.out << "  It is " << (applying.squash ? "committed on" : "merged into") << " your branch.\n";
  return {};
}

Status prepare_pull_request(Session& session, const std::string& repository, Api* server,
                            const std::string& data) {
  const auto origin = jobs::own_git_line(repository, {"config", "--get", "remote.origin.url"});
  if (!origin.ok()) {
    return Error(Code::ForgeUnknown, "--pr: this repository has no remote named origin",
                 "Add it with `git remote add origin ADDRESS`, or leave --pr out.");
  }
  if (server != nullptr)
    return heed_rulesets_of_server(session, *server, remote_address(repository, "origin"));
  const std::string file = data + "/forges.yaml";
  EZ_ASSIGN(const auto forges, forge::forges_of_directory(data));
  const auto has_origin = [&](const auto& one) { return !forge::repository_on(one, *origin).empty(); };
  if (std::ranges::any_of(forges, has_origin)) return heed_rulesets(session, forges, *origin);
  // What stands before an @ may be a password.
  return Error(
      Code::ForgeUnknown,
      "--pr: no forge is set up for " + clipped(printable(origin->substr(origin->rfind('@') + 1)), 200),
      "Export GH_TOKEN (`gh auth token` prints one), GITLAB_TOKEN or CODEBERG_TOKEN, run `ez forge add URL`, "
      "or name the forge in " +
          file + ".");
}

}  // namespace ez::cli
