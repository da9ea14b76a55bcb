#include "cli/do_apply.h"

#include <algorithm>
#include <map>
#include <sstream>

#include "base/name_list.h"
#include "base/own_program.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/do_apply_check.h"
#include "cli/job_rows.h"
#include "cli/keyboard.h"
#include "cli/prompt.h"
#include "cli/run_picture.h"
#include "cli/text.h"
#include "config/repository_source.h"
#include "git/workspace/git_changes.h"
#include "jobs/job.h"
#include "jobs/own_git.h"
#include "prompts/prompts.h"

namespace ez::cli {
namespace {

constexpr int kMaxContinuedRuns = 50;
constexpr std::size_t kMaxAppliedAtOnce = 100;
constexpr std::size_t kMaxShownDroppedLines = 100;

using Fate = jobs::Applied::Fate;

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

Arguments server_options(const Arguments& given) {
  return given.only({"server", "token-file", "ca-file", "data", "namespace"});
}

Status fetch_work(Session& session, const Arguments& given, const std::string& run) {
  std::ostringstream unprinted;
  Session fetcher(session.ports, unprinted, session.err);
  fetcher.when_idle = WhenIdle::kStart;
  Arguments arguments = server_options(given);
  arguments.add("RUN", run);
  const Result<int> fetched = fetch_command().run(fetcher, arguments);
  fetcher.end_started(arguments);
  return fetched.ok() ? Status() : fetched.error();
}

struct OfferedRun {
  jobs::Offer offer;
  Value view;
  Result<ChecksOfRun> checks = ChecksOfRun();  // an error counts once they are needed
};

class RunApplier {
 public:
  RunApplier(Session& session, const Arguments& given, const jobs::Applying& applying, bool is_single)
      : session_(session), given_(given), applying_(applying), is_single_(is_single) {}

  Result<AppliedRuns> apply(const std::vector<std::string>& runs) {
    std::vector<jobs::Offer> offers;
    {
      Session reader(session_.ports, session_.out, session_.err);
      reader.when_idle = WhenIdle::kRead;
      EZ_ASSIGN(auto api, reader.connect(given_));
      for (const std::string& run : runs) {
        Result<OfferedRun> one = read_offer(*api, run);
        if (!one.ok()) {
          EZ_TRY(refuse(run, one.error()));
          continue;
        }
        offers.push_back(one->offer);
        offered_.emplace(run, std::move(*one));
      }
    }
    EZ_ASSIGN(const std::vector<jobs::Applied> answers,
              jobs::apply_offers(applying_, offers, std::bind_front(&RunApplier::check, this)));
    for (std::size_t i = 0; i < offers.size(); ++i) EZ_TRY(report(offered_.at(offers[i].run), answers[i]));
    return std::move(result_);
  }

 private:
  Result<OfferedRun> read_offer(Api& api, const std::string& run) {
    OfferedRun one;
    EZ_ASSIGN(one.view, api.get(run_target(run)));
    const std::string head(one.view.string_or("head", ""));
    Value review;
    if (is_over(one.view.string_or("state", "")) && !head.empty()) {
      if (config::is_mirrored(std::string(one.view.string_or("repository", ""))) &&
          !jobs::is_applied(applying_.repository, head))
        EZ_TRY(fetch_work(session_, given_, run));
      EZ_ASSIGN(review, api.get(run_target(run, "/review")));
      if (review.string_or("kind", "") != "job") {
        EZ_ASSIGN(const std::string base, base_of_applied_run(api, one.view, applying_.repository));
        review.set("base", base);
      }
      one.checks = checks_of_run(api, one.view);
    }
    jobs::Applying rules = applying_;
    rules.allows_unchecked = rules.allows_unchecked || (one.checks.ok() && !one.checks->commands.empty());
    EZ_ASSIGN(one.offer, jobs::offer_of(rules, one.view, review));
    return one;
  }

  // The branch may have gained tests since the job began.
  Result<std::vector<std::string>> present_checks(const OfferedRun& one) const {
    EZ_ASSIGN(const ChecksOfRun checks, one.checks);
    if (!checks.are_of_project) return checks.commands;
    EZ_ASSIGN(const agents::Git git, agents::Git::open(applying_.repository));
    EZ_ASSIGN(const bool with_changes, agents::is_snapshot(git, one.offer.work.base));
    const std::string present =
        jobs::check_of({}, jobs::look_at_repository(applying_.repository, with_changes));
    return present.empty() ? checks.commands : std::vector{present};
  }

