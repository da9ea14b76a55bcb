// ez goal: from a description or a specification to a branch on which its requirements hold.
#include <algorithm>
#include <iterator>

#include "base/ascii.h"
#include "base/value_members.h"
#include "cli/agent_types_file.h"
#include "cli/commands/commands.h"
#include "cli/do_apply.h"
#include "cli/do_job.h"
#include "cli/goal_dialogue.h"
#include "cli/goal_ending.h"
#include "cli/goal_files.h"
#include "cli/going_on.h"
#include "cli/local_models.h"
#include "cli/repository.h"
#include "cli/run_picture.h"
#include "cli/same_goal.h"
#include "cli/text.h"
#include "jobs/agents.h"
#include "orchestration/goal/goal.h"

namespace ez::cli {
namespace {

Result<jobs::Request> read_goal_request(const Arguments& given, GoalPlace& place) {
  EZ_ASSIGN(jobs::Request request, read_job_options(given));
  jobs::Goal& goal = request.work.emplace<jobs::Goal>();
  const std::string text = given.text("TEXT");
  const bool of_file = text.starts_with('@') && !text.starts_with("@@");
  if (!of_file) goal.description = strip(text.substr(text.starts_with('@') ? 1 : 0));
  const bool is_word =
      std::ranges::all_of(goal.description, [](unsigned char c) { return c > ' ' && c < 0x80; });
  if (given.has("TEXT") && !of_file && is_word) {
    return Error(
        Code::InvalidArgument,
        goal.description.empty() ? "the description is empty" : "the description is a single word",
        "Say in quotes what is wanted, or name a file as @FILE. `ez goal --help` lists the subcommands.");
  }
  goal.agents = given.list("types");
  goal.deadline = given.text("deadline");
  goal.yes = given.has("yes");
  EZ_ASSIGN(place, look_at_goal_place(of_file ? text.substr(1) : ""));
  const std::string recorded(orchestration::goals::kRequirementsPath);
  if (!place.is_new && !given.has("with-changes") && place.files.contains(recorded) &&
      std::ranges::count(changes_in(place.top, "").value_or(std::vector<std::string>()), recorded) != 0) {
    return Error(Code::InvalidArgument, recorded + " has changes that are not committed",
                 "Commit them first: the run writes that file too, and its branch would not merge.");
  }
  goal.files = place.files;
  return request;
}

// Returns the planner.
Result<FoundAgent> find_goal_agents(const Arguments& given, const std::string& data, Api* server,
                                    jobs::Request& request) {
  const std::vector<std::string>& agents = std::get<jobs::Goal>(request.work).agents;
  for (const std::string& agent : agents) {
    if (agent != orchestration::kAutoType) EZ_TRY(find_agent(agent, data, server));
  }
  EZ_TRY(find_named_reviewer(request, data, server));
  const bool first_plans = !agents.empty() && agents[0] != orchestration::kAutoType;
  EZ_ASSIGN(const FoundAgent planner,
            find_agent(given.text("agent", first_plans ? agents[0] : ""), data, server));
  if (server == nullptr || server->has_own_shell()) EZ_TRY(prepare_sign_in(planner, data));
  request.agent = job_agent_name(planner);
  if (request.budget_microusd == 0) return planner;
  EZ_ASSIGN(const orchestration::AgentTypes types, load_usual_agent_types(data));
  const auto local = load_local_models(data);
  EZ_TRY(jobs::check_budget(request, types, local.ok() ? *local->prices : models::PriceTable::builtin()));
  return planner;
}

Result<int> sum_up_goal(Session& session, const Arguments& given, Api& api, const std::string& run) {
  EZ_ASSIGN(const Value view, api.get(run_target(run, "/goal")));
  if (!given.has("json")) {
    session.out << goal_ending_text(api, view);
    const auto opened = given.has("pr") ? api.get(run_target(run, "/pull-requests")) : Result<Value>(Value());
    if (opened.ok()) {
      for (const Value& request : list_at(*opened, "requests"))
        session.out << "  " << printable(request.string_or("url", "")) << "\n";
    }
  }
  return view.find("run")->string_or("state", "") == "succeeded" ? kExitOk : kExitNegative;
}

// The same command gives a live goal no second budget.
Result<std::string> continue_same_goal(Session& session, const Arguments& given, Api& api,
                                       const std::string& id) {
  EZ_ASSIGN(const Value run, api.get(run_target(id, "?tasks=false")));
  if (run.string_or("state", "") == "succeeded") return id;
  const bool takes_limits = is_over(run.string_or("state", "")) || !given.has("TEXT");
  EZ_ASSIGN(const Value answer, go_on_with(session, api, takes_limits ? given : given.only({"json"}), run));
  return std::string(answer.string_or("run", ""));
}

struct WantedGoal {
  GoalPlace place;
  jobs::Request request;
  jobs::Repository repository;
  FoundAgent planner;
  std::optional<SameGoal> same;  // which may go on in its place
};

Status find_unfinished_goal(Session& session, const Arguments& given, const std::string& prompt,
                            WantedGoal& wanted) {
  if (wanted.place.is_new || given.has("anew")) return {};
  EZ_ASSIGN(wanted.same, find_same_goal(session, given, wanted.place.top, given.has("TEXT") ? prompt : ""));
  return {};
}

Status prepare_new_goal(Session& session, const Arguments& given, Api* server, WantedGoal& wanted) {
  EZ_ASSIGN(const std::string data, Session::data_dir(given));
  jobs::Goal& goal = std::get<jobs::Goal>(wanted.request.work);
  wanted.repository = jobs::look_at_repository(wanted.place.top, given.has("with-changes"));
  EZ_TRY(wanted.repository.described);
  if (!given.has("with-changes") && !wanted.repository.requirements.empty())  // else the working tree decides
    goal.files.try_emplace(std::string(orchestration::goals::kRequirementsPath),
                           wanted.repository.requirements);
  EZ_TRY(jobs::check_options(wanted.request));
  EZ_ASSIGN(const std::string prompt, jobs::prompt_of(goal));
  if (wanted.request.pull_request)
    EZ_TRY(prepare_pull_request(session, given, wanted.place.top, server, data));
  EZ_ASSIGN(wanted.planner, find_goal_agents(given, data, server, wanted.request));
  return find_unfinished_goal(session, given, prompt, wanted);
}

Result<std::string> start_wanted_goal(Session& session, const Arguments& given, Api& api,
                                      const WantedGoal& wanted) {
  const auto& [place, request, repository, planner, same] = wanted;
  const jobs::Goal& goal = std::get<jobs::Goal>(request.work);
  Value body = jobs::job_body(request, place.top, repository);
  body.set("description", goal.description);
  body.set("files", Value::Map(goal.files.begin(), goal.files.end()));
  body.set("agents", Value::List(goal.agents.begin(), goal.agents.end()));
  body.set("deadline", goal.deadline);
  body.set("yes", goal.yes);
  body.set("with_changes", given.has("with-changes"));
  EZ_ASSIGN(const Value draft, draft_job(api, given, body));
  if (same && (same->is_live || has_same_setup(*same, draft.string_or("source", "")))) {
    if (given.has("TEXT")) {
      session.err << same->run << " is the same goal, and "
                  << (same->is_live ? "keeps its options" : "is unfinished")
                  << "; --anew would start another.\n";
    }
    return continue_same_goal(session, given, api, same->run);
  }
  if (same) {
    session.err << "note: " << same->run
                << " has stopped unfinished. Its options or files were others, so this is a "
                << "new goal; `ez retry " << same->run << "` would keep its work.\n";
  }
  if (place.is_new) EZ_TRY(make_first_commit(place.top));

  const auto say = [&](std::string_view title, std::string_view text) {
    if (!given.has("json") && !text.empty()) session.out << padded(title, 9) << printable(text) << std::endl;
  };
  say("folder", place.top + (place.is_new ? " (a new git repository)" : ""));
  say("tests", draft.string_or("verify", ""));
  say("planner", planner.text);
  for (const auto& [title, text] : planner.details) say(title, text);
  say("budget",
      money_text(draft.int_or("budget_microusd", 0)) + (goal.deadline.empty() ? "" : ", " + goal.deadline));
  for (const std::string& note : texts_at(draft, "notes")) session.err << "note: " << printable(note) << "\n";
  if (!repository.note.empty()) session.err << "note: " << repository.note << "\n";
  EZ_ASSIGN(const Value answer, send_job(api, body));
  return announce_job(session, given, body, answer);
}

Result<int> start_goal(Session& session, const Arguments& given) {
  if (given.has("json") && !given.has("yes"))
    return Error(Code::InvalidArgument, "--json cannot ask for your yes to the plan", "Say --yes as well.");
  WantedGoal wanted;
  EZ_ASSIGN(wanted.request, read_goal_request(given, wanted.place));
  EZ_ASSIGN(const auto server, session.connect_if_running(given));
  if (!given.has("TEXT") && wanted.place.files.empty())
    EZ_TRY(find_unfinished_goal(session, given, "", wanted));
  MadeRun made;
  if (wanted.same) {
    made.start = [&, run = wanted.same->run](Api& api) {
      return continue_same_goal(session, given, api, run);
    };
  } else {
    EZ_TRY(prepare_new_goal(session, given, server.get(), wanted));
    made.start = [&](Api& api) { return start_wanted_goal(session, given, api, wanted); };
  }
  made.needs = needs_of_job(wanted.request, !server || server->has_own_shell());
  const auto more_agents = std::back_inserter(made.needs.agent_types);
  std::ranges::copy(given.list("types"), more_agents);
  if (wanted.same) std::ranges::copy(agents_of_workflow(*wanted.same->workflow), more_agents);
  made.sum_up = [&](Api& api, const std::string& run) { return sum_up_goal(session, given, api, run); };
  if (!given.has("yes"))
    made.attend = [&](Api& api, const std::string& run) { return attend_to_goal(session, api, run); };
  return run_made(session, given, made);
}

}  // namespace

Command goal_start_command() {
  return {
      "goal start",
      "Describe a product or a change, and have agents work until its requirements hold",
      "  ez goal 'A todo list as a web service, in Node.js without packages' --budget 10\n"
      "  ez goal @SPEC.md --deadline 8h --yes\n"
      "  ez goal @specs/001-search/tasks.md --types claude,gpt --pr\n"
      "  ez goal                  # goes on with the unfinished goal, or with .ez/requirements.md\n",
      {{"--budget", "USD", "the most that it may cost (20)"},
       {"--deadline", "TIME", "the longest that it may take, such as 24h"},
       {"--agent", "TYPE", "the agent type, or TYPE/MODEL[/EFFORT], that plans (the first that is found)"},
       {"--types", "A,B", "agent types that do the work, or auto (the planner's)", true},
       kReviewerOption,
       kNoReviewOption,
       {"--network", "A,B", "hosts that agents reach besides the package registries; `none`: not even those",
        true},
       {"--verify", "COMMAND", "the project's tests, in place of those that are found"},
       {"-y,--yes", "", "take the defaults of the planner's questions, and its plan"},
       {"--anew", "", "start it although the same goal is unfinished here"},
       {"--pr", "", "push the branch and open a pull request"},
       {"--with-changes", "", "work on what is not committed too"},
       {"--show", "A,B", "more folders or programs that tasks see, when a server is started for the run",
        true},
       {"--plain", "", "one line a change instead of the live view"},
       {"--json", "", "the run at its end, as JSON; needs --yes"}},
      {{"TEXT", "what is wanted; @PATH reads a file, or a folder of specifications", false}},
      true,
      start_goal};
}

}  // namespace ez::cli
