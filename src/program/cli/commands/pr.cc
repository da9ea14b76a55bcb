// ez pr: the pull requests of a run, opened when it has none.
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

Value pull_request_wishes(const Arguments& arguments) {
  Value body(Value::Map{});
  for (const std::string_view key : {"title", "base", "remote"}) {
    if (arguments.has(key)) body.set(key, arguments.text(key));
  }
  for (const std::string_view key : {"draft", "stacked"}) {
    if (arguments.has(key)) body.set(key, true);
  }
  if (arguments.has("no-upstream")) body.set("upstream", false);
  if (arguments.has("no-follow-up")) body.set("follow_up", false);
  for (const std::string key : {"label", "reviewer"}) {
    const std::vector<std::string> names = arguments.list(key);
    if (!names.empty()) body.set(key + "s", Value::List(names.begin(), names.end()));
  }
  return body;
}

Result<int> show_or_open_pull_requests(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const std::string path = run_target(arguments.text("RUN"), "/pull-requests");
  const Value wishes = pull_request_wishes(arguments);
  EZ_ASSIGN(Value view, api->get(path));
  if (view.string_or("state", "") == "none") {
    EZ_ASSIGN(view, api->post(path, wishes));
  } else if (!wishes.as_map().empty()) {
    return Error(Code::WrongState, "this run publishes as its workflow says", "Leave the options out.");
  }
  const std::string_view state = view.string_or("state", "");
  if (arguments.has("json")) {
    session.out << to_json(view) << "\n";
  } else {
    for (const Value& request : view.find("requests")->as_list())
      session.out << printable(request.string_or("url", "")) << "\n";
    if (const std::string_view follower = view.string_or("followed_by", ""); !follower.empty())
      session.err << printable(follower) << " answers reviews and CI while a server runs.\n";
    const std::string problem = printable(view.string_or("problem", ""));
    if (state != "published" || !problem.empty())
      session.out << state << (problem.empty() ? "" : ": ") << problem << "\n";
  }
  return state == "stuck" ? kExitNegative : kExitOk;
}

}  // namespace

Command pr_command() {
  return {"pr",
          "Show the pull request of a run, or open one for a finished run",
          "  ez pr r12\n  ez pr r12 --title 'Faster imports' --reviewer ada --draft\n",
          {{"--title", "TEXT", "of the request (the workflow's description)"},
           {"--label", "NAME", "several times", true},
           {"--reviewer", "LOGIN", "several times", true},
           {"--draft", "", "not ready for review; always so when the run did not succeed"},
           {"--stacked", "", "one request for each task, each on the one before"},
           {"--base", "BRANCH", "where it is to be merged (the run's base, or the default branch)"},
           {"--remote", "NAME", "of a local clone (origin)"},
           {"--no-upstream", "", "from a fork: open it inside the fork"},
           {"--no-follow-up", "", "do not answer reviews and CI"},
           {"--json", "", "as JSON"}},
          {{"RUN", "the run"}},
          true,
          show_or_open_pull_requests,
          WhenIdle::kStart};
}

}  // namespace ez::cli
