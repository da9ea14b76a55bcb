// ez apply: what `ez do --apply` does, for a run that has been started before.
#include <algorithm>
#include <sstream>

#include "base/shell_word.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/do_apply.h"
#include "cli/latest_run.h"
#include "cli/repository.h"
#include "cli/review_decision.h"
#include "config/repository_source.h"
#include "orchestration/job_workflow.h"
#include "orchestration/review_job.h"

namespace ez::cli {
namespace {

constexpr int kMaxContinuedRuns = 50;

// The run's checks as one command.
Result<std::string> check_of_applied_run(Api& api, const Value& run) {
  const std::string id(run.string_or("id", "")), name(run.string_or("workflow", ""));
  const Error unknown(Code::VerifyFailed,
                      "your branch has new commits, and the checks of " + id + " cannot run outside of it");
  EZ_ASSIGN(const Value stored, api.get("/v1/workflows/" + encode(name) +
                                        "?version=" + std::to_string(run.int_or("version", 0))));
  const auto parsed = orchestration::parse_workflow(std::string(stored.string_or("source", "")));
  if (!parsed.ok()) return unknown;
  std::vector<std::string> checks;
  const auto add = [&](std::string_view check) {
    std::erase(checks, check);
    if (!check.empty()) checks.emplace_back(check);
  };
  const auto add_rendered = [&](const std::optional<Template>& script) -> Status {
    if (!script) return {};
    const auto check = script->render([](std::string_view) { return nullptr; }, Template::Quoting::kShell);
    if (!check.ok()) return unknown;
    add(*check);
    return {};
  };
  if (member_at(run, "goal").is_map()) {
    EZ_ASSIGN(const Value goal, api.get(run_target(id, "/goal")));
    for (const Value& requirement : list_at(goal, "requirements")) {
      if (requirement.string_or("state", "") == "holds") add(requirement.string_or("check", ""));
    }
    for (const Value& suite : list_at(member_at(run, "goal"), "tests")) add(suite.string_or("command", ""));
  } else if (name != orchestration::kJobWorkflow) {
    for (const orchestration::Task& task : parsed.workflow->tasks) {
      if (task.workspace == orchestration::WorkspaceMode::kWrite) EZ_TRY(add_rendered(task.verify));
    }
  }
  EZ_TRY(add_rendered(parsed.workflow->gate));
  if (checks.size() == 1) return checks[0];
  for (std::string& check : checks) check = "bash -eo pipefail -c " + pasteable_word(check);
  return join_texts(checks, " &&\n");
}

// The person's commit on which the work began. A retry or a changed goal begins on the work of an earlier
// run.
Result<std::string> base_of_applied_run(Api& api, Value run, const std::string& top) {
  std::string base;
  const auto is_within = [&](std::string_view commit) {
    return jobs::own_git_line(top, {"merge-base", "--is-ancestor", "--", base, std::string(commit)}).ok();
  };
  for (int i = 0; i < kMaxContinuedRuns; ++i) {
    if (base.empty() || is_within(run.string_or("head", ""))) {
      EZ_ASSIGN(const Value review, api.get(run_target(run.string_or("id", ""), "/review")));
      base = std::string(review.string_or("base", base));
    }
    const std::string earlier(run.string_or("resumed_from", ""));
    if (earlier.empty() || is_within("HEAD")) break;
    EZ_ASSIGN(run, api.get(run_target(earlier, "?tasks=false")));
  }
  return base;
}

// Reviews and checks of merges are runs too.
bool may_have_work(const Value& run) {
  const std::string_view workflow = run.string_or("workflow", "");
  return workflow != "do-check" && workflow != orchestration::kReviewWorkflow;
}

Result<Value> settled_run(Session& session, const Arguments& arguments) {
  const auto look = [&]() -> Result<Value> {
    EZ_ASSIGN(const auto api, session.connect(arguments));
    return api->get(run_target(arguments.text("RUN")));
  };
  EZ_ASSIGN(Value run, look());
  if (run.string_or("state", "") != "running" || run.int_or("waiting_for_person", 0) > 0 ||
      run.bool_or("waiting_for_review", false))
    return run;
  EZ_TRY(await_run(session, arguments, arguments.text("RUN")));
  return look();
}

Status fetch_work(Session& session, const Arguments& arguments) {
  std::ostringstream unprinted;
  Session fetcher(session.ports, unprinted, session.err);
  fetcher.when_idle = WhenIdle::kStart;
  const Result<int> fetched = fetch_command().run(fetcher, arguments);
  fetcher.end_started(arguments);
  return fetched.ok() ? Status() : fetched.error();
}

Result<int> run_apply(Session& session, const Arguments& given) {
  const std::string top = repository_of(".");
  if (top.empty())
    return Error(Code::RepositoryInvalid, "this folder is in no git repository",
                 "Go to the repository of the run.");
  EZ_ASSIGN(const Arguments arguments, with_latest_run(session, given, "RUN", may_have_work));
  EZ_ASSIGN(const Value run, settled_run(session, arguments));
  const std::string id = arguments.text("RUN"), head(run.string_or("head", ""));
  const bool has_work = run.string_or("state", "") == "succeeded" && !head.empty();
  const bool was_applied = has_work && jobs::is_applied(top, head);
  const Value answer = Value::Map{{"run", id}, {"head", head}, {"already_applied", was_applied}};
  if (was_applied)
    return session.print_answer(arguments, answer, "Your branch already has the work of " + id + ".\n");
  if (has_work && config::is_mirrored(std::string(run.string_or("repository", ""))))
    EZ_TRY(fetch_work(session, arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  jobs::Applying applying{top, given.has("squash") || given.has("signoff"), given.has("signoff")};
  applying.allows_unchecked = given.has("unchecked");
  if (has_work) {
    EZ_ASSIGN(applying.commit, base_of_applied_run(*api, run, top));
  }
  EZ_TRY(apply_work(session, arguments, applying, run, check_of_applied_run(*api, run), {}));
  return session.print_answer(arguments, answer, "");
}

}  // namespace

Command apply_command() {
  return {"apply",
          "Merge the work of a run into your branch; if that has moved, check both together first",
          "  ez apply\n  ez apply r12 --squash\n",
          {{"--squash", "", "as one commit of yours"},
           {"--signoff", "", "as --squash, with your Signed-off-by"},
           {"--unchecked", "", "also when nothing has checked the work"},
           {"--json", "", "as JSON"}},
          {kRunOrLatest},
          true,
          run_apply,
          WhenIdle::kRead};
}

}  // namespace ez::cli
