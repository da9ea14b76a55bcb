// ez review: the findings about a run, or about any change in the repository here.
#include <algorithm>
#include <filesystem>

#include "base/ids.h"
#include "base/json.h"
#include "base/output_file.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/do_review.h"
#include "cli/keyboard.h"
#include "cli/latest_run.h"
#include "cli/repository.h"
#include "cli/review_decision.h"
#include "cli/review_report.h"
#include "cli/review_screen.h"
#include "cli/sarif.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr int kExitNoResult = 3;
constexpr const char* kFindingOptions[] = {"fix", "dismiss", "restore"};

Value review_of_nothing() {
  const verdict::Verdict nothing{verdict::Outcome::kUnchanged};
  return Value::Map{{"run", Value()},
                    {"headline", nothing.headline()},
                    {"verdict", to_value(nothing)},
                    {"findings", Value::List{}},
                    {"files", Value::List{}}};
}

int exit_status_of_review(const Value& view, const verdict::Verdict& said, bool only_faults) {
  using enum verdict::Outcome;
  const std::string_view state = view.string_or("state", "");
  if (state == "cancelled" || (view.string_or("kind", "") == "review" && state != "succeeded"))
    return kExitNoResult;
  const bool has_regression = std::ranges::any_of(said.findings, [](const verdict::Finding& one) {
    return one.kind == "probe_regression" && one.severity == verdict::Severity::kReview;
  });
  if (said.outcome == kFailed || said.outcome == kBlocked ||
      (said.outcome == kNeedsReview && (!only_faults || has_regression)))
    return kExitNegative;
  const bool check_is_broken = std::ranges::count(said.findings, "check_broken", &verdict::Finding::kind) > 0;
  return said.outcome == kPending || check_is_broken ? kExitNoResult : kExitOk;
}

Status check_review_options(const Arguments& given, bool of_run) {
  if (given.has("CHANGE") && given.text("CHANGE").empty())
    return Error(Code::InvalidArgument, "CHANGE is empty", "Leave it out to review the working tree.");
  if (given.has("CHANGE") && given.has("uncommitted"))
    return Error(Code::InvalidArgument, "--uncommitted and CHANGE exclude each other");
  if (given.has("reviewer") && given.has("no-review"))
    return Error(Code::InvalidArgument, "--reviewer and --no-review exclude each other");
  if (given.has("fail-on") && given.text("fail-on") != "fault" && given.text("fail-on") != "finding")
    return Error(Code::InvalidArgument, "--fail-on takes `fault` or `finding`");
  const auto decisions =
      std::ranges::count_if(kFindingOptions, [&](const char* option) { return given.has(option); });
  if (decisions > (of_run ? 1 : 0))
    return Error(Code::InvalidArgument, "one of --fix, --dismiss and --restore goes with the run of a review",
                 "For example: ez review r12 --fix 1");
  for (const char* option : {"message", "verify", "reviewer", "budget", "again"}) {
    if (!of_run || !given.has(option) || given.has("fix")) continue;
    return Error(Code::InvalidArgument,
                 std::string("--") + option + " does not apply to a run, whose review is only shown",
                 "`ez review ez/" + given.text("CHANGE") + "` reviews its branch anew.");
  }
  // Before anything is spent. A pipe can be opened only once.
  std::error_code failed;
  if (given.has("sarif") && !std::filesystem::is_other(given.text("sarif"), failed))
    EZ_TRY(OutputFile::create(given.text("sarif")));
  if (given.has("report")) {
    std::filesystem::create_directories(given.text("report"), failed);
    if (failed)
      return Error(Code::InvalidArgument, "--report: the folder cannot be made: " + failed.message());
  }
  return {};
}

Result<int> decide_finding(Session& session, const Arguments& given, const ReviewContent& review,
                           const std::string& option) {
  for (std::size_t i = 0; i < review.findings.size(); ++i) {
    const verdict::Finding& finding = review.findings[i];
    if (given.text(option) != std::string(1, finding_key(i)) &&
        (finding.key.empty() || given.text(option) != finding.key))
      continue;
    if (!review.offers(option == "fix" ? "fix" : "dismiss", finding)) {
      return Error(Code::InvalidArgument,
                   "--" + option + " does not apply to this finding: " + printable(finding.label),
                   review.kind == "review"
                       ? ""
                       : "`ez review " + review.run + "` shows how to accept the work or send it back.");
    }
    if (option == "fix") return fix_finding(session, given, review, finding);
    EZ_TRY(dismiss_finding(session, given, review, finding, option == "dismiss"));
    return kExitOk;
  }
  return Error(Code::InvalidArgument, review.run + " has no finding " + printable(given.text(option)),
               "`ez review " + review.run + "` lists them with their numbers.");
}

// What a bare `ez review` means in a clean working tree. Empty: the latest run here waits for nobody.
std::string run_awaiting_review(Session& session, const Arguments& given) {
  for (const char* option : {"uncommitted", "message", "verify", "reviewer", "no-review", "budget", "sarif",
                             "json", "report", "fail-on", "again"}) {
    if (given.has(option)) return "";
  }
  const std::string top = repository_of(".");
  if (top.empty()) return "";
  if (const auto changed = changes_in(top, ""); !changed || !changed->empty()) return "";
  Session reader(session.ports, session.out, session.err, WhenIdle::kRead);
  const auto api = reader.connect(given);
  if (!api.ok()) return "";
  const Result<Value> run = latest_run(**api);
  const bool waits = run.ok() && run->bool_or("needs_review", false);
  return waits ? std::string(run->string_or("id", "")) : "";
}

