// ez apply: what `ez do --apply` does, for a run that has been started before.
#include "base/job_record.h"
#include "cli/commands/commands.h"
#include "cli/do_apply.h"
#include "cli/latest_run.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "jobs/checkout_update.h"

namespace ez::cli {
namespace {

// Reviews and checks of merges are runs too.
bool may_have_work(const Value& run) {
  const JobRecord job = job_of_run(run);
  return !job.is_apply() && !job.is_review();
}

Result<int> abort_apply(Session& session, const Arguments& given, const std::string& top) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(top));
  EZ_ASSIGN(const std::string done, jobs::recover_checkout(git));
  return session.print_answer(given, Value::Map{{"was_under_way", !done.empty()}},
                              (done.empty() ? "No apply is under way." : printable(done)) + "\n");
}

Status check_apply_options(const Arguments& given) {
  if (given.has("all") + given.has("undo") + given.has("abort") > 1)
    return Error(Code::InvalidArgument, "--all, --undo and --abort exclude each other");
  if (given.has("RUN") && (given.has("all") || given.has("abort")))
    return Error(Code::InvalidArgument, "--all and --abort take no run");
  if (given.has("drop-lines") && (!given.has("RUN") || given.has("undo")))
    return Error(Code::InvalidArgument, "--drop-lines needs the name of the run to apply");
  if (given.has("no-commit") && (given.has("squash") || given.has("signoff")))
    return Error(Code::InvalidArgument, "--no-commit goes with neither --squash nor --signoff");
  return {};
}

Result<int> run_apply(Session& session, const Arguments& given) {
  EZ_TRY(check_apply_options(given));
  const std::string top = repository_of(".");
  if (top.empty())
    return Error(Code::RepositoryInvalid, "this folder is in no git repository",
                 "Go to the repository of the run.");
  if (given.has("abort")) return abort_apply(session, given, top);
  const jobs::Applying applying = applying_of(given, top);
  if (given.has("undo")) return undo_applied(session, given, applying);
  if (given.has("all")) {
    EZ_ASSIGN(const AppliedRuns applied, apply_runs(session, given, applying, {}));
    session.print_answer(given, Value::Map{{"items", applied.items}}, applied.text);
    return applied.status;
  }
  EZ_ASSIGN(const Arguments arguments, with_latest_run(session, given, "RUN", may_have_work));
  EZ_ASSIGN(const AppliedRuns applied, apply_runs(session, arguments, applying, {arguments.text("RUN")}));
  return session.print_answer(arguments, applied.items.front(), applied.text);
}

}  // namespace

Command apply_command() {
  return {"apply",
          "Bring the work of a run into your branch; if that has moved, check both together first",
          "  ez apply\n  ez apply r12 --no-commit\n  ez apply --all\n  ez apply --undo\n",
          {{"--all", "", "every job of this branch that is ready, checked together"},
           {"--no-commit", "", "change only your files"},
           {"--squash", "", "as one commit of yours, also for a goal or a workflow"},
           {"--signoff", "", "as --squash, with your Signed-off-by"},
           {"--unchecked", "", "also when nothing has checked the work; with --no-commit, also a draft"},
           {"--drop-lines", "", "also when the conflict that RUN resolved drops lines of yours"},
           {"--undo", "", "take back the last apply, or that of RUN"},
           {"--abort", "", "restore your files after an apply that was cut short"},
           {"--json", "", "as JSON"}},
          {kRunOrLatest},
          true,
          run_apply,
          WhenIdle::kRead};
}

}  // namespace ez::cli
