#include "teamwork/publishing/publisher.h"

#include <algorithm>

#include "engine/engine.h"
#include "orchestration/goal/goal.h"
#include "orchestration/publishing.h"
#include "storage/history.h"
#include "teamwork/publishing/derived_runs.h"
#include "teamwork/publishing/follower.h"
#include "teamwork/publishing/pull_records.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxPublishingJobs = 10'000;

Value publication_view(RunId run, std::string_view state, const std::string& problem, const Value& record) {
  Value::List requests;
  for (const Value& known : list_at(record, "requests")) {
    Value& request = requests.emplace_back();
    for (const std::string_view key : {"repository", "branch", "commit", "number", "url", "state", "title"}) {
      if (const Value* member = known.find(key)) request.set(key, *member);
    }
  }
  return Value::Map{{"run", to_text(run)},
                    {"state", state},
                    {"problem", problem.empty() ? Value() : Value(problem)},
                    {"requests", requests}};
}

// Of requests that the run does not follow, or no longer.
Value published_view(RunId run, const Value::List& requests, const std::string& problem = "") {
  std::vector<std::string> closed;
  for (const Value& request : requests) {
    if (text_at(request, "state") == "closed") closed.push_back(text_at(request, "url"));
  }
  return publication_view(run, closed.empty() ? "published" : "closed",
                          closed.empty() ? problem : closed_text(closed), Value::Map{{"requests", requests}});
}

// A run that was cancelled for its closed requests has them in its error, and not in its record.
Value::List requests_at_end(const core::Run& run) {
  const Value record = last_record(run);
  Value::List requests = list_at(record, "requests");
  if (!orchestration::tells_closed_unmerged(run.error.message)) return requests;
  for (Value& request : requests) {
    if (run.error.message.find(" " + text_at(request, "url") + " ") != std::string::npos)
      request.set("state", "closed");
  }
  return requests;
}

}  // namespace

void Publisher::start() {
  storage::HistoryFilter lately;
  lately.state = core::to_text(core::RunState::kCancelled);
  lately.finished_from_ms = system_clock().now_ms() - kReopeningMs;
  const auto cancelled = ports_.engine.history().list(lately, storage::kMaxListLimit, "");
  if (cancelled.ok() && !ports_.forges.connections().empty()) {
    for (const storage::HistoryRow& row : cancelled->rows) look_at(row.id, true);
  }
  jobs_.start();
}

void Publisher::finished(const core::Run& run) {
  if (run.definition().publish.is_null()) return;
  outcomes_.wake();
  if (!jobs_.wake(to_text(run.id)) && (awaits_reopening(run) || awaits_pushes(run))) look_at(run.id, true);
}

void Publisher::look_at(RunId run, bool is_recovered) {
  if (jobs_.wake(to_text(run))) return;
  jobs_.add(
      to_text(run),
      [this, run, follower = std::make_shared<Follower>(ports_, watchlist_, outcomes_, run, is_recovered)] {
        const Jobs::Pause pause = follower->turn();
        const std::lock_guard lock(mutex_);
        problems_.erase(run);
        if (!follower->problem().empty()) problems_[run] = follower->problem();
        if (pause && follower->checks_pushes()) {
          checking_pushes_.insert(run);
        } else {
          checking_pushes_.erase(run);
        }
        return pause;
      });
}

bool Publisher::checks_pushes() const {
  const std::lock_guard lock(mutex_);
  return !checking_pushes_.empty();
}

