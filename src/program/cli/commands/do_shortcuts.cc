// ez diff, ez discard and ez undo: the keys of the list of jobs, as commands.
#include <unistd.h>

#include "base/job_record.h"
#include "cli/commands/commands.h"
#include "cli/do_apply.h"
#include "cli/latest_run.h"
#include "cli/repository.h"
#include "cli/review_rows.h"
#include "cli/review_screen.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "jobs/own_git.h"

namespace ez::cli {
namespace {

Result<int> run_job_diff(Session& session, const Arguments& given) {
  const auto has_diff = [](const Value& run) { return !job_of_run(run).is_apply(); };
  EZ_ASSIGN(const Arguments arguments, with_latest_run(session, given, "RUN", has_diff));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const JobRow job = job_row_of(*api, arguments.text("RUN"));
  EZ_ASSIGN(const ReviewContent review, load_review(*api, job.work.empty() ? job.run : job.work));
  if (review.files.empty()) {
    session.err << printable(job.id)
                << (is_over(review.state) ? " has changed nothing.\n"
                                          : " has its diff when its author stops.\n");
  } else if (::isatty(STDOUT_FILENO) == 1) {
    session.out << rows_text(diff_rows(review, SIZE_MAX), {.color = wants_color()});
  } else {
    EZ_ASSIGN(
        const std::string patch,
        jobs::own_git(job.repository.starts_with('/') ? job.repository : ".",
                      {{"diff-tree", "-p", "-M", "--binary", "--end-of-options", review.base, review.head}}));
    session.out << patch;
  }
  return kExitOk;
}

Result<int> run_job_discard(Session& session, const Arguments& given) {
  EZ_ASSIGN(const auto api, session.connect(given));
  const JobRow job = job_row_of(*api, given.text("RUN"));
  EZ_ASSIGN(const std::string text, discard_job(*api, job));
  return session.print_answer(given, Value::Map{{"run", job.id}}, text);
}

Result<int> run_job_undo(Session& session, const Arguments& given) {
  const std::string top = repository_of(".");
  if (top.empty()) return no_commit_here(top);
  if (given.has("RUN")) {
    EZ_ASSIGN(const auto api, session.connect(given));
    if (const JobRow job = job_row_of(*api, given.text("RUN"));
        job.offers("restore") && !job.offers("undo")) {
      EZ_TRY(api->post(run_target(job.run, "/discard"), Value::Map{{"restore", true}}));
      return session.print_answer(given, Value::Map{{"run", job.id}, {"undone", true}},
                                  printable(job.id) + " is back.\n");
    }
  }
  return undo_applied(session, given, applying_of(given, top));
}

}  // namespace

Command diff_command() {
  return {"diff",
          "Print the newest work of a job, also while it is checked",
          "  ez diff\n  ez diff r12 > work.patch\n",
          {},
          {kRunOrLatest},
          true,
          run_job_diff,
          WhenIdle::kRead};
}

Command discard_command() {
  return {"discard",
          "Give up a job: cancel it, or delete its branches",
          "  ez discard r12\n",
          {{"--json", "", "as JSON"}},
          {{"RUN", "the job, for example r12"}},
          true,
          run_job_discard,
          WhenIdle::kStart};
}

Command undo_command() {
  return {"undo",
          "Take back the last apply, or the apply or discard of a job",
          "  ez undo\n  ez undo r12\n",
          {{"--json", "", "as JSON"}},
          {{"RUN", "the job, for example r12", false}},
          true,
          run_job_undo,
          WhenIdle::kStart};
}

}  // namespace ez::cli
