// ez do: from a sentence to a checked branch, in the repository here. It is an ordinary run.
#include <algorithm>
#include <sstream>

#include "base/ascii.h"
#include "cli/commands/commands.h"
#include "cli/do_apply.h"
#include "cli/do_job.h"
#include "cli/job_ending.h"
#include "cli/project_tools.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "cli/view_items.h"

namespace ez::cli {
namespace {

Result<jobs::Changes> sentences_of(const Arguments& arguments) {
  jobs::Changes sentences;
  for (const std::string& given : arguments.all("SENTENCE")) {
    if (strip(given).empty()) return Error(Code::InvalidArgument, "a sentence is empty");
    sentences.emplace_back().sentence = strip(given);
  }
  const auto is_word = [](const std::string& text) {
    return std::ranges::all_of(text, [](unsigned char c) { return c > ' ' && c < 0x80; });
  };
  if (sentences.size() > 1 && std::ranges::any_of(sentences, is_word, &jobs::Change::sentence)) {
    return Error(Code::InvalidArgument,
                 "each argument is a task of its own, and one of these is a single word",
                 "Put the sentence in quotes: ez do 'Totals are rounded twice; fix that'");
  }
  EZ_TRY(jobs::check_size(sentences));
  return sentences;
}

Result<std::string> repository_here() {
  const std::string top = repository_of(".");
  if (!top.empty() && has_commit(top)) return top;
  return no_commit_here(top);
}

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
};

// A second run, on the server of the first.
Status check_merge_commit(Session& session, const Arguments& given, const DoJob& about,
                          const std::string& top, const std::string& commit) {
  std::ostringstream unprinted;  // --json prints one run
  Session inner(session.ports, given.has("json") ? unprinted : session.out, session.err);
  inner.out << "\nYour branch has new commits, so the work is checked together with them." << std::endl;
  Arguments arguments = given.only({"server", "token-file", "ca-file", "data", "namespace", "plain", "json"});
  arguments.add("input", "commit=" + commit);
  jobs::Request request;
  request.work = jobs::MergeCheck{};
  request.verify = about.check;
  EZ_ASSIGN(const jobs::Job job, jobs::make_job(request, about.repository));
  EZ_ASSIGN(std::string source, job_source(arguments, job));
  MadeRun made = made_run_of("ez do", std::move(source));
  made.sum_up = [](Api& api, const std::string& run) -> Result<int> {
    EZ_ASSIGN(const Value view, api.get(run_target(run)));
    if (view.string_or("state", "") == "succeeded") return kExitOk;
    return Error(Code::VerifyFailed, "--apply: the check does not pass with your new commits; `ez logs " +
                                         run + " check` says why");
  };
  EZ_ASSIGN(const int status, run_job(inner, arguments, made, top, true));
  return status == kExitOk ? Status() : Error(Code::CallCancelled, "--apply: the check was interrupted");
}

bool has_setup_failures(const Value& task) {
  const Value* evidence = task.find("evidence");
  const Value* tests = evidence == nullptr ? nullptr : evidence->find("tests");
  return tests != nullptr && !view_items(*tests, "setup_failures").empty();
}

Result<int> sum_up(Session& session, const Arguments& arguments, Api& api, const std::string& run,
                   const DoJob& about, const std::optional<Applying>& apply) {
  EZ_ASSIGN(const Value view, api.get(run_target(run)));
  const bool succeeded = view.string_or("state", "") == "succeeded";
  const bool applies = apply && succeeded && !view.string_or("head", "").empty();
  if (!arguments.has("json")) {
    EZ_ASSIGN(const std::string text,
              do_ending_text(api, view, about.check, !applies && !about.request.pull_request));
    session.out << text;
    if (apply && !succeeded)
      session.out << "  Nothing was applied. If the run goes on, merge its branch yourself.\n";
    session.out.flush();
  }
  if (!applies) return succeeded ? kExitOk : kExitNegative;
  if (std::ranges::any_of(view_items(view, "tasks"), has_setup_failures)) {
    return Error(Code::VerifyFailed,
                 "--apply: some tests failed before their assertions, so they did not check the change",
                 "Nothing was applied. Run those tests on the branch yourself; `git merge " +
                     std::string(view.string_or("branch", "")) + "` takes it over.");
  }
  const auto check = [&](const std::string& commit) {
    return check_merge_commit(session, arguments, about, apply->repository, commit);
  };
  EZ_TRY(apply_branch(*apply, std::string(view.string_or("branch", "")), check));
  if (!arguments.has("json"))
    session.out << "  It is " << (apply->squash ? "committed on" : "merged into") << " your branch.\n";
  return kExitOk;
}

Result<int> run_do(Session& session, const Arguments& given) {
  DoJob about;
  EZ_ASSIGN(about.request, read_job_options(given, 0));
  EZ_ASSIGN(about.request.work, sentences_of(given));
  EZ_ASSIGN(const std::string top, repository_here());
  std::optional<Applying> apply;
  if (given.has("apply") || given.has("squash") || given.has("signoff"))
    apply = Applying{top, given.has("squash") || given.has("signoff"), given.has("signoff"), "", ""};
  if (apply && (about.request.pull_request || given.has("with-changes")))
    return Error(Code::InvalidArgument, "--apply goes together with neither --pr nor --with-changes");
  if (apply) EZ_TRY(prepare_applying(*apply));
  EZ_ASSIGN(const std::string data, Session::data_dir(given));
  const auto say = [&](std::string_view title, const std::string& text) {
    if (!given.has("json")) session.out << padded(title, 9) << printable(text) << std::endl;
  };

  about.repository = jobs::look_at_repository(top);
  about.check = jobs::check_of(about.request, about.repository);
  if (apply && about.check.empty()) {
    return Error(Code::InvalidArgument, "--apply needs a check, and no tests were found",
                 "Name one with --verify; `--verify true` applies the work unchecked.");
  }
  say("check", about.check.empty() ? "none: no tests were found; --verify names a command" : about.check);
  say("project", project_line(about.repository, top));
  EZ_ASSIGN(const auto server, session.connect_if_running(given));
  if (about.request.pull_request) EZ_TRY(prepare_pull_request(top, server ? "" : data));
  EZ_ASSIGN(const FoundAgent agent, find_agent(given.text("agent"), data, server.get()));
  say("agent", agent.text);
  for (const auto& [title, text] : agent.details) say(title, text);
  const bool is_local = !server || server->has_own_shell();
  if (is_local) EZ_TRY(prepare_sign_in(agent, data));
  about.request.agent = job_agent_name(agent);

  EZ_ASSIGN(const jobs::Job job, jobs::make_job(about.request, about.repository));
  EZ_ASSIGN(std::string source, job_source(given, job));
  MadeRun made = made_run_of(given.text("save", "ez do"), std::move(source));
  made.sum_up = [&](Api& api, const std::string& run) {
    return sum_up(session, given, api, run, about, apply);
  };
  return run_job(session, given, made, top, !is_local);
}

}  // namespace

