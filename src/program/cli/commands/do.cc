// ez do: from a sentence to a checked branch, in the repository here. It is an ordinary run.
#include <filesystem>

#include "base/name_list.h"
#include "base/script_summary.h"
#include "cli/budget_question.h"
#include "cli/commands/commands.h"
#include "cli/do_apply.h"
#include "cli/do_follow_up.h"
#include "cli/do_guess.h"
#include "cli/do_job.h"
#include "cli/do_message.h"
#include "cli/do_roles.h"
#include "cli/do_setup.h"
#include "cli/job_ending.h"
#include "cli/project_tools.h"
#include "cli/repository.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "jobs/checkout.h"
#include "jobs/finding_fix.h"

namespace ez::cli {
namespace {

std::string project_line(const jobs::Repository& repository, const std::string& top) {
  if (!repository.project || repository.project->language.empty()) return "not recognised";
  const auto& project = *repository.project;
  const std::string tools = tools_text(project, top);
  return project.language + " (" + project.known_by + ")" + (tools.empty() ? "" : ", " + tools);
}

struct DoJob {
  jobs::Request request;
  jobs::Repository repository;
  std::string check;
  bool with_changes = false;
};

Result<int> sum_up(Session& session, const Arguments& arguments, Api& api, const std::string& run,
                   const DoJob& about, const std::optional<jobs::Applying>& apply) {
  EZ_ASSIGN(const Value view, api.get(run_target(run)));
  const bool succeeded = view.string_or("state", "") == "succeeded";
  const bool applies = apply && succeeded && !view.string_or("head", "").empty();
  if (!arguments.has("json")) {
    EZ_ASSIGN(const std::string text,
              do_ending_text(api, view, about.check, !applies && !about.request.pull_request));
    session.out << text;
    if (apply && !succeeded)
      session.out << "  Nothing was applied. If the run succeeds later, `ez apply " << run
                  << "` applies it.\n";
    session.out.flush();
  }
  if (!applies) return succeeded ? kExitOk : kExitNegative;
  EZ_ASSIGN(const AppliedRuns applied, apply_runs(session, arguments, *apply, {run}));
  if (!arguments.has("json")) session.out << applied.text;
  return kExitOk;
}

// `fixes` and `of-run` are given by `ez review`: the key of a finding, and the run that has it.
Result<std::string> start_changes(Session& session, const Arguments& given, Api& api, const std::string& top,
                                  const DoJob& about, const DoMessage& message) {
  Value body = jobs::job_body(about.request, top, about.repository);
  Value::List tasks;
  for (const jobs::Change& change : message.changes)
    tasks.emplace_back(Value::Map{{"prompt", change.sentence}});
  body.set("tasks", std::move(tasks));
  body.set("each", given.text("each"));
  body.set("fixes", given.text("fixes"));
  body.set("of_run", given.text("of-run"));
  body.set("with_changes", about.with_changes);
  EZ_ASSIGN(Value::List files, upload_attachments(api, message));
  body.set("files", std::move(files));
  if (given.has("save")) {
    std::error_code failed;
    const auto folder = std::filesystem::absolute(given.text("save") + ".files", failed);
    if (!message.attachments.empty()) EZ_TRY(write_attachments(message, folder));
    body.set("files_folder", folder.filename().string());
    EZ_TRY(draft_job(api, given, body));
  }
  EZ_ASSIGN(const Value answer, send_job(api, body));
  say_job_budget(session, given, answer.int_or("budget_microusd", 0));
  return announce_job(session, given, body, answer);
}

// The last commit has none of what the person is in the middle of.
Status heed_stopped_operation(Session& session, const std::string& top, bool with_changes) {
  const auto git = agents::Git::open(top);  // the start of the run tells what is wrong with it
  const std::string operation(git.ok() ? jobs::stopped_operation(*git) : "");
  if (operation.empty()) return {};
  EZ_ASSIGN(const std::vector<std::string> unmerged, jobs::conflicting_files(*git));
  if (unmerged.empty() || with_changes) {
    session.err << "note: a " << operation << " is under way; `git " << operation
                << " --continue` is left to you.\n";
    return {};
  }
  return Error(
      Code::RepositoryInvalid, "a " + operation + " has stopped at conflicts in " + name_list(unmerged),
      "With --with-changes an agent gets these files as they are, and can resolve them. Or end the " +
          operation + " first.");
}

Result<int> run_do(Session& session, const Arguments& given) {
  const std::string top = repository_of(".");
  if (top.empty() || !has_commit(top)) return no_commit_here(top);
  DoJob about;
  DoMessage message;
  if (given.has("fixes")) {
    EZ_ASSIGN(const jobs::FindingFix fix, jobs::fix_of_finding(top, given.text("fixes")));
    about.with_changes = fix.with_changes;
  } else {
    EZ_ASSIGN(message, read_do_message(given, top, session.err));
    about.with_changes = given.has("with-changes");
  }
  // After piped text is read, standard input is the terminal, at which a host can be asked for.
  const bool asks = may_ask_for_budget(given);
  EZ_ASSIGN(about.request, read_job_options(given));
  if (given.has("each")) {
    if (message.changes.size() != 1 || given.has("continue") || given.has("run"))
      return Error(Code::InvalidArgument, "--each goes with one sentence, and not with --continue",
                   "`ez retry RUN` takes the items that an earlier job has left.");
    if (given.text("each").empty())
      return Error(Code::InvalidArgument, "--each needs the command that lists the items");
  }
  std::optional<EarlierJob> earlier;
  if (given.has("continue") || given.has("run")) {
    EZ_ASSIGN(earlier, find_earlier_job(session, given));
    about.request.verify = earlier->check;
    about.request.pull_request = earlier->pull_request;
  } else if (given.has("task")) {
    return Error(Code::InvalidArgument, "--task goes with --continue");
  }
  std::optional<jobs::Applying> apply;
  if (given.has("apply") || given.has("squash") || given.has("signoff")) apply = applying_of(given, top);
  if (apply && (about.request.pull_request || given.has("detach")))
    return Error(Code::InvalidArgument, "--apply goes together with neither --pr nor --detach");
  if (!earlier) EZ_TRY(heed_stopped_operation(session, top, about.with_changes));
  if (apply && !about.with_changes) EZ_TRY(prepare_applying(*apply));
  EZ_ASSIGN(const std::string data, Session::data_dir(given));
  const auto say = [&](std::string_view title, const std::string& text) {
    if (!given.has("json")) session.out << padded(title, 9) << printable(text) << std::endl;
  };

  const auto find_check = [&]() -> Status {
    if (!earlier || apply) about.repository = jobs::look_at_repository(top, about.with_changes);
    EZ_TRY(about.repository.described);
    if (!about.repository.note.empty()) session.err << "note: " << about.repository.note << "\n";
    about.check = jobs::check_of(about.request, about.repository);
    if (apply && !apply->allows_unchecked && about.check.empty() && !about.repository.has_only_steps) {
      return Error(Code::InvalidArgument, "--apply needs a check, and no tests were found",
                   "Name one with --verify; `--verify true` applies the work unchecked.");
    }
    if (earlier) return {};
    say("check", !about.check.empty() ? script_summary(about.check)
                 : about.repository.has_only_steps
                     ? "the steps that `ez env show` lists; no tests were found"
                     : "none: no tests were found; --verify or `ez env setup` gives one");
    return {};
  };
  EZ_TRY(find_check());
  if (!earlier && !about.request.verify && !given.has("json")) {
    EZ_ASSIGN(const bool is_replaced,
              settle_guess(session.out, top, "HEAD", may_ask_person(given) && !given.has("detach"),
                           /*only_with_ci=*/true));
    if (is_replaced) EZ_TRY(find_check());
  }
  if (!earlier) say("project", project_line(about.repository, top));
  EZ_ASSIGN(const auto server, session.connect_if_running(given));
  if (about.request.pull_request) EZ_TRY(prepare_pull_request(session, given, top, server.get(), data));
  EZ_ASSIGN(const FoundAgent agent, earlier
                                        ? find_agent(given.text("agent", earlier->agent), data, server.get())
                                        : find_author(given.text("agent"), data, server.get()));
  if (!earlier || given.has("agent")) {
    say("agent", agent.text);
    for (const auto& [title, text] : agent.details) say(title, text);
  }
  EZ_TRY(find_named_reviewer(about.request, data, server.get()));
  const bool is_local = !server || server->has_own_shell();
  if (is_local) EZ_TRY(prepare_sign_in(agent, data));
  about.request.agent = job_agent_name(agent);

  if (earlier) {
    const auto ending = [&](Api& api, const std::string& run) {
      return sum_up(session, given, api, run, about, apply);
    };
    return follow_up_job(session, given, *earlier, message, top, ending);
  }
  EZ_TRY(jobs::check_options(about.request));  // before a server is started
  std::optional<std::string> cause;
  MadeRun made;
  made.needs = needs_of_job(about.request, is_local);
  made.start = [&](Api& api) { return start_changes(session, given, api, top, about, message); };
  made.asks_for_budget = [asks](const std::string&) { return asks; };
  made.sum_up = [&](Api& api, const std::string& run) {
    Result<int> summed = sum_up(session, given, api, run, about, apply);
    if (summed.ok() && *summed != kExitOk) cause = why_check_cannot_run(api, run);
    return summed;
  };
  for (int cures = 0;; ++cures) {
    cause.reset();
    EZ_ASSIGN(const int status, run_made(session, given, made));
    // The set-up is about the project's own checks.
    if (!cause || about.request.verify || cures == kMaxCures) return status;
    EZ_ASSIGN(const SetupEnd setup, offer_cure(session, given, {about.request, top}, *cause));
    if (!setup.is_accepted) return setup.status == kExitOk ? status : setup.status;
    session.out << "\n";
    if (apply) EZ_TRY(prepare_applying(*apply));
    EZ_TRY(find_check());
  }
}

}  // namespace

Command do_command() {
  return {
      "do",
      "Have an agent make a change in the repository here, and check it",
      "  ez do 'Totals are rounded twice; fix that'\n"
      "  ez do --continue 'Good, but rename the option to --silent'\n"
      "  pytest 2>&1 | ez do 'Fix this failure' -\n"
      "  ez do 'Make the header look like @mockup.png'\n"
      "  ez do 'Add a --quiet flag' 'Update the README' --budget 5\n"
      "  ez do 'Use the new logger' --each 'grep -rl oldLog src'\n"
      "  ez do 'Fix the flaky upload test' --verify 'pytest tests/test_upload.py' --apply\n",
      {{"-c,--continue", "", "continue this repository's latest job: its branch and its agent's session"},
       {"--run", "RUN", "continue that job"},
       {"--task", "TASK", "with --continue: the task whose agent gets the message"},
       {"--each", "COMMAND", "share the work among many agents; COMMAND lists the items that are left"},
       {"-y,--yes", "", "ask nothing: stop at the budget, and go on after the first agent of --each"},
       {"--verify", "COMMAND", "the check, in place of the tests that are found"},
       {"--agent", "TYPE", "an agent type, or TYPE/MODEL[/EFFORT], in place of the first that is found"},
       kReviewerOption,
       kNoReviewOption,
       {"--budget", "USD", "the most that it may cost (20; a terminal then asks whether to go on)"},
       {"--network", "A,B", "hosts that agents reach besides the package registries; `none`: not even those",
        true},
       {"--pr", "", "push the branch and open a pull request"},
       {"--apply", "", "apply the work when its check has passed"},
       {"--squash", "", "as --apply, and commit it even if it began uncommitted"},
       {"--signoff", "", "as --squash, with your Signed-off-by"},
       {"--save", "FILE", "write the workflow there, for `ez run`"},
       {"--with-changes", "", "work on what is not committed too"},
       {"--show", "A,B", "more folders or programs that tasks see, when a server is started for the run",
        true},
       {"-d,--detach", "", "start it, and return at once"},
       {"--plain", "", "one line a change instead of the live view"},
       {"--json", "", "the run at its end, as JSON"}},
      {{"SENTENCE", "what is to be done; several run side by side. @FILE attaches a file, - standard input",
        true, true}},
      true,
      run_do};
}

}  // namespace ez::cli
