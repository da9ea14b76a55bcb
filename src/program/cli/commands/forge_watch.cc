// ez forge watch and ez tracker watch: the workflow of `ez do`, started by an issue or a ticket. It is an
// ordinary workflow and trigger. So is the review of watched pull requests.
#include <algorithm>

#include "base/ascii.h"
#include "base/sha256.h"
#include "cli/commands/forge.h"
#include "cli/do_job.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "config/repository_source.h"
#include "forge/settings.h"
#include "jobs/own_git.h"
#include "jobs/watched_review.h"
#include "orchestration/agent_types/reviewers.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

// In the clone here, or else in one that is made with the person's own credentials.
Result<jobs::Repository> look_at_watched(const std::string& top, const std::string& address) {
  EZ_ASSIGN(const config::RepositorySource watched, config::parse_repository_source(address));
  const auto origin = config::parse_repository_source(remote_address(top, "origin"));
  if (origin.ok() && origin->is_address() && lower("/" + watched.path).ends_with(lower("/" + origin->path)))
    return jobs::look_at_repository(top);
  const agents::TemporaryFolder folder("watch");
  if (!folder.path().empty() &&
      jobs::own_git_line(folder.path(), {"-c", "core.askPass=true", "-c", "core.symlinks=false", "clone",
                                         "--quiet", "--depth=1", "--", address + ".git", "."})
          .ok())
    return jobs::look_at_repository(folder.path());
  return Error(Code::InvalidArgument, "your git cannot clone " + address + " to find its tests",
               "Run this command in a clone of it, or name the check with --verify COMMAND.");
}

// The same for the same repository and label, so that the command can be repeated.
std::string watch_name(const std::string& address, const std::string& label) {
  std::string name = lower(address.substr(address.rfind('/') + 1) + "-" + label).substr(0, 32);
  std::ranges::replace_if(
      name, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); }, '-');
  return std::string(strip(name + "-" + sha256_hex(lower(address + "#" + label)).substr(0, 6), "-"));
}

Result<jobs::Repository> repository_with_check(const jobs::Request& request, const std::string& top,
                                               const std::string& address) {
  const auto found = look_at_watched(top, address);
  if (!found.ok() && !request.verify) return found.error();
  jobs::Repository repository = found.ok() ? *found : jobs::Repository();
  EZ_TRY(repository.described);
  if (!jobs::check_of(request, repository).empty()) return repository;
  return Error(Code::InvalidArgument, "no tests were found in " + address,
               "Name a check with --verify; with `--verify true`, pull requests are opened unchecked.");
}

// The name of a tracker's trigger does not depend on the repository, so a second one would replace the first.
Status refuse_second_repository(Api& api, const std::string& name, const std::string& address) {
  const auto known = api.get("/v1/triggers/" + name);
  const Value* source = known.ok() ? known->find("forge") : nullptr;
  const std::string present(source == nullptr ? "" : source->string_or("repository", ""));
  if (present.empty() || lower(present) == lower(address)) return {};
  return Error(Code::InvalidArgument, "these tickets already start work in " + present,
               "Choose another --label for this repository, or run `ez trigger remove " + name + "` first.");
}

// Gives the trigger.
Result<Value> register_watch(Api& api, const std::string& name, const Value& draft, const Value& source) {
  EZ_ASSIGN(const std::string name_space, api.name_space());
  EZ_TRY(api.post("/v1/workflows",
                  Value::Map{{"source", draft.string_or("source", "")}, {"namespace", name_space}}));
  const Value inputs = source.string_or("on", "") == "pull_request"
                           ? jobs::watched_review_inputs()
                           : Value(Value::Map{{"repo", "${{ event.repository }}"},
                                              {"title", "${{ event.issue.title }}"},
                                              {"body", "${{ event.issue.body }}"}});
  return api.post("/v1/triggers/" + name,
                  Value::Map{{"workflow", name}, {"inputs", inputs}, {"forge", source}});
}

// {on, label, assignee or state, allow, states}
Result<Value> read_watch_cause(const Arguments& arguments) {
  const std::string label(strip(arguments.text("label", "ez")));
  if (label.empty() || label.find(',') != label.npos)
    return Error(Code::InvalidArgument, "--label takes one label, without a comma");
  const std::string key = arguments.has("state") ? "state" : arguments.has("assignee") ? "assignee" : "label";
  if ((key != "label" && arguments.has("label")) || (key == "state" && arguments.has("assignee")))
    return Error(Code::InvalidArgument, "give only one of --label, --assignee and --state");
  const std::vector<std::string> allow = arguments.list("allow");
  Value source(Value::Map{{"on", key == "assignee" ? "assignment" : key},
                          {key, key == "label" ? label : arguments.text(key)},
                          {"allow", Value::List(allow.begin(), allow.end())}});
  EZ_TRY(read_ticket_moves(arguments, source));
  return source;
}