Command do_command() {
  return {"do",
          "Have an agent make a change in the repository here, and check it",
          "  ez do 'Totals are rounded twice; fix that'\n"
          "  ez do 'Add a --quiet flag' 'Update the README' --budget 5\n"
          "  ez do 'Fix the flaky upload test' --verify 'pytest tests/test_upload.py' --squash\n",
          {{"--verify", "COMMAND", "the check, in place of the tests that are found"},
           {"--agent", "TYPE", "an agent type, or TYPE/MODEL, in place of the first that is found"},
           {"--budget", "USD", "the most that it may cost"},
           {"--pr", "", "push the branch and open a pull request"},
           {"--apply", "", "merge the branch into yours when its check has passed"},
           {"--squash", "", "apply it as one commit of yours"},
           {"--signoff", "", "as --squash, with your Signed-off-by"},
           {"--save", "FILE", "write the workflow there, for `ez run`"},
           {"--with-changes", "", "work on what is not committed too"},
           {"--show", "A,B", "more folders or programs that tasks see, when a server is started for the run",
            true},
           {"--plain", "", "one line a change instead of the live view"},
           {"--json", "", "the run at its end, as JSON"}},
          {{"SENTENCE", "what is to be done; several are tasks side by side", true, true}},
          true,
          run_do};
}

}  // namespace ez::cli
