// forge add, list, check, remove.
#include "cli/commands/forge.h"

#include "base/ascii.h"
#include "base/value_members.h"
#include "cli/prompt.h"
#include "cli/text.h"
#include "config/repository_source.h"

namespace ez::cli {
namespace {

// {url, repository} from the address of a forge or of one of its repositories.
Result<Value> read_forge_address(const Arguments& arguments) {
  std::string given(strip(arguments.text("URL"), "/ "));
  if (given.find("://") == given.npos && given.find('@') == given.npos) given.insert(0, "https://");
  if (!given.starts_with("http://") && !given.starts_with("https://")) {
    EZ_ASSIGN(const config::RepositorySource source, config::parse_repository_source(given));
    return Value(Value::Map{{"url", arguments.text("url", "https://" + source.host)}, {"repository", given}});
  }
  const std::string site = given.substr(0, given.find('/', given.find("://") + 3));
  if (site.find('@') != site.npos)
    return Error(Code::InvalidArgument, "the address holds a user or a password",
                 "Leave it out: the token is asked for, or read from standard input.");
  const std::string url(strip(arguments.text("url", lower(site)), "/"));
  Value body(Value::Map{{"url", url}});
  if (lower(given) != lower(url)) body.set("repository", given);
  return body;
}

Result<int> run_forge_add(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value body, read_forge_address(arguments));
  return connect_forge(session, arguments, body,
                       "ez forge watch " + std::string(body.string_or("repository", "REPOSITORY")));
}

Result<int> run_forge_list(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->get("/v1/forges"));
  const Value::List& forges = list_at(answer, "items");
  if (arguments.has("json")) return session.print_items(Value::List(forges.begin(), forges.end()));
  std::vector<std::vector<std::string>> rows{{"FORGE", "TYPE", "URL", "NAMESPACES", "REPOSITORIES"}};
  for (const Value& one : forges) {
    std::vector<std::string> row;
    for (const char* key : {"name", "type", "url"}) row.push_back(printable(one.string_or(key, "")));
    for (const char* key : {"namespaces", "repositories"}) {
      std::string& cell = row.emplace_back();
      for (const Value& pattern : list_at(one, key))
        cell += (cell.empty() ? "" : ",") + printable(pattern.as_string());
    }
    rows.push_back(std::move(row));
  }
  session.out << (forges.empty() ? "No forges in this namespace. `ez forge add URL` connects one.\n"
                                 : table_text(rows));
  return kExitOk;
}

Result<int> run_forge_check(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value report,
            api->post("/v1/forges/check", Value::Map{{"repository", arguments.text("REPOSITORY")}}));
  if (list_at(report, "findings").empty())
    return Error(Code::ForgeUnknown, "this namespace has no forge", "`ez forge add URL` connects one.");
  return print_findings(session, arguments, report);
}

Result<int> run_forge_remove(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const std::string name = arguments.text("NAME");
  EZ_ASSIGN(const Value answer, api->post("/v1/forges/" + encode(name) + "/remove", Value::Map{}));
  return session.print_answer(
      arguments, answer,
      printable(name) + " is removed. Its token is valid until you revoke it at the forge.\n");
}

}  // namespace

Result<Value> check_repository_for(Api& api, const char* purpose, const std::string& address,
                                   bool needs_writers) {
  const Value general(Value::Map{{"repository", address}, {"needs_writers", needs_writers}});
  Value question = general;
  question.set("purpose", purpose);
  auto report = api.post("/v1/forges/check", question);
  if (report.ok() || report.error().code() != Code::RequestInvalid) return report;
  return api.post("/v1/forges/check", general);
}

Result<int> connect_forge(Session& session, const Arguments& arguments, Value body, const std::string& next) {
  for (const std::string_view key : {"name", "type", "api"}) {
    if (arguments.has(key)) body.set(key, arguments.text(key));
  }
  for (const std::string_view key : {"namespaces", "repositories", "projects"}) {
    const std::vector<std::string> patterns = arguments.list(key);
    if (!patterns.empty())
      body.set(key == "projects" ? "repositories" : key, Value::List(patterns.begin(), patterns.end()));
  }
  EZ_ASSIGN(const std::string token,
            prompt_secret(session.err, "Access token for " + printable(body.string_or("url", ""))));
  body.set("token", strip(token));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value report, api->post("/v1/forges", body));
  const int status = print_findings(session, arguments, report);
  if (arguments.has("json")) return status;
  session.out << printable(report.string_or("name", "")) << " is connected";
  if (status == kExitOk) {
    session.out << ". To turn labelled issues into pull requests:\n\n  " << printable(next) << "\n";
  } else {
    session.out << ", but see the lines that begin with bad. The same command takes another token.\n";
  }
  return status;
}

void print_finding(std::ostream& out, const Value& finding) {
  out << padded(printable(finding.string_or("verdict", "")), 7)
      << padded(printable(finding.string_or("subject", "")), 15) << printable(finding.string_or("text", ""))
      << "\n";
  if (const std::string_view advice = finding.string_or("advice", ""); !advice.empty())
    out << "       " << printable(advice) << "\n";
  out.flush();
}

int print_findings(Session& session, const Arguments& arguments, const Value& report) {
  if (arguments.has("json")) {
    session.print_json(report);
  } else {
    for (const Value& finding : list_at(report, "findings")) print_finding(session.out, finding);
  }
  return report.bool_or("healthy", false) ? kExitOk : kExitNegative;
}

std::vector<Command> forge_commands() {
  const OptionSpec json{"--json", "", "as JSON"};
  return {{"forge add",
           "Connect a forge; its token is asked for, or read from standard input",
           "  ez forge add https://github.com/acme/app\n"
           "  ez forge add https://git.example.org --namespaces web --repositories 'web/*'\n",
           {{"--name", "NAME", "its name in forges.yaml (from its host)"},
            {"--type", "TYPE", "github, gitlab, gitea or forgejo (detected)"},
            {"--url", "URL", "the forge's web address, if that is not the root of the host"},
            {"--api", "URL", "its API, if that is not at the usual place; needs --type"},
            {"--namespaces", "A,B", "patterns of the namespaces that may use it (this one)", true},
            {"--repositories", "A,B",
             "patterns of the repositories that it is used for (the one named, else all)", true},
            json},
           {{"URL", "the forge, or a repository at which the token's rights are tried"}},
           true,
           run_forge_add,
           WhenIdle::kStart},
          forge_watch_command(),
          {"forge list",
           "List the forges and trackers of the namespace",
           "  ez forge list\n",
           {json},
           {},
           true,
           run_forge_list,
           WhenIdle::kStart},
          {"forge check",
           "Say what is missing between an issue and its pull request; changes nothing",
           "  ez forge check\n  ez forge check https://github.com/acme/app\n",
           {json},
           {{"REPOSITORY", "check only the access to this one", false}},
           true,
           run_forge_check},
          forge_try_command(),
          {"forge remove",
           "Disconnect a forge or tracker, and delete the token that ez stored",
           "  ez forge remove github-com\n",
           {json},
           {{"NAME", "as `ez forge list` shows it"}},
           true,
           run_forge_remove,
           WhenIdle::kStart},
          tracker_add_command(),
          tracker_watch_command()};
}

}  // namespace ez::cli
