// ez tracker add, and the options of a trigger on a tracker.
#include "base/ascii.h"
#include "cli/commands/forge.h"

namespace ez::cli {
namespace {

// From any page of a project, as it is copied from the browser. A context path stays part of the site.
Result<Value> read_tracker_address(const Arguments& arguments) {
  std::string given(strip(arguments.text("URL"), "/ "));
  if (given.find("://") == given.npos) given.insert(0, "https://");
  const std::size_t path = std::min(given.find('/', given.find("://") + 3), given.size());
  const std::string host = lower(given.substr(0, path));
  const bool is_cloud = host.ends_with(".atlassian.net") || arguments.has("user");
  const std::string type = arguments.text("type", host == "https://linear.app" ? "linear"
                                                  : is_cloud                   ? "jira"
                                                                               : "jira-dc");
  if (type != "jira" && type != "jira-dc" && type != "linear")
    return Error(Code::InvalidArgument, "--type must be jira, jira-dc or linear");
  if (type == "jira" && !arguments.has("user"))
    return Error(Code::InvalidArgument, "Jira Cloud takes a token only with the mail address of its account",
                 "Add --user MAIL.");
  if (type == "linear" && path == given.size())
    return Error(Code::InvalidArgument, "the address names no workspace",
                 "It is like https://linear.app/WORKSPACE/team/KEY.");
  const std::size_t end = type == "jira" ? path
                          : type == "linear"
                              ? given.find('/', path + 1)
                              : std::min({given.find("/browse/", path), given.find("/projects/", path),
                                          given.find("/secure/", path)});
  Value body(Value::Map{
      {"url", host + given.substr(0, end).substr(path)}, {"type", type}, {"user", arguments.text("user")}});
  if (end < given.size()) body.set("repository", given);
  return body;
}

Result<int> run_tracker_add(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value body, read_tracker_address(arguments));
  return connect_forge(session, arguments, body,
                       "ez tracker watch " + std::string(body.string_or("repository", "PROJECT")));
}

}  // namespace

Status read_ticket_moves(const Arguments& arguments, Value& source) {
  Value states;
  for (const std::string& move : arguments.all("move")) {
    const std::size_t equals = move.find('=');
    if (equals == move.npos || equals + 1 == move.size())
      return Error(Code::InvalidArgument, "--move takes STAGE=STATE, such as 'review=Code Review'");
    states.set(move.substr(0, equals), move.substr(equals + 1));
  }
  if (!states.is_null()) source.set("states", states);
  return {};
}

Command tracker_add_command() {
  return {"tracker add",
          "Connect Jira or Linear; the token is asked for, or read from standard input",
          "  ez tracker add https://acme.atlassian.net/browse/ENG --user bot@example.org\n"
          "  ez tracker add https://linear.app/acme/team/ENG\n",
          {{"--user", "MAIL", "at Jira Cloud: the account that the token belongs to"},
           {"--name", "NAME", "its name in forges.yaml (from its address)"},
           {"--type", "TYPE", "jira (Cloud), jira-dc or linear (from the address and --user)"},
           {"--api", "URL", "its API, if that is not at the usual place"},
           {"--namespaces", "A,B", "patterns of the namespaces that may use it (this one)", true},
           {"--projects", "A,B", "patterns of the keys of the projects that it is used for (all)", true},
           {"--json", "", "as JSON"}},
          {{"URL", "the tracker, or a project at which the token's rights are tried"}},
          true,
          run_tracker_add,
          WhenIdle::kStart};
}

}  // namespace ez::cli
