#include "cli/do_apply.h"

#include <sstream>

#include "base/own_program.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/follow.h"
#include "cli/keyboard.h"
#include "cli/project_tools.h"
#include "cli/prompt.h"
#include "cli/server_file.h"
#include "cli/text.h"
#include "jobs/apply_driver.h"
#include "jobs/apply_prepare.h"
#include "jobs/apply_report.h"
#include "jobs/apply_states.h"

namespace ez::cli {
namespace {

// Empty: the server is not that of the data directory.
std::string data_of_own_server(const Arguments& given) {
  const Result<std::string> data = Session::data_dir(given);
  if (!data.ok()) return "";
  const auto endpoint = Session::endpoint(given);
  const auto own = find_server(*data);
  return !endpoint.ok() || (own.ok() && *own && (*own)->url == endpoint->url) ? *data : "";
}

// A server is started only for a run.
class TerminalApply final : public jobs::ApplyHost {
 public:
  TerminalApply(const Session& session, const Arguments& given, jobs::ApplyProgress& progress)
      : session_(session.ports, given.has("json") ? unprinted_ : session.out, session.err),
        given_(given),
        progress_(progress) {}

  Status run() {
    EZ_TRY(connect(WhenIdle::kRead));
    progress_.network = given_.list("network");
    Status driven = jobs::drive_apply(*this, progress_);
    if (!data_.empty()) jobs::keep_apply_states(data_, progress_, kept_);
    api_.reset();
    session_.end_started(given_);
    return progress_.jobs.empty() ? driven : Status();
  }

  // Another command may have stopped the server that it had started.
  Result<Value> get(const std::string& target) override {
    if (api_) {
      Result<Value> answer = api_->get(target);
      if (answer.ok() || !answer.error().retry()) return answer;
    }
    EZ_TRY(connect(WhenIdle::kStart));
    return api_->get(target);
  }
  Result<Value> post(const std::string& target, const Value& body) override {
    EZ_TRY(connect(WhenIdle::kStart));
    return api_->post(target, body);
  }

  Status prepare(jobs::ApplyProgress& progress) override {
    if (!data_.empty() && api_) {
      if (const auto prepared = api_->post("/v1/applies/steps", jobs::progress_value(progress));
          prepared.ok()) {
        EZ_ASSIGN(progress, jobs::read_progress(*prepared));
        return {};
      }
    }
    // The server cannot reach this checkout, or may not.
    return jobs::prepare_apply(std::bind_front(&TerminalApply::get, this),
                               std::bind_front(&TerminalApply::fetch, this), progress);
  }

  Status begin_wait(const jobs::ApplyProgress& progress) override {
    if (!data_.empty()) jobs::keep_apply_states(data_, progress, kept_);
    session_.out << "\n" << printable(jobs::apply_wait_text(progress)) << std::endl;
    return {};
  }

  Result<bool> follow(const jobs::ApplyProgress& progress) override {
    EZ_TRY(connect(WhenIdle::kStart));
    if (given_.has("unattended")) return false;
    FollowChoice choice = follow_choice(given_);
    choice.outlives = progress.next == jobs::ApplyProgress::Next::kAwaitAgent;
    const bool resolves = choice.outlives && !progress.jobs[progress.job].resolved.empty();
    choice.converses = choice.converses && resolves;
    choice.takes_defaults = resolves && !choice.converses;
    choice.says_end = false;
    choice.until_it_stands = true;
    EZ_ASSIGN(const Followed end, follow_run(session_, *api_, progress.run, choice));
    if (end.interrupted)
      return Error(
          Code::CallCancelled,
          choice.outlives ? "interrupted; " + progress.run + " goes on" : "the check was interrupted",
          "Apply the job again when it is ready.");
    EZ_TRY(connect(WhenIdle::kRead));
    return true;
  }

 private:
  Status connect(WhenIdle when_idle) {
    api_.reset();
    session_.when_idle = when_idle;
    std::vector<std::string> types{std::string(config::kTypesThatWork)};
    if (!progress_.agent.empty()) types.push_back(progress_.agent);
    EZ_ASSIGN(api_, session_.connect(given_, types, files_of_check(progress_.verify)));
    return {};
  }

  Status fetch(const std::string& run) {
    EZ_TRY(connect(WhenIdle::kStart));
    Session fetcher(session_.ports, unprinted_, session_.err);
    Arguments arguments = given_.only({"server", "token-file", "ca-file", "data", "namespace"});
    arguments.add("RUN", run);
    EZ_TRY(fetch_command().run(fetcher, arguments));
    return {};
  }