Result<int> run_review(Session& session, const Arguments& given) {
  const std::string name = given.has("CHANGE") ? given.text("CHANGE") : run_awaiting_review(session, given);
  const bool of_run = parse_run_id(name).has_value();
  EZ_TRY(check_review_options(given, of_run));
  Value view = review_of_nothing();
  const auto load = [&](Api& api, const std::string& run) -> Result<int> {
    EZ_ASSIGN(view, api.get(run_target(run, given.has("report") ? "/review?markdown=true" : "/review")));
    if (view.string_or("kind", "") != "review" || view.string_or("state", "") != "failed") return kExitOk;
    EZ_ASSIGN(const Value task, api.get(task_target(run, "change")));
    session.err << "The review did not finish; `ez logs " << run << " change` has more.\n"
                << indented_lines(member_at(task, "error").string_or("message", ""), "  ");
    return kExitOk;
  };
  if (of_run) {
    if (has_branch(".", name))
      session.err << "note: " << name << " is taken as a run; heads/" << name << " is the branch\n";
    EZ_ASSIGN(const auto api, session.connect(given));
    EZ_TRY(load(*api, name));
    // To a person, the name of a job means its newest work. Programs get the run that they name.
    const JobRow job = read_job_row(member_at(view, "job"));
    const std::string& newest = job.review.empty() ? job.run : job.review;
    if (job.id == name && newest != name && !given.has("json") && !given.has("sarif") &&
        !given.has("report") && (job.kind == "change" || has_keyboard())) {
      EZ_TRY(load(*api, newest));
    } else if (!newest.empty() && newest != name && job.run != name && !given.has("json")) {
      session.err << "note: `ez review " << printable(newest) << "` shows the newest run of this job\n";
    }
  } else {
    EZ_ASSIGN(const int ended, review_change(session, given, load));
    if (ended != kExitOk) return ended;
  }
  const ReviewContent review = read_review(view);
  for (const char* option : kFindingOptions) {
    if (given.has(option)) return decide_finding(session, given, review, option);
  }
  const verdict::Verdict said = verdict::verdict_in(view).value_or(verdict::Verdict{});
  const int status = exit_status_of_review(view, said, given.text("fail-on") == "fault");
  if (given.has("report"))
    EZ_TRY(write_review_report(given.text("report"), review,
                               view.string_or("markdown", "Nothing to review: no file differs.\n")));
  if (given.has("sarif")) {
    const Value log = sarif_log(review, session.ports.version, status != kExitNoResult);
    EZ_TRY(write_output_file(given.text("sarif"), to_json(log) + "\n"));
  }
  const std::string run(view.string_or("run", ""));
  if (given.has("json") || run.empty()) {
    session.print_answer(given, view, "Nothing to review: no file differs.\n");
    return status;
  }
  if (!of_run) session.out << "\n";
  EZ_ASSIGN(const int decided, show_review(session, given, run));
  // At the screen, the person may have settled what the verdict was about.
  const bool may_decide = has_keyboard() && !given.has("plain") && !list_at(view, "actions").empty();
  return decided != kExitOk || may_decide ? decided : status;
}

}  // namespace

Command review_command() {
  return {
      "review",
      "Check anybody's change, and show the findings first",
      "  ez review\n"
      "  ez review feature -m 'Round totals once'\n"
      "  ez review origin/main...HEAD --no-review --fail-on fault\n"
      "  ez review 482\n"
      "  ez review r12\n"
      "  ez review r12 --fix 1\n",
      {{"-m,--message", "TEXT", "what the change is meant to do, in place of its commit messages"},
       {"--uncommitted", "", "only the uncommitted changes, even if there are none"},
       {"--verify", "COMMAND", "the check, in place of the tests that are found"},
       {"--reviewer", "TYPE", "an agent type, or TYPE/MODEL[/EFFORT], in place of the first that is found"},
       {"--no-review", "", "only the checks, without an agent"},
       {"--again", "", "have the reviewer read all of the change, and not only what is new"},
       {"--fail-on", "WHAT",
        "`fault`: status 1 only for a new failure or a reproduced regression (`finding`)"},
       {"--fix", "N", "with a run: have an agent fix that finding"},
       {"--dismiss", "N", "with a run: leave that finding out of later reviews"},
       {"--restore", "N", "with a run: take that back"},
       {"--budget", "USD", "the most that the reviewer may cost (3)"},
       {"--show", "A,B", "more folders or programs that tasks see, when a server is started for the run",
        true},
       {"--sarif", "FILE", "also write the findings there, as SARIF 2.1.0"},
       {"--report", "FOLDER", "also write a summary and annotations there, for GitHub Actions and GitLab"},
       {"--plain", "", "text instead of the screen"},
       {"--json", "", "the review as JSON"}},
      {{"CHANGE",
        "a run, branch, commit, range or pull request; without it, a waiting run, or the branch "
        "with its uncommitted changes",
        false}},
      true,
      run_review,
      WhenIdle::kRead};
}

}  // namespace ez::cli
