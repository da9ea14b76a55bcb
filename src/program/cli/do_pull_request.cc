// What `ez do --pr` looks at before it starts.
#include <algorithm>

#include "base/name_list.h"
#include "base/split.h"
#include "cli/do_apply.h"
#include "cli/do_job.h"
#include "cli/prompt.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "forge/forges.h"
#include "forge/rulesets.h"
#include "forge/stored_tokens.h"
#include "jobs/own_git.h"

namespace ez::cli {
namespace {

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

// `published`: lines that each begin with a commit.
Result<std::vector<std::string>> unpushed_commits(const std::string& repository,
                                                  const std::string& published) {
  jobs::OwnGitCall call{
      {"log", "--format=%h %s", "--ignore-missing", "--stdin", "HEAD", "--not", "--remotes=origin", "--"}};
  for (std::string_view line : split_ended<std::string_view>(published, '\n'))
    call.input.append("^").append(take_until(line, '\t')).push_back('\n');
  EZ_ASSIGN(const std::string listed, jobs::own_git(repository, call));
  return split_ended(listed, '\n');
}

// The work begins at HEAD, so its pull request carries all that is below.
Status agree_to_unpushed(Session& session, const Arguments& given, const std::string& repository) {
  EZ_ASSIGN(std::vector<std::string> commits, unpushed_commits(repository, ""));
  if (commits.empty()) return {};
  if (const auto published = jobs::own_git(repository, {{"ls-remote", "--heads", "origin"}});
      published.ok()) {
    EZ_ASSIGN(commits, unpushed_commits(repository, *published));
  }
  if (commits.empty()) return {};
  const std::string text =
      "would publish commits of yours that origin does not have: " + printable(name_list(commits));
  if (may_ask_person(given) && prompt_yes(session.out, "The pull request " + text + ". Go on?")) return {};
  return Error(Code::RepositoryInvalid, "--pr " + text,
               "Push them first, or switch to a branch without them. If origin has them, run `git fetch`.");
}

}  // namespace

Status prepare_pull_request(Session& session, const Arguments& given, const std::string& repository,
                            Api* server, const std::string& data) {
  const auto origin = jobs::own_git_line(repository, {"config", "--get", "remote.origin.url"});
  if (!origin.ok()) {
    return Error(Code::ForgeUnknown, "--pr: this repository has no remote named origin",
                 "Add it with `git remote add origin ADDRESS`, or leave --pr out.");
  }
  if (server != nullptr) {
    EZ_TRY(heed_rulesets_of_server(session, *server, remote_address(repository, "origin")));
    return agree_to_unpushed(session, given, repository);
  }
  const std::string file = data + "/forges.yaml";
  EZ_ASSIGN(const auto forges, forge::forges_of_directory(data));
  const auto has_origin = [&](const auto& one) { return !forge::repository_on(one, *origin).empty(); };
  if (std::ranges::any_of(forges, has_origin)) {
    EZ_TRY(heed_rulesets(session, forges, *origin));
    return agree_to_unpushed(session, given, repository);
  }
  // What stands before an @ may be a password.
  return Error(
      Code::ForgeUnknown,
      "--pr: no forge is set up for " + clipped(printable(origin->substr(origin->rfind('@') + 1)), 200),
      "Export GH_TOKEN (`gh auth token` prints one), GITLAB_TOKEN or CODEBERG_TOKEN, run `ez forge add URL`, "
      "or name the forge in " +
          file + ".");
}

}  // namespace ez::cli