  std::ostringstream unprinted_;
  Session session_;
  const Arguments& given_;
  jobs::ApplyProgress& progress_;
  const std::string data_ = data_of_own_server(given_);
  std::unique_ptr<Api> api_;
  std::vector<std::size_t> kept_;
};

bool agrees_to_drop(Session& session, const Arguments& given, const jobs::ApplyProgress& progress,
                    std::size_t job) {
  const jobs::Offer& offer = progress.landing.offers[job];
  const bool asks = !given.has("unattended") && !given.has("json") && has_keyboard();
  std::ostream& out = asks ? session.out : session.err;
  out << "\n"
      << offer.name() << " has resolved a conflict, and changes or drops these lines of your branch:\n";
  for (const std::string& line : texts_at(jobs::apply_state(progress, job, 0), "dropped"))
    out << "  " << line << "\n";
  out << "`ez review " << offer.name() << "` shows the whole change.\n";
  if (asks) discard_typed_input();
  return asks && prompt_yes(out, "Apply it anyway?");
}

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
  jobs::ApplyProgress progress = jobs::order_apply(applying, runs);
  EZ_TRY(TerminalApply(session, given, progress).run());
  const jobs::Landing& landing = progress.landing;
  EZ_ASSIGN(const agents::Git git, agents::Git::open(applying.repository));
  AppliedRuns result;
  for (std::size_t i = 0; i < progress.jobs.size(); ++i) {
    while (!landing.answers[i].dropped.empty() && agrees_to_drop(session, given, progress, i)) {
      jobs::accept_dropped_lines(progress, i);
      EZ_TRY(TerminalApply(session, given, progress).run());
    }
    const jobs::Applied& answer = landing.answers[i];
    const jobs::Offer& offer = landing.offers[i];
    Value& item = result.items.emplace_back(
        Value::Map{{"job", offer.name()}, {"run", offer.run}, {"applied", answer.refusal.ok()}});
    if (!answer.refusal.ok()) {
      const Error& error = answer.refusal.error();
      if (runs.size() == 1)
        return Error(error.code(), error.message(),
                     join_texts({"Nothing was applied.", std::string(error.hint())}, " "));
      item.set("problem", error.message());
      result.status = kExitNegative;
      continue;
    }
    EZ_ASSIGN(const std::string head, jobs::head_after_apply(git, offer.work.head));
    item.set("head", head);
    item.set("already_applied", answer.fate == jobs::Applied::Fate::kPresent);
    item.set("commit", answer.commit.empty() ? Value() : Value(answer.commit));
    item.set("draft", offer.is_draft);
  }
  for (const std::size_t i : landing.landed) {
    EZ_ASSIGN(const auto record, jobs::find_apply(git, landing.offers[i].work.head));
    if (!record && !landing.answers[i].commit.empty()) progress.jobs[i].notes = {"Undone since."};
  }
  result.text = jobs::apply_report(progress);
  if (landing.landed.size() == 1 && !given.has("unattended"))
    result.text += "`ez undo " + printable(landing.offers[landing.landed[0]].name()) + "` takes it back.\n";
  return result;
}

Result<int> undo_applied(Session& session, const Arguments& given, const jobs::Applying& applying) {
  std::vector<std::string> runs;
  if (given.has("RUN")) {
    Session reader(session.ports, session.out, session.err, WhenIdle::kRead);
    const auto api = reader.connect(given);
    const auto rounds = api.ok()
                            ? jobs::rounds_of_job(std::bind_front(&Api::get, api->get()), given.text("RUN"))
                            : api.error();
    // The records are in the repository, so it also works without the server.
    runs = rounds.ok() ? rounds->runs : std::vector{given.text("RUN")};
  }
  EZ_ASSIGN(const jobs::UndoneApply undone, jobs::undo_latest_apply(applying, runs));
  if (const std::string data = data_of_own_server(given); !data.empty())
    jobs::forget_apply_state(data, undone.run);
  const std::string again =
      given.has("unattended") || undone.is_draft ? "" : " `ez apply " + undone.job + "` applies it again.";
  const Value item = Value::Map{{"job", undone.job}, {"run", undone.run}, {"undone", true}};
  return session.print_answer(given, item, printable(undone.text + again) + "\n");
}

}  // namespace ez::cli