  Status check(const std::string& commit, const std::vector<std::string>& runs) {
    std::vector<std::string> checks;
    for (const std::string& run : runs) {
      EZ_ASSIGN(const std::vector<std::string> own, present_checks(offered_.at(run)));
      for (const std::string& one : own) {
        if (std::ranges::count(checks, one) == 0) checks.push_back(one);
      }
    }
    return check_merge_commit(session_, given_, applying_.repository, commit, runs, checks);
  }

  void say(const std::string& run, const std::string& text) {
    result_.text += "  " + (is_single_ ? "" : run + ": ") + printable(text) + "\n";
  }

  Status refuse(const std::string& run, const Error& error) {
    if (is_single_)
      return Error(error.code(), error.message(),
                   join_texts({"Nothing was applied.", std::string(error.hint())}, " "));
    say(run, "Not applied: " + error.message() + ". " + std::string(error.hint()));
    result_.items.emplace_back(Value::Map{{"run", run}, {"applied", false}, {"problem", error.message()}});
    result_.status = kExitNegative;
    return {};
  }

  Status report(const OfferedRun& one, const jobs::Applied& answer) {
    const std::string& run = one.offer.run;
    if (!answer.dropped.empty()) return ask_to_drop(one, answer);
    if (answer.fate == Fate::kRefused) return refuse(run, answer.refusal.error());
    if (answer.fate == Fate::kConflicts) return resolve(one, answer.conflicts);
    const std::string undo = is_single_ ? " `ez apply --undo` takes it back." : "";
    if (answer.fate == Fate::kPresent) {
      say(run, "Your branch already has the work of " + run + ".");
    } else if (answer.fate == Fate::kUncommitted) {
      say(run, "It is in your working tree, and not committed." + undo);
    } else if (one.offer.is_job || applying_.squash) {
      say(run, "It is committed on your branch as " + answer.commit.substr(0, 8) + "." + undo);
    } else {
      say(run, "It is merged into your branch." + undo);
    }
    for (const std::string& note : answer.notes) say(run, note);
    return add_applied_item(one.offer, answer.fate == Fate::kPresent, answer.commit);
  }

  Status add_applied_item(const jobs::Offer& offer, bool was_present, const std::string& commit) {
    EZ_ASSIGN(const agents::Git git, agents::Git::open(applying_.repository));
    EZ_ASSIGN(const std::string head, jobs::head_after_apply(git, offer.work.head));
    result_.items.emplace_back(Value::Map{{"run", offer.run},
                                          {"head", head},
                                          {"applied", true},
                                          {"already_applied", was_present},
                                          {"commit", commit.empty() ? Value() : Value(commit)}});
    return {};
  }

  Status ask_to_drop(const OfferedRun& one, const jobs::Applied& held) {
    const std::string& run = one.offer.run;
    const bool asks = has_keyboard() && !given_.has("json");
    std::ostream& out = asks ? session_.out : session_.err;
    out << "\n" << run << " has resolved a conflict, and changes or drops these lines of yours:\n";
    const std::size_t shown = std::min(held.dropped.size(), kMaxShownDroppedLines);
    for (std::size_t i = 0; i < shown; ++i) out << "  " << jobs::shown_line(held.dropped[i]) << "\n";
    if (shown < held.dropped.size()) out << "  and " << held.dropped.size() - shown << " more\n";
    out << "`ez review " << run << "` shows the whole change.\n";
    if (asks) discard_typed_input();
    if (!asks || !prompt_yes(out, "Apply it anyway?")) return refuse(run, held.refusal.error());
    jobs::Applying agreed = applying_;
    agreed.allows_dropped_lines = true;
    EZ_ASSIGN(const std::vector<jobs::Applied> answers,
              jobs::apply_offers(agreed, {one.offer}, std::bind_front(&RunApplier::check, this)));
    return report(one, answers[0]);
  }