Value Publisher::view(const core::Run& run) const {
  const Value record = last_record(run);
  const WaitingTask waiting = waiting_task(run);
  if (waiting.task == nullptr) {
    const bool publishes = run.goal ? run.goal->publishes : !run.definition().publish.is_null();
    const bool goes_on = !core::is_terminal(run.state) && publishes;
    if (!goes_on && record.find("requests") != nullptr) return published_view(run.id, requests_at_end(run));
    return publication_view(run.id, goes_on ? "working" : "none", "", record);
  }
  const std::lock_guard lock(mutex_);
  const auto known = problems_.find(run.id);
  const std::string problem = known == problems_.end() ? "" : known->second;
  if (waiting.task->state != core::TaskState::kSignal)
    return publication_view(run.id, "stuck", problem.empty() ? waiting.task->get().error.message : problem,
                            record);
  return publication_view(run.id, waiting.round == 0 ? "publishing" : "following", problem, record);
}

void Publisher::show(const Cow<core::Run>& run, const std::function<void(const Value&)>& done) {
  const auto may_change = [](const Value& request) { return text_at(request, "state") != "merged"; };
  const auto turn = [this, run, done, may_change] {
    const Result<RunId> successor = successor_of(ports_, run->id);
    Value::List requests = requests_at_end(*run);
    for (Value& request : requests) {
      if (!may_change(request)) continue;
      const auto project =
          ports_.forges.project(run->workflow->namespace_name, text_at(request, "repository"));
      const auto now = project.ok() ? (*project)->request(request.int_or("number", 0))
                                    : Result<forge::PullRequest>(project.error());
      if (!now.ok()) {
        done(published_view(run->id, requests, "its present state is unknown: " + now.error().message()));
        return Jobs::Pause();
      }
      request.set("state", now->state);
    }
    Value shown = published_view(run->id, requests);
    if (successor.ok() && successor->valid()) shown.set("followed_by", to_text(*successor));
    done(shown);
    return Jobs::Pause();
  };
  const bool asks = core::is_terminal(run->state) && std::ranges::any_of(requests_at_end(*run), may_change);
  if (!asks || jobs_.size() >= kMaxPublishingJobs || !jobs_.add(to_text(run->id) + " shown", turn))
    done(view(*run));
}

Result<Value> Publisher::publish_now(const Cow<core::Run>& run, const Value& rules,
                                     const std::string& principal) const {
  EZ_ASSIGN(RunId follower, last_follower_of(ports_, *run));
  Value record;
  if (follower.valid()) {
    EZ_ASSIGN(const Cow<core::Run> last, ports_.find_run(follower));
    if (core::is_terminal(last->state)) return published_view(run->id, requests_at_end(*last));
    record = last_record(*last);
  }
  if (list_at(record, "requests").empty()) {
    const std::string id = to_text(run->id);
    Publication publication(ports_, run, rules);
    if (!run->rollback) EZ_TRY(publication.publish());
    if (publication.proposals().empty())
      return Error(Code::WrongState, id + " has no work that the forge lacks",
                   "`ez show " + id + "` has its tasks.");
    EZ_TRY(record_pulls(ports_, outcomes_, publication));
    record = publication.record();
    publication.forget_pushes();
    if (rules.bool_or("follow_up", true) &&
        std::ranges::any_of(publication.proposals(), &Proposal::is_open)) {
      EZ_ASSIGN(follower, start_follow_up(ports_, *run, rules, record, principal));
    }
  }
  Value shown = published_view(run->id, list_at(record, "requests"));
  if (follower.valid()) shown.set("followed_by", to_text(follower));
  return shown;
}

Status Publisher::publish_ended(const Cow<core::Run>& run, const Value& rules, const std::string& principal,
                                std::function<void(Result<Value>)> done) {
  const std::string id = to_text(run->id);
  if (!core::is_terminal(run->state))
    return Error(Code::WrongState, id + " is not over", "`ez follow " + id + "` waits for its end.");
  const auto turn = [this, run, rules, principal, tell = std::move(done)] {
    tell(publish_now(run, rules, principal));
    return Jobs::Pause();
  };
  if (jobs_.size() < kMaxPublishingJobs && jobs_.add(id + " ended", turn)) return {};
  return Error(Code::Overloaded, id + " is being published", "Ask again in a moment.");
}

}  // namespace ez::teamwork
