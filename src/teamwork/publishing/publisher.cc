#include "teamwork/publishing/publisher.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "core/command.pb.h"
#include "orchestration/goal/goal.h"
#include "orchestration/publishing.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/review.h"
#include "telemetry/log.h"

namespace ez::teamwork {
namespace {

constexpr std::uint32_t kMaxOwnFailures = 6;  // in a row, of a kind that is not the forge's absence
constexpr std::size_t kMaxPublishingJobs = 10'000;

struct WaitingTask {
  std::uint32_t round = 0;  // 0: the request is to be opened
  const core::Task* task = nullptr;
};

WaitingTask waiting_task(const core::Run& run) {
  for (std::uint32_t round = 0; !run.definition().publish.is_null(); ++round) {
    const auto index =
        run.find(round == 0 ? std::string(orchestration::kOpenTask) : orchestration::review_task(round));
    if (index == UINT32_MAX) break;
    const core::Task& task = run.tasks[index];
    if (task.state == core::TaskState::kSignal || task.state == core::TaskState::kPaused)
      return {round, &task};
  }
  return {};
}

// A run does not miss its deadline because reviewers take their time.
std::int64_t end_of_following(const core::Run& run) {
  const std::int64_t opened = run.tasks[run.find(orchestration::kOpenTask)].finished_ms;
  const std::int64_t end = opened + run.definition().publish.int_or("for_ms", 0);
  return run.deadline_ms == 0 ? end
                              : std::min(end, run.deadline_ms - (run.deadline_ms - run.created_ms) / 10);
}

Value publication_view(RunId run, std::string_view state, const std::string& problem, const Value& record) {
  return Value::Map{{"run", to_text(run)},
                    {"state", state},
                    {"problem", problem.empty() ? Value() : Value(problem)},
                    {"requests", list_at(record, "requests")}};
}

std::string closed_text(const std::vector<std::string>& addresses) {
  const bool one = addresses.size() == 1;
  std::string text = one ? "the pull request " : "the pull requests ";
  for (const std::string& address : addresses) text += address + " ";
  return text + (one ? "was" : "were") + std::string(orchestration::kClosedUnmerged);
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

class Publisher::Wait {
 public:
  Wait(Publisher& owner, RunId id) : owner_(owner), ports_(owner.ports_), id_(id) {}

  Jobs::Pause turn() {
    if (const Jobs::Pause left = backoff_.left()) return left;
    const Result<Jobs::Pause> pause = step();
    const std::lock_guard lock(owner_.mutex_);
    owner_.watched_[id_].problem = pause.ok() ? "" : pause.error().message();
    if (pause.ok()) {
      backoff_ = {};
      own_failures_ = 0;
      if (!*pause) owner_.watched_.erase(id_);
      return *pause;
    }
    if (backoff_.failures() == 0 && !ports_.stop.cancelled())
      EZ_LOG(kWarning, "publish", "will try again", {"run", to_text(id_)},
             {"problem", pause.error().message()});
    return backoff_.failed();
  }

 private:
  Result<Jobs::Pause> step() {
    const auto found = ports_.find_run(id_);
    if (!found.ok()) return found.error().retry() ? Result<Jobs::Pause>(found.error()) : Jobs::Pause();
    const core::Run& run = **found;
    const WaitingTask waiting = waiting_task(run);
    if (waiting.task == nullptr || run.state != core::RunState::kRunning) return Jobs::Pause();
    task_ = run.key_of(*waiting.task);
    if (const std::string attempt = task_ + "/" + std::to_string(waiting.task->attempt);
        attempt != attempt_) {
      attempt_ = attempt;
      review_.reset();
      const std::lock_guard lock(owner_.mutex_);
      owner_.watched_[id_].requests = list_at(last_record(run), "requests");
    }
    if (waiting.task->state == core::TaskState::kPaused) return watch_paused(run, *waiting.task);
    auto pause = serve(*found, waiting.round);
    if (pause.ok() || ports_.stop.cancelled() || will_pass(pause.error())) return pause;
    return signal({}, &pause.error());
  }

  bool will_pass(const Error& error) {
    if (error.code() == Code::ForgeUnreachable || error.code() == Code::RemoteUnreachable) return true;
    return error.retry() && ++own_failures_ < kMaxOwnFailures;
  }

  Result<Jobs::Pause> serve(const Cow<core::Run>& run, std::uint32_t round) {
    if (review_ && publication_->run().head == run->head) {
      EZ_TRY(publication_->refresh());
    } else {
      review_.reset();
      EZ_TRY(publication_.emplace(ports_, run, run->definition().publish).publish());
      if (round == 0) return signal(publication_->record());
      review_.emplace(ports_, *publication_, round);
    }
    EZ_TRY(review_->answer());
    const std::vector<Proposal>& proposals = publication_->proposals();
    const std::int64_t left_ms = end_of_following(*run) - system_clock().now_ms();
    if (std::ranges::none_of(proposals, &Proposal::is_open) || (left_ms <= 0 && publication_->is_pushed()))
      return end_following();
    EZ_ASSIGN(const Value work, review_->gather());
    if (!work.is_null()) return begin_round(work);
    const std::int64_t poll_ms = proposals.front().target->project->settings().poll_ms;
    return Jobs::Pause(left_ms > 0 ? std::min(left_ms, poll_ms) : poll_ms);
  }

  Result<Jobs::Pause> end_following() const {
    EZ_ASSIGN(const std::vector<std::string> closed, publication_->turned_down());
    if (closed.empty()) return signal(publication_->record());
    core::pb::Command command;
    core::pb::ControlRun& cancel = *command.mutable_control_run();
    cancel.set_run(id_.value);
    cancel.set_action(core::pb::ControlRun::CANCEL);
    cancel.set_principal(std::string(orchestration::kPublisher));
    cancel.set_comment(closed_text(closed));
    EZ_TRY(ports_.propose(std::move(command)));
    return Jobs::Pause(0);
  }

  // A push or a merge that came with the comment has to be known first, or a try is wasted.
  Result<Jobs::Pause> begin_round(const Value& work) {
    const std::vector<Proposal> before = publication_->proposals();
    EZ_TRY(publication_->refresh());
    const auto same = [](const Proposal& one, const Proposal& other) {
      return one.tip == other.tip && one.is_open() == other.is_open();
    };
    return std::ranges::equal(before, publication_->proposals(), same) ? signal(work) : Jobs::Pause(0);
  }

  Result<Jobs::Pause> watch_paused(const core::Run& run, const core::Task& task) {
    const Value record = last_record(run);
    if (list_at(record, "requests").empty()) return Jobs::Pause();
    for (const Value& known : list_at(record, "requests")) {
      EZ_ASSIGN(const auto project,
                ports_.forges.project(run.workflow->namespace_name, text_at(known, "repository")));
      EZ_ASSIGN(const forge::PullRequest request, project->request(known.int_or("number", 0)));
      if (request.state != "open") continue;
      if (told_ != attempt_) {
        const std::string text = "[Run " + to_text(id_) + "](" + ports_.link_to(run) +
                                 ") needs a person:\n\n" + code_block(task.get().error.message);
        EZ_TRY(say_once(*project, request.number, "", text, "stuck " + to_text(id_) + "/" + attempt_));
        told_ = attempt_;
      }
      return Jobs::Pause(project->settings().poll_ms);
    }
    if (task.get().decided_by == orchestration::kPublisher) return Jobs::Pause();  // that did not help
    core::pb::Command command;
    core::pb::ControlTask& retry = *command.mutable_control_task();
    retry.set_run(id_.value);
    retry.set_task(task_);
    retry.set_action(core::pb::ControlTask::RETRY);
    retry.set_principal(std::string(orchestration::kPublisher));
    EZ_TRY(ports_.propose(std::move(command)));
    return Jobs::Pause(0);
  }

  Result<Jobs::Pause> signal(const Value& output, const Error* failure = nullptr) const {
    core::pb::Command command;
    core::pb::SendSignal& body = *command.mutable_send_signal();
    body.set_run(id_.value);
    body.set_name(task_);
    body.set_principal(std::string(orchestration::kPublisher));
    if (failure != nullptr) {
      body.set_error_code(std::string(failure->name()));
      body.set_error_message(text_start(failure->message(), 2'000));
    } else {
      body.set_id(attempt_);
      body.set_payload(to_json(output));
    }
    EZ_TRY(ports_.propose(std::move(command)));
    return Jobs::Pause(0);
  }

  Publisher& owner_;
  const Ports& ports_;
  const RunId id_;
  std::string task_, attempt_, told_;
  std::optional<Publication> publication_;
  std::optional<Review> review_;
  Backoff backoff_;
  std::uint32_t own_failures_ = 0;
};

void Publisher::look_at(RunId run) {
  if (!jobs_.wake(to_text(run)))
    jobs_.add(to_text(run), [wait = std::make_shared<Wait>(*this, run)] { return wait->turn(); });
}

void Publisher::repository_changed(const std::string& url) {
  const std::lock_guard lock(mutex_);
  for (const auto& [run, watched] : watched_) {
    for (const Value& request : list_at(watched.requests, "")) {
      if (lower(text_at(request, "repository")) == lower(url)) jobs_.wake(to_text(run));
    }
  }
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
  if (waiting.task->state == core::TaskState::kPaused)
    return publication_view(run.id, "stuck", waiting.task->get().error.message, record);
  const std::lock_guard lock(mutex_);
  const auto known = watched_.find(run.id);
  return publication_view(run.id, waiting.round == 0 ? "publishing" : "following",
                          known == watched_.end() ? "" : known->second.problem, record);
}

void Publisher::show(const Cow<core::Run>& run, const std::function<void(const Value&)>& done) {
  const auto may_change = [](const Value& request) { return text_at(request, "state") == "open"; };
  const auto turn = [this, run, done, may_change] {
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
    done(published_view(run->id, requests));
    return Jobs::Pause();
  };
  const bool asks = core::is_terminal(run->state) && std::ranges::any_of(requests_at_end(*run), may_change);
  if (!asks || jobs_.size() >= kMaxPublishingJobs || !jobs_.add(to_text(run->id) + " shown", turn))
    done(view(*run));
}

Status Publisher::publish_ended(const Cow<core::Run>& run, const Value& rules,
                                std::function<void(Result<Value>)> done) {
  const std::string id = to_text(run->id);
  if (!core::is_terminal(run->state))
    return Error(Code::WrongState, id + " is not over", "`ez follow " + id + "` waits for its end.");
  const auto publish = [this, run, rules, id]() -> Result<Value> {
    Publication publication(ports_, run, rules);
    if (!run->rollback) EZ_TRY(publication.publish());
    if (publication.proposals().empty())
      return Error(Code::WrongState, id + " has no work that the forge lacks",
                   "`ez show " + id + "` has its tasks.");
    const Value record = publication.record();
    return published_view(run->id, list_at(record, "requests"));
  };
  const auto turn = [publish, tell = std::move(done)] {
    tell(publish());
    return Jobs::Pause();
  };
  if (jobs_.size() < kMaxPublishingJobs && jobs_.add(id + " ended", turn)) return {};
  return Error(Code::Overloaded, id + " is being published", "Ask again in a moment.");
}

}  // namespace ez::teamwork
