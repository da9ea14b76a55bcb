// ez jobs, which is also what a bare `ez` shows in a repository's terminal.
#include <unistd.h>

#include <deque>
#include <future>
#include <sstream>

#include "base/clock.h"
#include "base/cost_text.h"
#include "cli/commands/commands.h"
#include "cli/do_apply.h"
#include "cli/full_screen.h"
#include "cli/job_board.h"
#include "cli/keyboard.h"
#include "cli/repository.h"
#include "cli/review_screen.h"
#include "cli/run_picture.h"
#include "cli/text.h"
#include "jobs/checkout.h"

namespace ez::cli {
namespace {

constexpr std::chrono::milliseconds kJobRefresh{1'000};
constexpr std::size_t kMaxListApplies = 16;
constexpr std::int64_t kIdleJobRefreshMs = 10'000;  // without a server, only the repository can change

std::string problem_text(const Error& error) { return error.message() + "\n" + std::string(error.hint()); }

Result<std::vector<JobRow>> jobs_of_repository(const Session& session, const Arguments& given,
                                               const std::string& top) {
  Session reader(session.ports, session.out, session.err, WhenIdle::kRead);
  const auto api = reader.connect(given);
  if (api.ok()) {
    EZ_ASSIGN(std::vector<JobRow> jobs, list_jobs(**api, "&repository=" + encode(top)));
    const bool has_server = Session::endpoint(given).ok();
    for (JobRow& job : jobs) {
      if (has_server || job.status != "working") continue;
      job.status = "needs_you";
      job.note = "its server was stopped; `ez follow " + job.run + "` goes on";
    }
    return jobs;
  }
  EZ_ASSIGN(const std::string data, Session::data_dir(given));
  const bool is_first_use = !Session::endpoint(given).ok() && ::access((data + "/log").c_str(), F_OK) != 0;
  return is_first_use ? Result<std::vector<JobRow>>(std::vector<JobRow>()) : api.error();
}

class JobScreen {
 public:
  JobScreen(Session& session, const Arguments& given, std::string top)
      : session_(session), given_(given), top_(std::move(top)) {}

  Result<int> run() {
    while (true) {
      refresh();
      EZ_ASSIGN(const std::optional<JobWish> wish, wait_for_wish());
      if (!wish || wish->kind == JobWish::Kind::kQuit) return finish_applies();
      // Each has a session of its own, so that a server which it starts is ended or kept as by a command.
      Session acting(session_.ports, session_.out, session_.err, WhenIdle::kRead);
      const Result<std::string> done = carry_out(acting, *wish);
      acting.end_started(given_);
      board_.say(done.ok() ? *done : problem_text(done.error()), done.ok());
      if (!done.ok() && wish->kind == JobWish::Kind::kStart) board_.restore_text();
    }
  }

 private:
  void refresh() {
    refreshed_ms_ = system_clock().monotonic_us() / 1000;
    had_server_ = Session::endpoint(given_).ok();
    std::string place = top_.substr(top_.rfind('/') + 1);
    if (const auto git = agents::Git::open(top_); git.ok()) {
      constexpr std::string_view kBranches = "refs/heads/";
      const auto here = jobs::checkout_of(*git);
      if (here.ok() && here->ref.starts_with(kBranches)) place += " on " + here->ref.substr(kBranches.size());
    }
    board_.set_place(place);
    Result<std::vector<JobRow>> jobs = jobs_of_repository(session_, given_, top_);
    if (!jobs.ok()) return board_.say(problem_text(jobs.error()));
    if (board_.set_jobs(std::move(*jobs))) session_.out << '\a' << std::flush;
  }

  [[nodiscard]] bool is_refresh_due() const {
    const std::int64_t age_ms = system_clock().monotonic_us() / 1000 - refreshed_ms_;
    if (age_ms < kJobRefresh.count()) return false;
    return had_server_ || age_ms >= kIdleJobRefreshMs || Session::endpoint(given_).ok();
  }

  void draw() { screen_->draw(board_.draw(FullScreen::limits(), system_clock().now_ms())); }

  // Nothing after a signal.
  Result<std::optional<JobWish>> wait_for_wish() {
    StopSignals signals;
    if (!screen_) {
      EZ_ASSIGN(screen_, FullScreen::enter());
    }
    while (true) {
      while (!keys_.empty()) {
        const KeyPress key = keys_.front();
        keys_.pop_front();
        if (std::optional<JobWish> wish = board_.press(key)) return wish;
      }
      show_ended_applies();
      draw();
      const auto keys = screen_->wait_for_keys(signals, applies_.empty() ? kJobRefresh : kJobRefresh / 10);
      if (!keys) return std::optional<JobWish>();
      keys_.assign(keys->begin(), keys->end());
      if (keys_.empty() && is_refresh_due()) refresh();
    }
  }

  // What follows prints to the terminal, or has a screen of its own.
  void leave_screen() {
    screen_.reset();
    keys_.clear();
  }

  Result<std::string> carry_out(Session& acting, const JobWish& wish) {
    using enum JobWish::Kind;
    if (wish.kind == kStart || wish.kind == kSendBack) return hand_to_agent(wish);
    if (wish.kind == kOpen) return open(acting, wish.job);
    acting.when_idle = WhenIdle::kStart;
    EZ_ASSIGN(const auto api, acting.connect(given_));
    if (wish.kind == kDiscard) return discard_job(*api, wish.job);
    if (wish.kind == kApply && wish.job.drops_lines) {  // it shows them, and asks
      leave_screen();
      EZ_ASSIGN(const AppliedRuns applied,
                apply_runs(acting, given_, applying_of(given_, top_), {wish.job.run}));
      return applied.text;
    }
    acting.keep_started();
    if (applies_.size() >= kMaxListApplies) return Error(Code::Overloaded, "too many applies are under way");
    if (!applies_.contains(wish.job.id))
      applies_[wish.job.id] = std::async(std::launch::async, &JobScreen::apply, this, wish);
    return std::string(wish.kind == kUndo ? "Undoing" : "Applying");
  }

  // On a thread of its own, so that the list stays.
  [[nodiscard]] std::string apply(const JobWish& wish) const {
    std::ostringstream said;
    Session session(session_.ports, said, said, WhenIdle::kStart);
    Arguments arguments = given_;
    for (const char* flag : {"plain", "unattended"}) arguments.add(flag, "");
    if (wish.kind == JobWish::Kind::kUndo) {
      arguments.add("RUN", wish.job.run);
      const Result<int> undone = undo_command().run(session, arguments);
      return undone.ok() ? said.str() : problem_text(undone.error());
    }
    const auto runs =
        wish.kind == JobWish::Kind::kApply ? std::vector{wish.job.run} : std::vector<std::string>();
    jobs::Applying applying = applying_of(given_, top_);
    applying.only = wish.runs;
    const Result<AppliedRuns> applied = apply_runs(session, arguments, applying, runs);
    return applied.ok() ? applied->text : wish.job.id + " " + problem_text(applied.error());
  }

  void show_ended_applies() {
    std::string said;
    std::erase_if(applies_, [&](const auto& one) {
      const bool has_ended = one.second.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
      if (has_ended) said += one.second.get() + "\n";
      return has_ended;
    });
    if (said.empty()) return;
    refresh();
    board_.say(said, true);
  }

  int finish_applies() {
    leave_screen();
    if (!applies_.empty()) session_.out << "Waiting for the apply; Ctrl-C leaves it." << std::endl;
    for (const auto& [job, said] : applies_) session_.out << indented_lines(said.get(), "");
    return kExitOk;
  }

  Result<std::string> hand_to_agent(const JobWish& wish) {
    board_.say(wish.job.run.empty() ? "Starting" : "Sending");
    draw();
    Arguments arguments = given_;
    arguments.add("SENTENCE", wish.text);
    arguments.add("detach", "");
    if (!wish.job.run.empty()) arguments.add("run", wish.job.run);
    std::ostringstream said, notes;
    Session starter(session_.ports, said, notes);
    EZ_TRY(do_command().run(starter, arguments));
    // The row tells the rest.
    std::string message;
    std::istringstream lines(said.str() + notes.str());
    for (std::string line; std::getline(lines, line);) {
      if (!line.starts_with("`ez follow") && !line.starts_with("project") && !line.starts_with("The server"))
        message += line + "\n";
    }
    return message;
  }

  Result<std::string> open(Session& acting, JobRow job) {
    leave_screen();
    Arguments arguments = given_;
    arguments.add("RUN", job.run);
    arguments.add("from-list", "");
    if (job.offers("cancel") && job.is_open() && job.detail != "needs review") {
      session_.out << "\n" << printable(job.id) << ", from its start:" << std::endl;
      EZ_TRY(follow_command().run(acting, arguments));
      // Once it has ended, its result comes before the list.
      EZ_ASSIGN(const auto api, acting.connect(given_));
      if (job = job_row_of(*api, job.run); job.offers("cancel")) return std::string();
    }
    std::string said;
    EZ_TRY(
        show_review(acting, arguments, job.review.empty() ? job.run : job.review, [&](const JobWish& wish) {
          const Result<std::string> done = carry_out(acting, wish);
          said = done.ok() ? *done : problem_text(done.error());
        }));
    return said;
  }

  Session& session_;
  const Arguments& given_;
  const std::string top_;
  JobBoard board_;
  std::unique_ptr<FullScreen> screen_;
  std::deque<KeyPress> keys_;  // typed ahead
  std::int64_t refreshed_ms_ = 0;
  bool had_server_ = false;
  std::map<std::string, std::shared_future<std::string>> applies_;  // and undos, by job
};

Result<int> run_jobs(Session& session, const Arguments& given) {
  const std::string top = repository_of(".");
  if (top.empty())
    return Error(Code::RepositoryInvalid, "this folder is in no git repository",
                 "`ez ps` lists the jobs of all.");
  if (given.has("json")) {
    EZ_ASSIGN(const auto api, session.connect(given));
    EZ_ASSIGN(const Value jobs, api->get("/v1/jobs?limit=2000&repository=" + encode(top)));
    return session.print_json(jobs);
  }
  if (is_live_terminal() && ::isatty(STDIN_FILENO) == 1 && !given.has("plain"))
    return JobScreen(session, given, top).run();
  EZ_ASSIGN(const std::vector<JobRow> jobs, jobs_of_repository(session, given, top));
  std::vector<std::vector<std::string>> rows{{"RUN", "STATUS", "COST", "TITLE", "DETAIL"}};
  for (const JobRow& job : jobs) {
    const Value cost = Value::Map{{"cost_microusd", job.cost_microusd},
                                  {"subscription_microusd", job.subscription_microusd}};
    rows.push_back({printable(job.id), job.status_text(), cost_cell(cost),
                    clipped(printable(job.label()), 50), clipped(printable(job.note), 100)});
  }
  session.out << (jobs.empty() ? "This repository has no jobs; `ez do SENTENCE` starts one.\n"
                               : table_text(rows));
  return kExitOk;
}

}  // namespace

Command jobs_command() {
  return {"jobs",
          "Show the jobs of the repository here, and start, apply or discard them; a bare `ez` does the same",
          "  ez\n  ez jobs --plain\n",
          {{"--plain", "", "a table instead of the screen"}, {"--json", "", "as JSON"}},
          {},
          true,
          run_jobs,
          WhenIdle::kRead};
}

}  // namespace ez::cli
