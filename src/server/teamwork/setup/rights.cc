#include "teamwork/setup/rights.h"

namespace ez::teamwork {
namespace {

using forge::ForgeType;

struct RightProbe {
  std::string act;
  std::string method;
  std::string path;   // below the repository
  std::string grant;  // in the forge's words
};

std::vector<RightProbe> right_probes(ForgeType type) {
  if (type == ForgeType::kGitLab) {
    return {{"open merge requests", "POST", "/merge_requests", "the scope api"},
            {"write to issues", "POST", "/issues", "the scope api"}};
  }
  if (type == ForgeType::kGitea) {
    return {{"push", "POST", "/branches", "the scope write:repository"},
            {"open pull requests", "POST", "/pulls", "the scope write:repository"},
            {"write to issues", "POST", "/issues", "the scope write:issue"}};
  }
  return {{"push", "POST", "/git/refs", "write access to Contents"},
          {"open pull requests", "POST", "/pulls", "write access to Pull requests"},
          {"write to issues", "POST", "/issues", "write access to Issues"},
          {"set statuses", "POST", "/statuses/" + std::string(40, '0'), "write access to Commit statuses"},
          {"read CI", "GET", "/actions/runs?per_page=1", "read access to Actions"}};
}

std::vector<RightProbe> needed_probes(ForgeType type, bool with_issues) {
  std::vector<RightProbe> probes = right_probes(type);
  if (with_issues) return probes;
  const auto of_issues = std::ranges::find(probes, std::string("/issues"), &RightProbe::path);
  if (type == ForgeType::kGitea) {
    of_issues->act = "comment on pull requests";  // which needs the same scope there
  } else {
    probes.erase(of_issues);
  }
  return probes;
}

void run_right_probes(forge::Project& project, bool with_issues, Findings& findings) {
  std::string granted;
  for (const RightProbe& probe : needed_probes(project.settings().type, with_issues)) {
    const auto answer = project.connection().probe(project.name(), probe.method, project.root() + probe.path,
                                                   probe.method == "GET" ? Value() : Value(Value::Map{}));
    if (!answer.ok()) return findings.bad("rights", answer.error().message(), "Try again later.");
    const int status = answer->status;
    const std::string what = probe.act + " (HTTP " + std::to_string(status) + ")";
    if (status == 200 || status == 400 || status == 422) {
      granted += (granted.empty() ? "" : ", ") + probe.act;
    } else if (status == 401 || status == 403 || status == 404 || status == 410) {
      findings.bad("rights", project.name() + ": the token cannot " + what,
                   "Give it " + probe.grant + ", and check that the repository has this feature turned on.");
    } else {
      findings.notice("rights", project.name() + ": it is not known whether the token can " + what,
                      "`ez forge try` finds out.");
    }
  }
  if (!granted.empty()) findings.ok("rights", project.name() + ": the token can " + granted);
}

// Only classic tokens name their scopes, and no request tries this right without a push.
void look_at_workflow_scope(forge::Project& project, Findings& findings) {
  const auto answer = project.connection().probe(project.name(), "GET", project.root());
  if (!answer.ok()) return;
  const std::string_view scopes = http::find_header(answer->headers, "x-oauth-scopes").value_or("");
  if (scopes.find("workflow") != scopes.npos) return;
  findings.notice("rights",
                  scopes.empty() ? "it cannot be tried whether the token may change .github/workflows"
                                 : "the token cannot push changes to .github/workflows",
                  std::string("If agents are to change them, give it ") +
                      (scopes.empty() ? "write access to Workflows." : "the scope workflow."));
}

}  // namespace

Result<std::string> try_sign_in(forge::Connection& connection) {
  auto account = connection.account();
  if (account.ok()) return account;
  const forge::ForgeSettings& settings = connection.settings();
  const std::string& why = account.error().message();
  if (account.error().retry())
    return Error(Code::ForgeUnreachable, why, "Check the address, and that the server can reach it.");
  if (settings.type == ForgeType::kJira) {
    return Error(Code::ForgeRefused, why,
                 "Check that the token is one of " + settings.user +
                     " and has not expired. A scoped token needs read:jira-work, write:jira-work and "
                     "read:jira-user, and Atlassian's gateway as its API (docs/forges/issues.md).");
  }
  if (settings.type == ForgeType::kJiraDataCenter) {
    return Error(Code::ForgeRefused, why,
                 "Check that it is a personal access token that has not expired, and that the address has "
                 "Jira's context path, such as /jira. For Jira Cloud, add --user MAIL.");
  }
  return Error(Code::ForgeRefused, why,
               "Check that the token is one of " + settings.url + " and has not expired." +
                   (settings.type == ForgeType::kGitea
                        ? " It needs the scopes read:user, write:repository and write:issue."
                        : ""));
}

bool try_rights(forge::Project& project, const RightsNeeded& needed, Findings& findings) {
  const auto facts = project.facts();
  if (!facts.ok()) {
    findings.bad("repository", facts.error().message(),
                 "Check the name, and that the token and its account have access to " + project.name() + ".");
    return false;
  }
  const ForgeType type = project.settings().type;
  if (facts->archived) findings.bad("repository", project.name() + " is archived", "Unarchive it.");
  if (!facts->may_push.value_or(true)) {
    findings.bad("rights", project.name() + ": the account may not push",
                 type == ForgeType::kGitLab ? "Give it the Developer role." : "Give it write access.");
  }
  const std::string no_issues = project.name() + " has its issues turned off";
  if (!facts->has_issues && !needed.issues) {
    findings.notice("repository", no_issues, "Pull requests and `ez tracker watch` work without them.");
  } else if (!facts->has_issues && *needed.issues) {
    findings.bad("repository", no_issues, "Turn them on, or use `ez tracker watch` for Jira and Linear.");
  }
  run_right_probes(project, facts->has_issues && needed.issues.value_or(true), findings);
  if (type == ForgeType::kGitHub) look_at_workflow_scope(project, findings);
  if (type != ForgeType::kGitea || facts->is_admin.value_or(true)) return true;
  const std::string text = project.name() + ": the account cannot see who has write access";
  const std::string advice = "Make it an administrator of the repository, or name people with --allow.";
  if (needed.writers) {
    findings.bad("rights", text, advice);
  } else {
    findings.notice("rights", text, advice);
  }
  return true;
}

}  // namespace ez::teamwork