  // By a follow-up, which applies its own result.
  Status resolve(const OfferedRun& one, const std::vector<std::string>& files) {
    const std::string& run = one.offer.run;
    const auto refuse_with = [&](const std::string& hint) {
      return refuse(run, Error(Code::RepositoryInvalid,
                               "the work conflicts with your new commits in " + name_list(files), hint));
    };
    if (!one.offer.is_job) return refuse_with("`git merge " + one.offer.branch + "` lets you resolve that.");
    if (given_.has("resolves")) return refuse_with("`ez apply " + run + "` tries again.");
    EZ_ASSIGN(const agents::Git git, agents::Git::open(applying_.repository));
    EZ_ASSIGN(const bool began_uncommitted, agents::is_snapshot(git, one.offer.work.base));
    if (began_uncommitted && applying_.squash)
      return refuse_with(
          "It builds on changes that you had not committed. Commit them first, or leave --squash out.");
    Arguments arguments = given_.only({"server", "token-file", "ca-file", "data", "namespace", "plain",
                                       "json", "squash", "signoff", "no-commit", "unchecked"});
    if (const std::int64_t budget = one.view.int_or("budget_microusd", 0); budget > 0) {
      const std::int64_t left = budget - one.view.int_or("cost_microusd", 0);
      if (left <= 0)
        return refuse_with("Its budget is used up. `ez do --run " + run +
                           " --budget USD --apply 'Resolve the conflicts'` goes on.");
      arguments.add("budget", std::to_string(static_cast<double>(left) / 1e6));
    }
    for (const char* flag : {"apply", "resolves"}) arguments.add(flag, "");
    arguments.add("run", run);
    arguments.add("SENTENCE", prompts::text("follow-up/only-resolve"));
    std::ostringstream unprinted;  // --json prints one answer
    Session inner(session_.ports, given_.has("json") ? unprinted : session_.out, session_.err);
    inner.out << "\n" << run << " conflicts with your code, so its agent gets it back." << std::endl;
    const Result<int> status = do_command().run(inner, arguments);
    if (status.ok() && *status == kExitInterrupted)
      return Error(Code::CallCancelled, "the agent goes on with the conflict",
                   "Apply the job again when it is ready.");
    if (!status.ok()) return is_single_ ? Status(status.error()) : refuse(run, status.error());
    if (*status != kExitOk)
      return refuse_with(
          "Its agent has not resolved that, or has changed other files too; `ez review` shows its work.");
    say(run, "Its agent has resolved a conflict in " + name_list(files) + ", and the result is applied.");
    EZ_ASSIGN(const auto record, jobs::find_apply(git, one.offer.work.head));
    return add_applied_item(one.offer, false, record ? record->commit : "");
  }

  Session& session_;
  const Arguments& given_;
  const jobs::Applying& applying_;
  const bool is_single_;
  std::map<std::string, OfferedRun> offered_;
  AppliedRuns result_;
};

}  // namespace

jobs::Applying applying_of(const Arguments& given, const std::string& top) {
  jobs::Applying applying{top, given.has("squash") || given.has("signoff"), given.has("signoff")};
  applying.commits = !given.has("no-commit");
  applying.allows_unchecked = applying.allows_failed_setups = given.has("unchecked");
  applying.allows_dropped_lines = given.has("drop-lines");
  if (const Result<std::string> program = own_program(); program.ok()) applying.program = *program;
  return applying;
}

Result<AppliedRuns> apply_runs(Session& session, const Arguments& given, const jobs::Applying& applying,
                               const std::vector<std::string>& runs) {
  return RunApplier(session, given, applying, runs.size() == 1).apply(runs);
}

Result<AppliedRuns> apply_ready_jobs(Session& session, const Arguments& given,
                                     const jobs::Applying& applying) {
  Session reader(session.ports, session.out, session.err);
  reader.when_idle = WhenIdle::kRead;
  EZ_ASSIGN(auto api, reader.connect(given));
  EZ_ASSIGN(std::vector<JobRow> ready,
            list_jobs(*api, "&status=open&repository=" + encode(applying.repository)));
  api.reset();
  // Those of another working tree are meant for its branch.
  std::erase_if(ready, [&](const JobRow& job) {
    return job.status != "ready" || job.kind != "change" || job.repository != applying.repository;
  });
  if (ready.empty()) return AppliedRuns{kExitOk, "No job is ready.\n", {}};
  std::ranges::stable_sort(ready, {}, &JobRow::created_ms);
  std::vector<std::string> runs;
  for (std::size_t i = 0; i < std::min(ready.size(), kMaxAppliedAtOnce); ++i) runs.push_back(ready[i].run);
  EZ_ASSIGN(AppliedRuns applied, RunApplier(session, given, applying, false).apply(runs));
  if (ready.size() > runs.size())
    applied.text += "  " + std::to_string(ready.size() - runs.size()) + " more are ready.\n";
  return applied;
}

}  // namespace ez::cli