std::string watch_cause(const Value& source) {
  return std::string(source.string_or("label", source.string_or("assignee", source.string_or("state", ""))));
}

std::string ticket_states_text(const Value& trigger) {
  const Value* source = trigger.find("forge");
  const Value* states = source == nullptr ? nullptr : source->find("states");
  if (states == nullptr) return "";
  std::string out;
  for (const std::string stage : {"started", "review", "done", "failed"})
    out += (out.empty() ? "states   " : ", ") + stage + "=" + printable(states->string_or(stage, ""));
  return out + "\n";
}

// Sets the request's agent, and says who it is. Unless one is named, reviews do without.
Result<std::string> choose_watch_reviewer(Api& api, const Arguments& arguments, jobs::Request& request) {
  if (!request.review) return std::string("none");
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  const std::string named = arguments.text("reviewer", arguments.text("agent"));
  const auto agent = find_agent(named, data, &api, /*for_issues=*/true, orchestration::can_review);
  if (!agent.ok() && named.empty()) return "none, so there are no probes: " + agent.error().message();
  EZ_TRY(agent);
  request.agent = job_agent_name(*agent);
  request.reviewer = named;
  return agent->text;
}

Result<int> watch_pull_requests(Session& session, const Arguments& arguments, const std::string& top,
                                const std::string& given) {
  if (arguments.has("label") || arguments.has("network"))
    return Error(Code::InvalidArgument, "--label and --network are for issues, not for --pull-requests");
  EZ_ASSIGN(jobs::Request request, read_job_options(arguments));
  EZ_ASSIGN(const std::int64_t per_day,
            arguments.number("per-day", forge::kUsualReviewsPerDay, 1, forge::kMaxReviewsPerDay));
  const std::vector<std::string> allow = arguments.list("allow");
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(Value report, check_repository_for(*api, "reviews", given, allow.empty()));
  if (!report.bool_or("healthy", false)) return print_findings(session, arguments, report);
  const std::string address(report.string_or("repository", ""));
  EZ_ASSIGN(const jobs::Repository repository, repository_with_check(request, top, address));
  EZ_ASSIGN(const std::string reviewer, choose_watch_reviewer(*api, arguments, request));
  const std::string name = watch_name(address, "pull,requests");  // no label has a comma
  Value body = jobs::job_body(request, address, repository);
  body.set("watch", Value::Map{{"workflow", name}, {"pull_requests", true}});
  EZ_ASSIGN(const Value draft, draft_job(*api, arguments, body));
  const Value source(Value::Map{{"on", "pull_request"},
                                {"repository", address},
                                {"per_day", per_day},
                                {"allow", Value::List(allow.begin(), allow.end())}});
  EZ_TRY(register_watch(*api, name, draft, source));
  report.set("name", name);
  print_findings(session, arguments, report);
  if (arguments.has("json")) return kExitOk;
  session.out << "\ncheck    " << printable(jobs::check_of(request, repository)) << "\nreviewer "
              << printable(reviewer) << "\nbudget   " << money_text(draft.int_or("budget_microusd", 0))
              << " for each of at most " << per_day << " reviews a day\n\nez reviews the pull requests of "
              << printable(address) << "; a stranger's when you comment `/ez review`.\n`ez trigger remove "
              << name << "` stops that.\n";
  return kExitOk;
}

