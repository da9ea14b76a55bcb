#include "cli/do_apply.h"

#include <algorithm>
#include <sstream>

#include "cli/do_job.h"
#include "cli/text.h"
#include "forge/settings.h"
#include "security/crypto/private_file.h"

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

Status prepare_pull_request(const std::string& repository, const std::string& data) {
  const auto origin = jobs::own_git_line(repository, {"config", "--get", "remote.origin.url"});
  if (!origin.ok()) {
    return Error(Code::ForgeUnknown, "--pr: this repository has no remote named origin",
                 "Add it with `git remote add origin ADDRESS`, or leave --pr out.");
  }
  if (data.empty()) return {};
  const std::string file = data + "/forges.yaml";
  EZ_ASSIGN(const auto forges, forge::load_forges(security::is_absent(file) ? "" : file, true));
  const auto has_origin = [&](const auto& one) { return !forge::repository_on(one, *origin).empty(); };
  if (std::ranges::any_of(forges, has_origin)) return {};
  // What stands before an @ may be a password.
  return Error(
      Code::ForgeUnknown,
      "--pr: no forge is set up for " + clipped(printable(origin->substr(origin->rfind('@') + 1)), 200),
      "Export GH_TOKEN (`gh auth token` prints one), GITLAB_TOKEN or CODEBERG_TOKEN, run `ez forge add URL`, "
      "or name the forge in " +
          file + ".");
}

}  // namespace ez::cli
