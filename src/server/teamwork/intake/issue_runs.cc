#include "teamwork/intake/issue_runs.h"

#include <algorithm>
#include <set>

#include "core/command.pb.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"
#include "teamwork/intake/issue_relay.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/publication.h"

namespace ez::teamwork {
namespace {

constexpr std::chrono::milliseconds kIdleIssuePause{60'000};
// A forge may close the issue a moment before it shows the pull request as merged.
constexpr std::chrono::milliseconds kMergeLag{3'000};
constexpr std::chrono::milliseconds kUnlistedPause{30 * 60'000};

bool has_begun_publishing(const core::Run& run) {
  const std::uint32_t index = run.find(orchestration::kOpenTask);
  return index != UINT32_MAX && run.tasks[index].state != core::TaskState::kWaiting;
}

}  // namespace

class IssueRuns::LiveRun {
 public:
  LiveRun(IssueRuns& owner, RunId id) : owner_(owner), ports_(owner.ports_), id_(id) {}

  Jobs::Pause turn() {
    if (const Jobs::Pause left = backoff_.left()) return left;
    const Result<Cow<core::Run>> run = ports_.find_run(id_);
    const bool over = run.ok() ? core::is_terminal((*run)->state) : run.error().code() == Code::RunNotFound;
    const Status done = over ? Status() : run.ok() ? follow(*run) : Status(run.error());
    const std::lock_guard lock(owner_.mutex_);
    if (over) {
      owner_.runs_.erase(id_);
      return {};
    }
    owner_.runs_[id_].problem = done.ok() ? "" : to_text(id_) + ": " + done.error().to_string();
    if (!done.ok()) return backoff_.failed();
    backoff_ = {};
    return check_at_ ? kMergeLag : kIdleIssuePause;
  }

 private:
  using Time = std::chrono::steady_clock::time_point;

  Status follow(const Cow<core::Run>& run) {
    Followed followed;
    {
      const std::lock_guard lock(owner_.mutex_);
      followed = owner_.runs_[id_];
      const auto found = owner_.listings_.find(followed.trigger);
      listing_ = found == owner_.listings_.end() ? nullptr : found->second;
    }
    const orchestration::IssuePlace place = orchestration::issue_place(followed.issue);
    if (listing_ == nullptr || listing_->repository != place.repository) return {};
    number_ = place.number;
    EZ_ASSIGN(project_, ports_.forges.issues(run->workflow->namespace_name, place.repository));
    const auto entry = listing_->issues.find(number_);
    if (entry == listing_->issues.end() || followed.successor.valid())
      return stop_if_withdrawn(*run, followed.successor);
    check_at_.reset();
    if (version_ != entry->second) EZ_TRY(read_discussion(*run));
    version_ = entry->second;
    EZ_ASSIGN(const auto replies, relay_comments(ports_, run, discussion_));
    for (const auto& [key, text] : replies) EZ_TRY(reply_once(key, text));
    return {};
  }

  Status read_discussion(const core::Run& run) {
    const std::string* known = orchestration::find_label(run.get_labels(), orchestration::kLastCommentLabel);
    IssueDiscussion now;
    now.is_ticket = project_->tracker() != nullptr;
    now.forge = project_->settings().name;
    EZ_ASSIGN(now.account, project_->connection().account());
    EZ_ASSIGN(now.all, project_->issue_comments(number_));
    EZ_ASSIGN(now.news,
              people_comments(*project_, now.all, known == nullptr ? "" : *known, listing_->allowed));
    // Only the marks of ez are looked for in them.
    for (forge::Comment& comment : now.all) comment.text = text_end(comment.text, 200);
    discussion_ = std::move(now);
    return {};
  }

  Status reply_once(const std::string& key, const std::string& text) {
    if (replied_.contains(key) || has_mark(discussion_.all, discussion_.account, key)) return {};
    Status sent = project_->comment_on_issue(number_, with_mark(text, key));
    if (sent.ok() || !sent.error().retry()) replied_.insert(key);
    if (!sent.ok()) version_.reset();  // it may have arrived all the same
    return sent;
  }

  Status stop_if_withdrawn(const core::Run& run, RunId successor) {
    const Time now = Time::clock::now();
    if (!check_at_) check_at_ = has_begun_publishing(run) ? now + kMergeLag : now;
    if (now < *check_at_) return {};
    EZ_ASSIGN(const std::string reason,
              successor.valid() ? Result<std::string>("has started " + to_text(successor) + " instead")
                                : withdrawal(run));
    EZ_ASSIGN(const bool stays, reason.empty() ? Result<bool>(true) : ends_by_its_requests(run));
    if (stays) {
      check_at_ =
          now + (project_->tracker() == nullptr ? kUnlistedPause
                                                : std::chrono::milliseconds(project_->settings().poll_ms));
      return {};
    }
    core::pb::Command command;
    core::pb::ControlRun& cancel = *command.mutable_control_run();
    cancel.set_run(id_.value);
    cancel.set_action(core::pb::ControlRun::CANCEL);
    cancel.set_principal(std::string(orchestration::kPublisher));
    cancel.set_comment(std::string(orchestration::kStoppedByIssue) + reason);
    EZ_TRY(ports_.authorizer.audit().record({.principal = cancel.principal(),
                                             .action = "run.cancel",
                                             .resource = "run/" + to_text(id_),
                                             .name_space = run.workflow->namespace_name,
                                             .details = Value::Map{{"comment", cancel.comment()}}}));
    return ports_.propose(std::move(command));
  }

  // Empty: the list lags, the issue is confidential now, or the trigger watches for something else now.
  Result<std::string> withdrawal(const core::Run& run) {
    const forge::IssueFilter& filter = listing_->filter;
    const Result<forge::Issue> issue = project_->issue(number_);
    if (!issue.ok() && issue.error().code() == Code::ForgeNotFound)
      return std::string("was deleted or moved");
    EZ_TRY(issue);
    if (!issue->open) return std::string("was closed");
    if (issue->moved) return "was moved to " + single_line(issue->key, 100);
    if (!filter.state.empty() || forge::passes_filter(*issue, filter)) return std::string();
    if (project_->tracker() != nullptr) {
      // A ticket's history lacks what it was created with.
      if (run.created_ms < listing_->since_ms) return std::string();
    } else {
      EZ_ASSIGN(const forge::IssueEvent given, project_->issue_event(number_, filter));
      if (given.id == 0) return std::string();
    }
    return filter.label.empty() ? "is no longer assigned to " + filter.assignee
                                : "no longer has the label " + filter.label;
  }

  // One is merged, or all are closed: the publisher says how the run ends.
  Result<bool> ends_by_its_requests(const core::Run& run) const {
    const Value record = last_record(run);
    bool all_closed = !list_at(record, "requests").empty();
    for (const Value& known : list_at(record, "requests")) {
      EZ_ASSIGN(const auto project,
                ports_.forges.project(run.workflow->namespace_name, text_at(known, "repository")));
      EZ_ASSIGN(const forge::PullRequest request, project->request(known.int_or("number", 0)));
      if (request.state == "merged") return true;
      all_closed = all_closed && request.state == "closed";
    }
    return all_closed;
  }

  IssueRuns& owner_;
  const Ports& ports_;
  const RunId id_;
  std::shared_ptr<const IssueListing> listing_;
  std::unique_ptr<forge::IssueSource> project_;
  std::int64_t number_ = 0;
  std::optional<IssueListing::Version> version_;  // that discussion_ is of
  IssueDiscussion discussion_;
  std::set<std::string> replied_;
  std::optional<Time> check_at_;  // while the issue is not listed: when to ask why
  Backoff backoff_;
};

void IssueRuns::look_at(const core::Run& run) {
  const std::string* trigger = orchestration::find_label(run.get_labels(), orchestration::kTriggerLabel);
  const std::string* issue = orchestration::find_label(run.get_labels(), orchestration::kIssueLabel);
  if (trigger == nullptr || issue == nullptr || core::is_terminal(run.state)) return;
  const std::lock_guard lock(mutex_);
  if (jobs_.wake(to_text(run.id))) return;
  Followed own{run.workflow->namespace_name + "/" + *trigger, *issue, run.resumed_from.valid()};
  for (auto& [id, other] : runs_) {
    if (id == run.id || other.issue != own.issue || other.trigger != own.trigger) continue;
    if ((id < run.id ? own : other).resumes) continue;
    (id < run.id ? other : own).successor = std::max(id, run.id);
    jobs_.wake(to_text(id));
  }
  runs_[run.id] = std::move(own);
  jobs_.add(to_text(run.id), [one = std::make_shared<LiveRun>(*this, run.id)] { return one->turn(); });
}

void IssueRuns::listed(const std::string& name_space, const std::string& trigger,
                       std::shared_ptr<const IssueListing> listing) {
  const std::string key = name_space + "/" + trigger;
  const std::lock_guard lock(mutex_);
  if (listing == nullptr) {
    listings_.erase(key);
    return;
  }
  const bool is_same = listings_.contains(key) && listings_[key]->issues == listing->issues;
  listings_[key] = std::move(listing);
  if (is_same) return;
  for (const auto& [id, followed] : runs_) {
    if (followed.trigger == key) jobs_.wake(to_text(id));
  }
}

std::vector<std::int64_t> IssueRuns::numbers(const std::string& name_space,
                                             const std::string& trigger) const {
  const std::lock_guard lock(mutex_);
  std::vector<std::int64_t> out;
  for (const auto& [id, followed] : runs_) {
    if (followed.trigger == name_space + "/" + trigger)
      out.push_back(orchestration::issue_place(followed.issue).number);
  }
  return out;
}

std::string IssueRuns::problem(const std::string& name_space, const std::string& trigger) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [id, followed] : runs_) {
    if (!followed.problem.empty() && followed.trigger == name_space + "/" + trigger) return followed.problem;
  }
  return "";
}

}  // namespace ez::teamwork