Result<int> run_forge_watch(Session& session, const Arguments& arguments) {
  const std::string top = repository_of(".");
  const std::string given = arguments.text("REPOSITORY", remote_address(top, "origin"));
  if (given.empty())
    return Error(Code::InvalidArgument, "no repository is named",
                 "Name its address, or run this in a clone of it.");
  if (arguments.has("pull-requests")) return watch_pull_requests(session, arguments, top, given);
  if (arguments.has("per-day")) return Error(Code::InvalidArgument, "--per-day needs --pull-requests");
  EZ_ASSIGN(Value source, read_watch_cause(arguments));
  const std::string cause = watch_cause(source);
  const bool of_tickets = arguments.has("PROJECT");
  EZ_ASSIGN(jobs::Request request, read_job_options(arguments));
  const std::vector<std::string> reviewers = arguments.list(of_tickets ? "reviewer" : "allow");
  if (of_tickets) request.reviewer.clear();  // there, --reviewer names people
  EZ_ASSIGN(const auto api, session.connect(arguments));
  if (of_tickets) {
    EZ_ASSIGN(const Value tried,
              api->post("/v1/forges/check", Value::Map{{"repository", arguments.text("PROJECT")}}));
    if (tried.find("repository") == nullptr)
      return Error(Code::InvalidArgument, "the address names no project of a connected tracker",
                   "Run `ez tracker add URL` first. A project's address ends with /browse/KEY or /team/KEY.");
    if (!tried.bool_or("healthy", false)) return print_findings(session, arguments, tried);
    source.set("tracker", tried.string_or("repository", ""));
  }
  EZ_ASSIGN(Value report,
            check_repository_for(*api, of_tickets ? "tickets" : "issues", given, reviewers.empty()));
  if (!report.bool_or("healthy", false)) return print_findings(session, arguments, report);

  const std::string address(report.string_or("repository", ""));
  EZ_ASSIGN(const jobs::Repository repository, repository_with_check(request, top, address));
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  EZ_ASSIGN(const FoundAgent agent,
            find_agent(arguments.text("agent"), data, api.get(), /*for_issues=*/true));
  request.agent = job_agent_name(agent);
  EZ_TRY(find_named_reviewer(request, data, api.get(), /*for_issues=*/true));
  const std::string watched(source.string_or("tracker", address));
  const std::string name = watch_name(watched, cause);
  if (!repository.note.empty()) session.err << "note: " << repository.note << "\n";
  if (of_tickets) EZ_TRY(refuse_second_repository(*api, name, address));
  Value body = jobs::job_body(request, address, repository);
  body.set("watch",
           Value::Map{{"workflow", name}, {"allow", Value::List(reviewers.begin(), reviewers.end())}});
  EZ_ASSIGN(const Value draft, draft_job(*api, arguments, body));
  source.set("repository", address);
  if (!of_tickets)
    EZ_TRY(api->post("/v1/forges/labels", Value::Map{{"repository", address}, {"name", cause}}));
  EZ_ASSIGN(const Value trigger, register_watch(*api, name, draft, source));
  report.set("name", name);
  print_findings(session, arguments, report);
  if (arguments.has("json")) return kExitOk;
  session.out << "\ncheck    " << printable(jobs::check_of(request, repository)) << "\nagent    "
              << printable(agent.text) << "\nbudget   " << money_text(draft.int_or("budget_microusd", 0))
              << (of_tickets ? " for each ticket\n" : " for each issue\n") << ticket_states_text(trigger)
              << (of_tickets ? "\nGive a ticket of " : "\nGive an issue of ") << printable(watched) << " the "
              << (arguments.has("assignee") ? "assignee" : source.string_or("on", "")) << " "
              << printable(cause) << ", and ez opens a pull request for it.\n`ez trigger remove " << name
              << "` stops that.\n";
  return kExitOk;
}

}  // namespace

Command forge_watch_command() {
  return {
      "forge watch",
      "Turn the labelled issues of a repository into pull requests",
      "  ez forge watch\n  ez forge watch https://github.com/acme/app --label agent --verify 'make test'\n"
      "  ez forge watch --pull-requests\n",
      {{"--label", "NAME", "the label that starts the work (ez); it is created if it is missing"},
       {"--pull-requests", "", "instead: review the pull requests that people open"},
       {"--per-day", "N", "the most such reviews in 24 hours (20)"},
       {"--network", "A,B", "hosts that agents reach (none); `registries` lets them add packages", true},
       {"--verify", "COMMAND", "the check, in place of the tests that are found"},
       {"--agent", "TYPE", "an agent type, or TYPE/MODEL[/EFFORT], in place of the first that is found"},
       kReviewerOption,
       kNoReviewOption,
       {"--budget", "USD", "the most that one issue (10) or review (3) may cost"},
       {"--allow", "LOGIN", "whose labels and reviews count (all who may write); several times", true},
       {"--save", "FILE", "also write the workflow there, to edit and register it"},
       {"--json", "", "as JSON"}},
      {{"REPOSITORY", "its address (the origin of the clone here)", false}},
      true,
      run_forge_watch};
}

Command tracker_watch_command() {
  return {
      "tracker watch",
      "Turn the tickets of a Jira project or a Linear team into pull requests",
      "  ez tracker watch https://acme.atlassian.net/browse/ENG\n"
      "  ez tracker watch https://linear.app/acme/team/ENG --state Ready --move review=QA\n",
      {{"--label", "NAME", "the label that starts the work (ez)"},
       {"--assignee", "PERSON", "instead: an assignment to this person; `me` is the token's account"},
       {"--state", "NAME", "instead: a move to this state"},
       {"--move", "STAGE=STATE", kMoveHelp, true},
       {"--allow", "PERSON", "who may start work and answer (the project's members); several times", true},
       {"--reviewer", "LOGIN", "whose reviews at the forge count (all who may write); several times", true},
       {"--network", "A,B", "hosts that agents reach (none); `registries` lets them add packages", true},
       {"--verify", "COMMAND", "the check, in place of the tests that are found"},
       {"--agent", "TYPE", "an agent type, or TYPE/MODEL[/EFFORT], in place of the first that is found"},
       kNoReviewOption,
       {"--budget", "USD", "the most that one ticket may cost (10)"},
       {"--json", "", "as JSON"}},
      {{"PROJECT", "the address of the project or team"},
       {"REPOSITORY", "its address (the origin of the clone here)", false}},
      true,
      run_forge_watch};
}

}  // namespace ez::cli
