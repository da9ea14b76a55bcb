#include "teamwork/publishing/follower.h"

#include <algorithm>

#include "base/json.h"
#include "core/command.pb.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/derived_runs.h"
#include "teamwork/publishing/dismissals.h"
#include "teamwork/publishing/pull_records.h"
#include "telemetry/log.h"

namespace ez::teamwork {
namespace {

constexpr std::uint32_t kMaxOwnFailures = 6;  // in a row, of a kind that is not the forge's absence
constexpr std::int64_t kRefusedPolls = 10;
constexpr std::int64_t kLongestRefusalMs = 60'000;
constexpr std::int64_t kRefusedPushMs = 3'000;  // mostly a rule of the repository
// People close and reopen a pull request to run its CI again.
constexpr std::int64_t kLeastClosedMs = 2'000;
constexpr std::int64_t kMostClosedMs = 20'000;
constexpr std::int64_t kCheckRunPauseMs = 500;
constexpr std::int64_t kLongestRestMs = 3'600'000;

// A run does not miss its deadline because reviewers take their time.
std::int64_t end_of_following(const core::Run& run) {
  const std::int64_t opened =
      std::max(run.created_ms, run.tasks[run.find(orchestration::kOpenTask)].finished_ms);
  const std::int64_t end = opened + run.definition().publish.int_or("for_ms", 0);
  return run.deadline_ms == 0 ? end
                              : std::min(end, run.deadline_ms - (run.deadline_ms - run.created_ms) / 10);
}

// Its trigger would see that only at the next poll. An issue that cannot be read is left to the trigger.
bool is_issue_closed(const Ports& ports, const core::Run& run) {
  const std::string* label = orchestration::find_label(run.get_labels(), orchestration::kIssueLabel);
  if (label == nullptr || run.resumed_from.valid()) return false;
  const orchestration::IssuePlace place = orchestration::issue_place(*label);
  const auto project = ports.forges.issues(run.workflow->namespace_name, place.repository);
  if (!project.ok()) return false;
  const auto issue = (*project)->issue(place.number);
  return issue.ok() && !issue->open;
}

struct RecordedRequest {
  std::unique_ptr<forge::Project> project;
  forge::PullRequest now;
  std::string tip;  // when the last round began; empty: unknown
};

// Those of the record that are open now.
Result<std::vector<RecordedRequest>> open_recorded(const Ports& ports, const core::Run& run) {
  std::vector<RecordedRequest> out;
  const Value record = last_record(run);
  for (const Value& known : list_at(record, "requests")) {
    EZ_ASSIGN(auto project, ports.forges.project(run.workflow->namespace_name, text_at(known, "repository")));
    EZ_ASSIGN(forge::PullRequest now, project->request(known.int_or("number", 0)));
    if (now.state == "open") out.push_back({std::move(project), std::move(now), text_at(known, "tip")});
  }
  return out;
}

}  // namespace

WaitingTask waiting_task(const core::Run& run) {
  for (std::uint32_t round = 0; !run.definition().publish.is_null(); ++round) {
    const auto index =
        run.find(round == 0 ? std::string(orchestration::kOpenTask) : orchestration::review_task(round));
    if (index == UINT32_MAX) break;
    const core::Task& task = run.tasks[index];
    if (task.state == core::TaskState::kSignal || task.state == core::TaskState::kPaused)
      return {round, &task};
    const auto update = run.find(orchestration::update_task(round));
    if (update != UINT32_MAX && run.tasks[update].state == core::TaskState::kConflict)
      return {round, &run.tasks[update]};
  }
  return {};
}

std::string closed_text(const std::vector<std::string>& addresses) {
  const bool one = addresses.size() == 1;
  std::string text = one ? "the pull request " : "the pull requests ";
  for (const std::string& address : addresses) text += address + " ";
  return text + (one ? "was" : "were") + std::string(orchestration::kClosedUnmerged);
}

bool awaits_reopening(const core::Run& run) {
  return run.state == core::RunState::kCancelled && orchestration::tells_closed_unmerged(run.error.message) &&
         !run.goal && run.find(orchestration::kOpenTask) != UINT32_MAX &&
         !run.definition().publish.bool_or("stacked", false) &&
         orchestration::find_label(run.get_labels(), orchestration::kOriginLabel) == nullptr &&
         system_clock().now_ms() < std::min(end_of_following(run), run.finished_ms + kReopeningMs);
}

bool awaits_pushes(const core::Run& run) {
  return run.state == core::RunState::kSucceeded && run.find(orchestration::kOpenTask) != UINT32_MAX &&
         !list_at(last_record(run), "requests").empty() &&
         run.find(orchestration::review_task(1)) == UINT32_MAX &&
         system_clock().now_ms() < end_of_following(run);
}

Jobs::Pause Follower::turn() {
  if (const Jobs::Pause left = backoff_.left()) return left;
  const Result<Jobs::Pause> pause = advance();
  if (pause.ok()) {
    backoff_ = {};
    own_failures_ = 0;
    refused_since_ms_ = 0;
    if (pause->has_value()) return *pause;
    watchlist_.forget(id_);
    checks_.cancel();
    attempt_.clear();
    problem_.clear();
    return {};
  }
  problem_ = pause.error().message();
  look_by(0);
  if (backoff_.failures() == 0 && !ports_.stop.cancelled())
    EZ_LOG(kWarning, "publish", "will try again", {"run", to_text(id_)}, {"problem", problem_});
  return backoff_.failed();
}

Result<Jobs::Pause> Follower::advance() {
  const auto found = ports_.find_run(id_);
  if (!found.ok()) return found.error().retry() ? Result<Jobs::Pause>(found.error()) : Jobs::Pause();
  const core::Run& run = **found;
  const std::int64_t now_ms = system_clock().now_ms();
  const WaitingTask waiting = run.state == core::RunState::kRunning ? waiting_task(run) : WaitingTask();
  checks_pushes_ = awaits_pushes(run);
  if (waiting.task == nullptr && (is_done_ || (!awaits_reopening(run) && !checks_pushes_)))
    return Jobs::Pause();
  begin_wait(run, waiting.task != nullptr ? *waiting.task : run.tasks[run.find(orchestration::kOpenTask)]);
  const Jobs::Pause due = watchlist_.take_turn(id_);
  if (due == Jobs::Pause(0) || now_ms >= look_at_ms_) {
    look_at_ms_ = INT64_MAX;
    problem_.clear();
    EZ_TRY(waiting.task != nullptr ? serve(*found, waiting)
           : checks_pushes_        ? watch_pushes(*found)
                                   : watch_closed(run));
    return Jobs::Pause(0);
  }
  // A failure is left to the next look, which knows what to make of it.
  const bool reports = checks_.is_running() && review_;
  if (const auto red = reports ? checks_.report() : Result<bool>(false); !red.ok() || *red) look_by(now_ms);
  const std::chrono::milliseconds rest(
      std::min(look_at_ms_ - now_ms, reports ? kCheckRunPauseMs : kLongestRestMs));
  return Jobs::Pause(std::min(rest, due.value_or(rest)));
}

void Follower::begin_wait(const core::Run& run, const core::Task& task) {
  task_ = run.key_of(task);
  const std::string attempt = task_ + "/" + std::to_string(task.attempt);
  if (std::exchange(state_, task.state) != task.state) look_by(0);
  if (std::exchange(attempt_, attempt) == attempt) return;
  review_.reset();
  look_by(0);
  const Value record = last_record(run);
  std::vector<WatchedRequest> requests;
  for (const Value& known : list_at(record, "requests"))
    requests.push_back({text_at(known, "repository"),
                        known.int_or("number", 0),
                        text_at(known, "branch"),
                        "",
                        text_at(known, "commit"),
                        {}});
  const auto project = requests.empty()
                           ? first_project(ports_, run)
                           : ports_.forges.project(run.workflow->namespace_name, requests.front().repository);
  const bool may_wait = std::exchange(is_recovered_, false) && !requests.empty();
  // Without a forge it is polled at the usual pace, until one is added.
  const forge::ForgeSettings settings = project.ok() ? (*project)->settings() : forge::ForgeSettings();
  poll_ms_ = settings.poll_ms;
  watchlist_.watch(run, settings, std::move(requests));
  // After a restart, reading all at once would exceed the forge's rate limit.
  if (may_wait && watchlist_.is_crowded(id_)) look_at_ms_ = end_of_following(run);
}

Status Follower::serve(const Cow<core::Run>& run, const WaitingTask& waiting) {
  const core::Task& task = *waiting.task;
  if (task.state == core::TaskState::kConflict) return watch_conflict(run, waiting);
  const bool is_paused = task.state == core::TaskState::kPaused;
  const Result<Step> step = look(run, waiting.round);
  if (step.ok()) return is_paused ? release(task) : take_step(*step);
  const Error& error = step.error();
  // The repository may have another name by now.
  if (error.code() != Code::ForgeUnreachable && error.code() != Code::PullRequestStuck) review_.reset();
  if (ports_.stop.cancelled()) return error;
  if (!is_paused) return may_pass(error) ? Status(error) : signal({}, &error);
  if (error.code() == Code::ForgeUnreachable) return error;
  problem_ = error.message();
  return ask_for_person(*run, task);
}

bool Follower::may_pass(const Error& error) {
  const Code code = error.code();
  if (code == Code::ForgeUnreachable || code == Code::RemoteUnreachable) return true;
  if (code != Code::ForgeRefused && code != Code::ForgeNotFound && code != Code::RemoteRefused)
    return error.retry() && ++own_failures_ < kMaxOwnFailures;
  const std::int64_t now_ms = system_clock().now_ms();
  if (refused_since_ms_ == 0) refused_since_ms_ = now_ms;
  const std::int64_t longest_ms = code == Code::RemoteRefused ? kRefusedPushMs : kLongestRefusalMs;
  return now_ms - refused_since_ms_ < std::min(longest_ms, kRefusedPolls * poll_ms_);
}

// True: it was current, and `review_` still is.
Result<bool> Follower::renew_publication(const Cow<core::Run>& run) {
  bool is_current = review_ && publication_->run().head == run->head;
  if (is_current) {
    EZ_ASSIGN(is_current, publication_->refresh());
  }
  if (!is_current) {
    review_.reset();
    EZ_TRY(publication_.emplace(ports_, run, run->definition().publish).publish());
  }
  EZ_TRY(record_pulls(ports_, outcomes_, *publication_));
  return is_current;
}

Status Follower::check_heads() {
  EZ_TRY(checks_.report());
  EZ_TRY(publication_->read_checks());
  EZ_TRY(take_dismissals(ports_, *publication_));
  return checks_.start(*publication_);
}

Result<Follower::Step> Follower::look(const Cow<core::Run>& run, std::uint32_t round) {
  if (round == 0 && is_issue_closed(ports_, *run))
    return Step{Step::Kind::kCancel, std::string(orchestration::kStoppedByIssue) + "was closed"};
  EZ_ASSIGN(const bool is_current, renew_publication(run));
  if (round == 0) return Step{Step::Kind::kSignal, publication_->record()};
  if (!is_current) review_.emplace(ports_, *publication_, round);
  watch_proposals();
  // An answer that is refused holds nothing else up, and is tried again at the next look.
  const Status answered = review_->answer();
  if (!answered.ok() && answered.error().retry()) return answered.error();
  const std::vector<Proposal>& proposals = publication_->proposals();
  const std::int64_t end_ms = end_of_following(*run);
  const auto is_handed_over = [&](const Proposal& each) { return publication_->is_handed_over(each); };
  const bool is_over = system_clock().now_ms() >= end_ms || std::ranges::all_of(proposals, is_handed_over);
  if (std::ranges::none_of(proposals, &Proposal::is_open) || (is_over && publication_->is_pushed()))
    return end_following();
  closed_since_ms_ = 0;
  if (!is_over) look_by(end_ms);
  EZ_TRY(check_heads());
  auto step = publication_->is_queued() ? Result<Step>(Step()) : next_round();
  for (const std::string& text : {answered.ok() ? "" : answered.error().message(), publication_->problem(),
                                  checks_.problem(), review_->problem()}) {
    if (!text.empty()) problem_ += (problem_.empty() ? "" : "; ") + text;
  }
  return step;
}

// A push that came with the comment has to be known first, or a try is wasted.
Result<Follower::Step> Follower::next_round() {
  EZ_ASSIGN(const Value work, review_->gather());
  if (work.is_null()) return Step();
  EZ_ASSIGN(const bool moved, publication_->has_moved());
  if (!moved) return Step{Step::Kind::kSignal, work};
  look_by(system_clock().now_ms() + kCheckRunPauseMs);
  return Step();
}

Result<Follower::Step> Follower::end_following() {
  EZ_ASSIGN(const std::vector<std::string> closed, publication_->turned_down());
  if (closed.empty()) return Step{Step::Kind::kSignal, publication_->record()};
  const std::int64_t now_ms = system_clock().now_ms();
  if (closed_since_ms_ == 0) closed_since_ms_ = now_ms;
  const std::int64_t final_ms = closed_since_ms_ + std::clamp(poll_ms_, kLeastClosedMs, kMostClosedMs);
  if (now_ms >= final_ms) return Step{Step::Kind::kCancel, closed_text(closed)};
  look_by(final_ms);
  return Step();
}

Status Follower::take_step(const Step& step) {
  if (step.kind == Step::Kind::kWait) return {};
  if (step.kind == Step::Kind::kSignal) {
    EZ_TRY(signal(step.payload));
    publication_->forget_pushes();
    return {};
  }
  EZ_TRY(cancel_as_publisher(ports_, id_, step.payload.as_string()));
  checks_.cancel();
  return {};
}

void Follower::watch_proposals() {
  std::vector<WatchedRequest> requests;
  for (const Proposal& each : publication_->proposals()) {
    requests.push_back({each.target->project->url(), each.request.number, each.branch, each.request.base,
                        each.tip, request_stamp(each.request, each.queue_commit)});
  }
  if (!requests.empty())
    watchlist_.watch(publication_->run(), publication_->proposals().front().target->project->settings(),
                     std::move(requests));
}

// A person may settle it at the forge instead, by a push or by ending the pull request. The task then merges
// the run's own head, which changes nothing, and the next look starts from what is there.
Status Follower::watch_conflict(const Cow<core::Run>& run, const WaitingTask& waiting) {
  EZ_ASSIGN(const auto open, open_recorded(ports_, *run));
  const auto has_moved = [](const RecordedRequest& each) {
    return !each.tip.empty() && each.tip != each.now.head;
  };
  if (!open.empty() && std::ranges::none_of(open, has_moved)) return ask_for_person(*run, *waiting.task);
  if (waiting.task->get().decided_by == orchestration::kPublisher) return {};  // that did not help
  EZ_TRY(ports_.mirrors.withdraw(repository_of(*run), waiting.task->get().branch));
  return release(*waiting.task);
}

Status Follower::watch_closed(const core::Run& run) {
  EZ_ASSIGN(const auto open, open_recorded(ports_, run));
  if (open.empty()) return {};
  EZ_TRY(resume_following(ports_, run));
  is_done_ = true;
  return {};
}

Status Follower::watch_pushes(const Cow<core::Run>& run) {
  // First, since a publication would make this run the newest of the pull request again.
  EZ_ASSIGN(const auto open, open_recorded(ports_, *run));
  is_done_ = std::ranges::all_of(
      open, [&](const RecordedRequest& each) { return names_later_run(each.now, run->id); });
  if (is_done_) return {};
  EZ_ASSIGN(const bool is_current, renew_publication(run));
  if (!is_current) review_.emplace(ports_, *publication_, 1);
  watch_proposals();
  look_by(end_of_following(*run));
  EZ_TRY(check_heads());
  problem_ = checks_.problem();
  return {};
}

// What keeps the task waiting may keep the comment from being written, too.
Status Follower::ask_for_person(const core::Run& run, const core::Task& task) {
  if (told_ == attempt_) return {};
  const auto say = [&]() -> Status {
    EZ_ASSIGN(const auto open, open_recorded(ports_, run));
    if (open.empty()) return {};
    const std::string text = "[Run " + to_text(id_) + "](" + ports_.link_to(run) + ") needs a person:\n\n" +
                             code_block(text_start(task.get().error.message, 2'000));
    return say_once(*open.front().project, open.front().now.number, "", text,
                    "stuck " + to_text(id_) + "/" + attempt_);
  };
  if (say().ok()) told_ = attempt_;
  return {};
}

Status Follower::release(const core::Task& task) const {
  core::pb::Command command;
  core::pb::ControlTask& control = *command.mutable_control_task();
  control.set_run(id_.value);
  control.set_task(task_);
  control.set_action(task.state == core::TaskState::kPaused ? core::pb::ControlTask::RETRY
                                                            : core::pb::ControlTask::APPROVE);
  control.set_principal(std::string(orchestration::kPublisher));
  return ports_.propose(std::move(command));
}

Status Follower::signal(const Value& output, const Error* failure) const {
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
  return ports_.propose(std::move(command));
}

}  // namespace ez::teamwork
