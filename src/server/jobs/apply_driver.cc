#include "jobs/apply_driver.h"

#include <thread>

#include "jobs/apply_choice.h"

namespace ez::jobs {
namespace {

constexpr std::chrono::milliseconds kApplyPollInterval{200};
constexpr std::chrono::hours kMaxApplyWait{24};

class ApplyDriver {
 public:
  using Next = ApplyProgress::Next;

  ApplyDriver(ApplyHost& host, const agents::Git& git, ApplyProgress& progress)
      : host_(host), git_(git), progress_(progress), landing_(progress.landing) {}

  Status drive() {
    EZ_ASSIGN(const Checkout now, checkout_of(git_));
    if (landing_.applying.ref.empty()) landing_.applying.ref = now.ref;
    // Of a resumed apply: its worker is gone, and its plan may have landed.
    if (progress_.next == Next::kAwaitCheck) cancel_check();
    progress_.has_turn = false;
    EZ_TRY(try_turn());
    while (progress_.next != Next::kDone) {
      const Status stepped = step();
      note_settled_jobs(progress_);
      if (!stepped.ok() && progress_.next == Next::kAwaitCheck && !host_.is_stopping()) cancel_check();
      EZ_TRY(stepped);
    }
    return {};
  }

 private:
  Status step() {
    if (host_.is_stopping()) return stopped();
    switch (progress_.next) {
      case Next::kStartCheck:
        if (const Status started = start_check(); !started.ok()) {
          fail_group(landing_, started.error());
          break;
        }
        return {};
      case Next::kStartResolver:
        if (const Status started = start_resolver(); !started.ok())
          refuse_job(progress_, progress_.job, started.error());
        break;
      case Next::kLand:
        land_plan(git_, landing_);
        break;
      case Next::kTakeTurn:
        EZ_TRY(await_turn());
        break;
      case Next::kAwaitAgent:
      case Next::kAwaitCheck:
        EZ_TRY(await_run());
        return host_.prepare(progress_);
      case Next::kPrepare:
      case Next::kDone:
        return host_.prepare(progress_);
    }
    progress_.next = Next::kPrepare;
    return {};
  }

  [[nodiscard]] static Error stopped() { return Error(Code::ShuttingDown, "the server is stopping"); }

  // A draft is wanted at once, and moves no branch.
  Result<bool> try_turn() {
    if (progress_.has_turn) return true;
    if (!landing_.applying.takes_drafts()) {
      auto lock = agents::FileLock::acquire(git_.own_dir() + "/ez-apply-turn.lock", {});
      if (!lock.ok()) return lock.error().code() == Code::RepositoryBusy ? Result<bool>(false) : lock.error();
      turn_ = std::move(*lock);
    }
    EZ_TRY(recover_checkout(git_));
    progress_.has_turn = true;
    return true;
  }

  Status poll_until(const std::function<Result<bool>()>& holds) const {
    const auto deadline = std::chrono::steady_clock::now() + kMaxApplyWait;
    while (std::chrono::steady_clock::now() < deadline) {
      if (host_.is_stopping()) return stopped();
      const Result<bool> held = holds();
      if (!held.ok() && held.error().code() != Code::Overloaded) return held.error();
      if (held.ok() && *held) return {};
      std::this_thread::sleep_for(kApplyPollInterval);
    }
    return Error(Code::CallCancelled, "the apply has waited for a day", "Apply the job again.");
  }

  Status await_turn() {
    EZ_ASSIGN(const bool is_free, try_turn());
    if (is_free) return {};
    EZ_TRY(host_.begin_wait(progress_));
    return poll_until([&] { return try_turn(); });
  }

  Status await_run() {
    if (progress_.next == Next::kAwaitAgent) {
      turn_.reset();
      progress_.has_turn = false;
    }
    EZ_TRY(host_.begin_wait(progress_));
    EZ_ASSIGN(const bool is_followed, host_.follow(progress_));
    if (is_followed) return {};
    return poll_until([&]() -> Result<bool> {
      EZ_ASSIGN(const Value run, host_.get("/v1/runs/" + progress_.run + "?tasks=false"));
      return !is_run_at_work(run);
    });
  }

  Status start_check() {
    EZ_TRY(admit_plan(git_, landing_));
    const Value file = Value::Map{{"source", progress_.workflow}};
    Value placed = file;
    placed.set("namespace", progress_.start.string_or("namespace", ""));
    Result<Value> registered = host_.post("/v1/workflows", placed);
    // Whoever may not register it may still start a version that exists.
    if (!registered.ok() && registered.error().code() == Code::PermissionDenied) {
      if (Result<Value> known = host_.post("/v1/workflows/resolve", file); known.ok())
        registered = std::move(known);
    }
    EZ_TRY(registered);
    progress_.start.set("version", registered->int_or("version", 0));
    EZ_ASSIGN(const Value started, host_.post("/v1/runs", progress_.start));
    progress_.run = started.string_or("run", "");
    progress_.next = Next::kAwaitCheck;
    for (const PlanStep& step : landing_.plan->steps) progress_.jobs[step.offer].check = progress_.run;
    return {};
  }

  // It may have ended already.
  void cancel_check() {
    (void)host_.post("/v1/runs/" + progress_.run + "/cancel", Value::Map{});
    landing_.plan.reset();
    progress_.next = Next::kPrepare;
  }

  Status start_resolver() {
    EZ_ASSIGN(const Value started,
              host_.post("/v1/runs/" + landing_.offers[progress_.job].run + "/follow-ups", progress_.start));
    JobToApply& job = progress_.jobs[progress_.job];
    job.awaited = started.string_or("run", "");
    job.shown_at.push_back(job.awaited);
    job.stage = JobToApply::Stage::kAwaited;
    return {};
  }

  ApplyHost& host_;
  const agents::Git& git_;
  ApplyProgress& progress_;
  Landing& landing_;
  std::optional<agents::FileLock> turn_;
};

}  // namespace

Status drive_apply(ApplyHost& host, ApplyProgress& progress) {
  const Result<agents::Git> git = agents::Git::open(progress.landing.applying.repository);
  Status driven = git.ok() ? ApplyDriver(host, *git, progress).drive() : git.error();
  if (!driven.ok()) abandon_apply(progress, driven.error());
  return driven;
}

}  // namespace ez::jobs
