#include "teamwork/reviews/watched_pulls.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/base64.h"
#include "base/clock.h"
#include "security/crypto/primitives.h"
#include "teamwork/publishing/derived_runs.h"
#include "teamwork/publishing/description.h"
#include "teamwork/reviews/report.h"
#include "teamwork/reviews/review_runs.h"
#include "teamwork/verdict_text.h"

namespace ez::teamwork {
namespace {

constexpr std::int64_t kReviewKeptMs = 24 * 3'600'000;
constexpr std::int64_t kCommandAgeMs = kReviewKeptMs - 3'600'000;  // so that a used one is still known
constexpr std::int64_t kPullLagMs = 5'000;  // forges tell times to the second, and their lists lag
constexpr std::int64_t kReviewStartsWithinMs = 30'000;
constexpr std::int64_t kUnaskedReviewsPerPull = 5;  // in a day
constexpr std::size_t kPullsPerLook = 20;
constexpr std::size_t kMaxCommandAuthors = 10;

// A review is "new", "sent" to the trigger and "running", and ends as "reported" or "withdrawn".
bool is_review_under_way(const Value& review) {
  return text_at(review, "state") != "reported" && text_at(review, "state") != "withdrawn";
}

}  // namespace

Result<std::int64_t> WatchedPulls::look(Trigger trigger) {
  if (trigger.source != trigger_.source) seen_.clear();
  trigger_ = std::move(trigger);
  now_ms_ = system_clock().now_ms();
  problem_.clear();
  EZ_ASSIGN(project_, ports_.forges.project(trigger_.name_space, text_at(trigger_.source, "repository")));
  std::erase_if(trigger_.reviews, [&](const Value& review) {
    if (now_ms_ - review.int_or("at_ms", 0) < kReviewKeptMs) return false;
    if (is_review_under_way(review)) seen_.erase(review.int_or("number", 0));
    return true;
  });
  EZ_ASSIGN(const auto open, project_->open_requests());
  consider_changed(open);
  EZ_ASSIGN(auto live, live_reviews(ports_, trigger_.name_space, trigger_.name));
  std::int64_t pause_ms = project_->settings().poll_ms;
  for (Value& review : trigger_.reviews) {
    if (!is_review_under_way(review)) continue;
    if (const Status done = advance(review, live); !done.ok())
      note_problem(review.int_or("number", 0), done.error());
    if (!is_review_under_way(review)) continue;
    live.erase(text_at(review, "key"));
    if (text_at(review, "state") != "running" && now_ms_ - review.int_or("at_ms", 0) < kReviewStartsWithinMs)
      pause_ms = std::min<std::int64_t>(pause_ms, 2'000);
  }
  for (const auto& [key, run] : live)
    EZ_TRY(cancel_as_publisher(ports_, run, "its pull request no longer waits for this review"));
  return pause_ms;
}

void WatchedPulls::consider_changed(const std::vector<forge::PullRequest>& open) {
  std::map<std::int64_t, Seen> before = std::exchange(seen_, {});
  std::vector<const forge::PullRequest*> due;
  for (const forge::PullRequest& request : open) {
    if (request.updated_ms < forge::time_at(trigger_.source, "since") / 1000 * 1000) continue;
    const std::string stamp = review_version(request) + std::to_string(request.updated_ms);
    Seen& seen = seen_[request.number] = before[request.number];
    if (seen.stamp != stamp) seen = {stamp, now_ms_, std::min(seen.due_ms, now_ms_)};
    if (seen.due_ms <= now_ms_) due.push_back(&request);
  }
  std::ranges::stable_sort(due, {},
                           [&](const forge::PullRequest* each) { return seen_[each->number].due_ms; });
  due.resize(std::min(due.size(), kPullsPerLook));
  for (const forge::PullRequest* request : due) {
    const Result<std::int64_t> again = consider(*request);
    if (!again.ok()) note_problem(request->number, again.error());
    Seen& seen = seen_[request->number];
    seen.due_ms = again.ok() && now_ms_ - seen.first_ms > kPullLagMs ? *again : now_ms_;
  }
}

Result<std::int64_t> WatchedPulls::consider(const forge::PullRequest& request) {
  constexpr std::int64_t kNever = INT64_MAX;
  Value::List& reviews = trigger_.reviews;
  EZ_ASSIGN(const std::string account, project_->connection().account());
  EZ_ASSIGN(const auto comments, project_->request_comments(request.number));
  EZ_ASSIGN(const std::string command, new_command(comments, account));
  const auto is_its = [&](const Value& review) { return review.int_or("number", 0) == request.number; };
  const auto last = std::find_if(reviews.rbegin(), reviews.rend(), is_its);
  const bool is_current = last != reviews.rend() && text_at(*last, "version") == review_version(request) &&
                          text_at(*last, "state") != "withdrawn";
  if (command.empty()) {
    const bool is_own = request.author == account && has_frame(request.body);  // its run has judged it
    if (is_current || request.draft || is_own || is_reported(request, comments, account)) return kNever;
    EZ_ASSIGN(const bool trusted, trusts({request.author, request.author_id}));
    if (!trusted || std::ranges::count_if(reviews, is_its) >= kUnaskedReviewsPerPull) {
      EZ_TRY(say_waiting(request, "Waits for a maintainer to comment /ez review"));
      return kNever;
    }
  }
  if (std::ssize(reviews) >= trigger_.source.int_or("per_day", forge::kUsualReviewsPerDay)) {
    EZ_TRY(say_waiting(request, "Waits: the daily limit of reviews is reached"));
    return reviews.front().int_or("at_ms", 0) + kReviewKeptMs;
  }
  EZ_TRY(ports_.authorizer.audit().record(
      {.principal = "ez",
       .action = "trigger.fire",
       .resource = "trigger/" + trigger_.name,
       .name_space = trigger_.name_space,
       .details = Value::Map{{"pull_request", request.url}, {"commit", request.head}}}));
  if (last != reviews.rend() && is_review_under_way(*last)) EZ_TRY(withdraw(*last));
  Value::List more = reviews;
  more.emplace_back(Value::Map{{"number", request.number},
                               {"key", to_base64url(security::random_bytes(12))},
                               {"version", review_version(request)},
                               {"command", command},
                               {"at_ms", now_ms_},
                               {"state", "new"}});
  EZ_TRY(trigger_.keep(more));
  reviews = std::move(more);
  return kNever;
}

Result<std::string> WatchedPulls::new_command(const std::vector<forge::Comment>& comments,
                                              const std::string& account) {
  const std::int64_t since_ms =
      std::max(now_ms_ - kCommandAgeMs, forge::time_at(trigger_.source, "since") / 1000 * 1000);
  std::set<std::string> authors;
  for (auto at = comments.rbegin(); at != comments.rend() && authors.size() < kMaxCommandAuthors; ++at) {
    const bool asks = strip(at->text) == "/ez review" && at->path.empty() && !at->id.starts_with("review-");
    if (at->created_ms < since_ms || (!asks && finding_dismissed_by(*at, comments, account).empty()))
      continue;
    const auto has_used = [&](const Value& review) { return text_at(review, "command") == at->id; };
    if (std::ranges::any_of(trigger_.reviews, has_used)) break;
    if (!authors.insert(at->author.login).second) continue;
    EZ_ASSIGN(const bool trusted, trusts(at->author));
    if (trusted) return at->id;
  }
  return std::string();
}

Result<std::string> WatchedPulls::dismissed_findings(const forge::PullRequest& request) const {
  EZ_ASSIGN(const std::string account, project_->connection().account());
  EZ_ASSIGN(const auto comments, project_->request_comments(request.number));
  std::map<std::string, bool> trusted;
  std::string keys;
  for (const forge::Comment& comment : comments) {
    const std::string key = finding_dismissed_by(comment, comments, account);
    if (key.empty()) continue;
    if (!trusted.contains(comment.author.login) && trusted.size() < kMaxCommandAuthors) {
      EZ_ASSIGN(trusted[comment.author.login], trusts(comment.author));
    }
    const auto author = trusted.find(comment.author.login);
    if (author != trusted.end() && author->second && keys.find(key) == keys.npos) keys += key + " ";
  }
  return keys;
}

Result<bool> WatchedPulls::trusts(const forge::Person& person) const {
  return forge::is_trusted(*project_, person, texts_at(trigger_.source, "allow"));
}

// Never over a verdict: anybody can propose a commit that another pull request has too.
Status WatchedPulls::say_waiting(const forge::PullRequest& request, const std::string& why) {
  EZ_ASSIGN(const auto known, project_->request_statuses(request.number, request.head));
  const std::string name(kReviewStatus);
  if (std::ranges::count(known, name, &forge::CommitStatus::name) > 0) return {};
  return project_->set_request_status(request.number, request.head, {name, false, why, "", "", true});
}

Status WatchedPulls::advance(Value& review, const std::map<std::string, RunId>& live) {
  const std::string key = text_at(review, "key");
  EZ_ASSIGN(const forge::PullRequest request, project_->request(review.int_or("number", 0)));
  if (request.state != "open" || review_version(request) != text_at(review, "version"))
    return withdraw(review);
  if (text_at(review, "state") == "new") {
    EZ_ASSIGN(const bool trusted,
              request.from_fork ? Result<bool>(false) : trusts({request.author, request.author_id}));
    EZ_ASSIGN(Value event, review_event(ports_, trigger_.name_space, *project_, request, key, trusted));
    EZ_ASSIGN(const std::string dismissed, dismissed_findings(request));
    event.set("dismissed", dismissed);
    EZ_TRY(trigger_.emit(key, std::move(event)));
    return enter(review, "sent");
  }
  RunId id = live.contains(key) ? live.at(key) : RunId{static_cast<std::uint64_t>(review.int_or("run", 0))};
  if (!id.valid()) {
    EZ_ASSIGN(id, ended_review(ports_, trigger_.name_space, key));
  }
  if (!id.valid()) return {};  // the trigger is paused, or its condition is false
  EZ_ASSIGN(const Cow<core::Run> run, ports_.find_run(id));
  if (core::is_terminal(run->state)) {
    EZ_TRY(report_review(ports_, *project_, request, *run));
    return enter(review, "reported");
  }
  if (text_at(review, "state") == "running") return {};
  EZ_TRY(project_->set_request_status(
      request.number, request.head,
      {std::string(kReviewStatus), false, "Reviewing", ports_.link_to(*run), "", true}));
  review.set("head", request.head);
  review.set("run", static_cast<std::int64_t>(id.value));
  return enter(review, "running");
}

// look() then cancels its run.
Status WatchedPulls::withdraw(Value& review) {
  seen_[review.int_or("number", 0)].due_ms = now_ms_;
  EZ_TRY(enter(review, "withdrawn"));  // first, so that a forge that refuses keeps no run going
  const std::string head = text_at(review, "head"), name(kReviewStatus);
  if (head.empty()) return {};  // it has set no status
  const std::int64_t number = review.int_or("number", 0);
  EZ_ASSIGN(const auto known, project_->request_statuses(number, head));
  const auto status = std::ranges::find(known, name, &forge::CommitStatus::name);
  if (status == known.end() || !status->pending) return {};
  return project_->set_request_status(number, head,
                                      {name, true, "Not checked: the review was cancelled", status->url, ""});
}

Status WatchedPulls::enter(Value& review, std::string_view state) {
  review.set("state", state);
  return trigger_.keep(trigger_.reviews);
}

void WatchedPulls::note_problem(std::int64_t number, const Error& error) {
  problem_ = "pull request " + std::to_string(number) + ": " + error.to_string();
}

}  // namespace ez::teamwork
