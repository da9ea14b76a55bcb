#include "teamwork/intake/intake.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/base64.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/untrusted.h"
#include "orchestration/issue_labels.h"
#include "orchestration/time/cadence.h"
#include "queue/embedded/embedded_bus.h"
#include "queue/wait_for.h"
#include "security/crypto/primitives.h"
#include "security/forge_login.h"
#include "security/token_file.h"
#include "storage/blob_store.h"
#include "teamwork/intake/issue_comments.h"
#include "teamwork/intake/issue_pictures.h"
#include "teamwork/markdown.h"
#include "teamwork/reviews/watched_pulls.h"
#include "teamwork/setup/registry.h"
#include "teamwork/setup/trackers.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kRememberedEvents = 1'000;
constexpr std::int64_t kIssuesWithKeptPictures = 100;  // of a trigger
constexpr std::int64_t kPicturePatienceMs = 120'000;
constexpr std::int64_t kSettleMs = 5'000;  // forges tell times to the second, and their lists lag
constexpr std::int64_t kCatchUpMs = 24 * 3'600'000;
constexpr std::string_view kEventSignature = "forge-signature";  // a header

std::string cursor_key(const std::string& name_space, const std::string& name) {
  return "forge/" + name_space + "/" + name + "/cursor";
}

std::string event_signature(const Value& cursor, const queue::Message& event) {
  return to_base64url(security::hmac_sha256(text_at(cursor, "key"), event.id + "\n" + event.payload));
}

// A tracker's search may show a change only some time after its webhook, so two more looks follow.
std::int64_t pause_after_webhook_ms(std::int64_t age_ms) {
  return age_ms < 2'000 ? 2'000 : age_ms < 15'000 ? 15'000 : INT64_MAX;
}

Result<Value> read_ticket_states(const Value& given) {
  if (given.is_null()) return given;
  Fields fields(given, "forge.states");
  for (const std::string_view stage : kTicketStages) (void)fields.line(stage, 200);
  if (const Status done = fields.done(); !done.ok())
    return Error(done.error().code(), done.error().message(),
                 "The stages are started, review, done and failed.");
  return given;
}

}  // namespace

class Intake::Watch {
 public:
  Watch(Intake& owner, std::string key) : owner_(owner), key_(std::move(key)), pulls_(owner.ports_) {}

  Jobs::Pause turn() {
    {
      const std::lock_guard lock(owner_.mutex_);
      const auto entry = owner_.entries_.find(key_);
      trigger_ = entry == owner_.entries_.end() ? ForgeTrigger() : entry->second.trigger;
      webhook_ms_ = entry == owner_.entries_.end() ? 0 : entry->second.webhook_ms;
    }
    if (trigger_.source.is_null()) return forget().ok() ? Jobs::Pause() : backoff_.failed();
    const Result<std::int64_t> pause_ms = look();
    if (pause_ms.ok()) backoff_ = {};
    view_.set("problem", pause_ms.ok() ? Value() : Value(pause_ms.error().to_string()));
    if (pause_ms.ok()) view_.set("looked_at", format_time(system_clock().now_ms()));
    const std::lock_guard lock(owner_.mutex_);
    if (const auto entry = owner_.entries_.find(key_); entry != owner_.entries_.end()) {
      entry->second.view = view_;
      entry->second.pull_problem = setting("on") == "pull_request" ? pulls_.problem() : "";
    }
    return pause_ms.ok() ? Jobs::Pause(*pause_ms) : backoff_.failed();
  }

 private:
  struct Seen {
    std::int64_t updated_ms = 0;
    std::int64_t first_ms = 0;  // when it was first seen so
    bool settled = false;
  };

  [[nodiscard]] std::string setting(std::string_view key) const { return text_at(trigger_.source, key); }

  [[nodiscard]] Result<std::unique_ptr<forge::Project>> repository() const {
    return owner_.ports_.forges.project(trigger_.name_space, setting("repository"));
  }

  Result<std::int64_t> look() {
    const std::int64_t webhook_age_ms = system_clock().now_ms() - webhook_ms_;
    if (setting("tracker").empty()) {
      EZ_ASSIGN(project_, repository());
    } else {
      EZ_ASSIGN(project_, owner_.ports_.forges.tracker(trigger_.name_space, setting("tracker")));
    }
    EZ_TRY(owner_.ports_.registry->check_outbound(project_->settings().url));
    cursor_ = Value::Map{{"since", setting("since")}};
    for (const auto& [key, text] : owner_.bus_.settings(key_)) {
      if (const auto kept = parse_json(text); kept.ok() && text_at(*kept, "since") == setting("since"))
        cursor_ = *kept;
    }
    if (setting("on") == "schedule") return look_at_clock();
    if (setting("on") == "pull_request") return look_at_pulls();
    EZ_TRY(setting("on") == "push" ? look_at_branch() : look_at_issues());
    return std::min(project_->settings().poll_ms, pause_after_webhook_ms(webhook_age_ms));
  }

  Status keep(const Value& cursor) {
    const std::string text = cursor.is_null() ? "" : to_json(cursor);
    EZ_TRY(queue::wait_for<bool>([&](auto done) { owner_.bus_.set(key_, text, done); }));
    return {};
  }

  [[nodiscard]] std::string picture_owner(std::int64_t count) const {
    return key_ + "/pictures/" + std::to_string(count % kIssuesWithKeptPictures);
  }

  // In place of those of the oldest issue that had some.
  Status keep_pictures(const std::vector<std::string>& hashes) {
    if (hashes.empty()) return {};
    const std::int64_t count = cursor_.int_or("pictured", 0);
    EZ_TRY(owner_.ports_.blobs.drop_owner(picture_owner(count)));
    cursor_.set("pictured", count + 1);
    return owner_.ports_.blobs.add_refs(picture_owner(count), hashes);
  }

  Status forget() {
    std::vector<std::string> owners;
    for (std::int64_t i = 0; i < kIssuesWithKeptPictures; ++i) owners.push_back(picture_owner(i));
    EZ_TRY(owner_.ports_.blobs.drop_owners(owners));
    return keep({});
  }

  Status emit(const std::string& id, Value event) {
    event.set("on", setting("on"));
    event.set("repository", project_->tracker() == nullptr ? project_->url() : setting("repository"));
    queue::Message message;
    message.id = setting("since") + "/" + id;
    message.topic = (trigger_.name_space == "default" ? "" : trigger_.name_space + "/") + trigger_.topic;
    message.payload = to_json(event);
    if (text_at(cursor_, "key").empty()) {
      cursor_.set("key", to_base64url(security::random_bytes(32)));
      EZ_TRY(keep(cursor_));
    }
    message.headers.emplace_back(kEventSignature, event_signature(cursor_, message));
    EZ_TRY(queue::publish_and_wait(owner_.bus_, std::move(message)));
    return {};
  }

  Result<Value> branch_event() {
    EZ_ASSIGN(const auto code, repository());
    EZ_ASSIGN(const std::string branch,
              setting("branch").empty() ? code->default_branch() : setting("branch"));
    EZ_ASSIGN(const std::string commit, code->branch_head(branch));
    return Value(Value::Map{{"branch", branch}, {"commit", commit}});
  }

  Status look_at_branch() {
    EZ_ASSIGN(Value event, branch_event());
    const std::string before = text_at(cursor_, "commit");
    const std::string commit = text_at(event, "commit");
    if (commit == before) return {};
    event.set("before", before);
    if (!before.empty()) EZ_TRY(emit(text_at(cursor_, "pushes") + "/" + commit, event));
    cursor_.set("commit", commit);
    cursor_.set("pushes", cursor_.int_or("pushes", 0) + 1);
    return keep(cursor_);
  }

  // Of ticks that were missed, the last one counts.
  Result<std::int64_t> look_at_clock() {
    EZ_ASSIGN(const auto cadence, orchestration::Cadence::parse(setting("cron")));
    const std::int64_t now = system_clock().now_ms();
    const std::int64_t done =
        std::max(cursor_.int_or("tick", forge::time_at(cursor_, "since")), now - kCatchUpMs);
    std::int64_t tick = done;
    while (const auto next = cadence.next_ms(tick, now, {})) tick = *next;
    if (tick != done) {
      EZ_ASSIGN(Value event, branch_event());
      event.set("at", format_time(tick));
      EZ_TRY(emit(std::to_string(tick), event));
      cursor_.set("tick", tick);
      EZ_TRY(keep(cursor_));
    }
    return cadence.next_ms(now, now + 60'000, {}).value_or(now + 60'000) - now;
  }

  Result<std::int64_t> look_at_pulls() {
    const auto keep_reviews = [this](const Value::List& reviews) {
      cursor_.set("reviews", reviews);
      return keep(cursor_);
    };
    return pulls_.look({trigger_.name_space, trigger_.name, trigger_.source, list_at(cursor_, "reviews"),
                        keep_reviews, std::bind_front(&Watch::emit, this)});
  }

  Status look_at_issues() {
    const forge::IssueFilter filter{setting("label"), setting("assignee"), setting("state")};
    forge::Tracker* const tracker = project_->tracker();
    if (tracker != nullptr) EZ_TRY(tracker->connection().account());  // refuses another workspace's token
    EZ_ASSIGN(const auto issues, project_->issues(filter));
    IssueListing listing{setting(tracker == nullptr ? "repository" : "tracker"), filter,
                         texts_at(trigger_.source, "allow"), forge::time_at(cursor_, "since")};
    if (tracker != nullptr && !filter.state.empty()) {
      // A ticket leaves the state that started its run.
      EZ_ASSIGN(const auto worked_on,
                tracker->issues_among(owner_.runs_.numbers(trigger_.name_space, trigger_.name)));
      for (const forge::Issue& issue : worked_on) {
        if (issue.open && !issue.moved && !issue.restricted)
          listing.issues[issue.number] = {issue.updated_ms, issue.comments};
      }
    }
    for (const forge::Issue& issue : issues) {
      if (!issue.restricted) listing.issues[issue.number] = {issue.updated_ms, issue.comments};
    }
    owner_.runs_.listed(trigger_.name_space, trigger_.name,
                        std::make_shared<IssueListing>(std::move(listing)));
    const std::int64_t since = forge::time_at(cursor_, "since") / 1000 * 1000;
    const std::int64_t now = system_clock().now_ms();
    std::erase_if(seen_, [&](const auto& entry) {
      return std::ranges::count(issues, entry.first, &forge::Issue::number) == 0;
    });
    for (auto issue = issues.rbegin(); issue != issues.rend(); ++issue) {
      if (issue->updated_ms < since) continue;
      Seen& seen = seen_[issue->number];
      if (seen.updated_ms != issue->updated_ms) seen = {issue->updated_ms, now, false};
      if (seen.settled) continue;
      EZ_ASSIGN(const forge::IssueEvent event, project_->issue_event(issue->number, filter));
      if (event.at_ms >= since) EZ_TRY(take(*issue, event));
      seen.settled = event.id != 0 && now - seen.first_ms > kSettleMs;
    }
    return {};
  }

  Status take(const forge::Issue& issue, const forge::IssueEvent& event) {
    Value::List handled = list_at(cursor_, "events");
    if (event.id <= cursor_.int_or("forgotten", 0) || std::ranges::count(handled, Value(event.id)) > 0)
      return {};
    const std::vector<std::string> allowed = texts_at(trigger_.source, "allow");
    EZ_ASSIGN(const bool is_entitled, forge::is_trusted(*project_, event.actor, allowed));
    const bool may = is_entitled && !event.restricted;
    EZ_TRY(owner_.ports_.authorizer.audit().record(
        {.principal = security::forge_principal(project_->settings().name, event.actor.login),
         .action = "trigger.fire",
         .resource = "trigger/" + trigger_.name,
         .name_space = trigger_.name_space,
         .allowed = may,
         .details = Value::Map{{"issue", issue.url}}}));
    if (may) {
      // Others than its author can edit a ticket and attach files.
      EZ_ASSIGN(const bool trusted, project_->tracker() != nullptr
                                        ? Result<bool>(false)
                                        : forge::is_trusted(*project_, issue.author, allowed));
      const bool may_wait = system_clock().now_ms() - seen_[issue.number].first_ms < kPicturePatienceMs;
      EZ_ASSIGN(const IssuePictures pictures,
                fetch_issue_pictures(owner_.ports_, *project_, issue, may_wait));
      Value shown = issue_value(issue, trusted, pictures);
      if (!issue.key.empty()) shown.set("key", issue.key);
      // Comments that cannot be read hold no run back: they follow as messages.
      if (const Status added = add_comments(shown, allowed); !added.ok() && added.error().retry() && may_wait)
        return added;
      EZ_TRY(keep_pictures(pictures.hashes));
      EZ_TRY(emit(
          std::to_string(event.id),
          Value::Map{{"forge", project_->settings().name}, {"actor", event.actor.login}, {"issue", shown}}));
    } else {
      if (is_entitled) EZ_TRY(explain_restriction(issue, event));
      view_.set("refused", view_.int_or("refused", 0) + 1);
      view_.set("last_refused", single_line(event.actor.shown(), 100) + " at " + issue.url +
                                    (is_entitled ? ": the ticket has a security level" : ""));
    }
    handled.emplace_back(event.id);
    std::ranges::sort(handled, {}, &Value::as_int);
    if (handled.size() > kRememberedEvents) {
      cursor_.set("forgotten", handled.front());
      handled.erase(handled.begin());
    }
    cursor_.set("events", handled);
    return keep(cursor_);
  }

  // A comment that the tracker refuses holds no other ticket back.
  Status explain_restriction(const forge::Issue& issue, const forge::IssueEvent& event) {
    const std::string key = "restricted " + std::to_string(event.id);
    EZ_ASSIGN(const std::string account, project_->connection().account());
    const auto comments = project_->issue_comments(issue.number);
    if (comments.ok() && has_mark(*comments, account, key)) return {};
    const std::string text =
        "ez does not work on a ticket with a security level, because its text could get into a pull request. "
        "Remove the level and start the work again, or file a ticket without one.";
    const Status sent = comments.ok() ? project_->comment_on_issue(issue.number, with_mark(text, key))
                                      : Status(comments.error());
    return sent.ok() || sent.error().retry() ? sent : Status();
  }

  Status add_comments(Value& issue, const std::vector<std::string>& allowed) {
    EZ_ASSIGN(const auto all, project_->issue_comments(issue.int_or("number", 0)));
    EZ_ASSIGN(const auto comments, people_comments(*project_, all, "", allowed));
    Value::List shown;
    for (const IssueComment& each : comments)
      shown.emplace_back(Value::Map{{"author", each.author}, {"trusted", each.trusted}, {"text", each.text}});
    issue.set("comments", std::move(shown));
    issue.set("last_comment", comments_end(all));
    return {};
  }

  static Value issue_value(const forge::Issue& issue, bool trusted, const IssuePictures& pictures) {
    const auto framed = [&](const std::string& given, const std::string& end = {}) {
      const std::string text = without_picture_paths(text_start(given, 64 * 1024)) + end;
      return trusted ? text : mark_untrusted(text, "an issue by " + single_line(issue.author.shown(), 100));
    };
    return Value::Map{{"number", issue.number},
                      {"url", issue.url},
                      {"author", issue.author.login},
                      {"trusted", trusted},
                      {"labels", issue.labels},
                      {"title", framed(issue.title)},
                      {"body", framed(issue.body, pictures.text)},
                      {"comments", Value::List()},
                      {"pictures", pictures.paths}};
  }

  Intake& owner_;
  const std::string key_;
  WatchedPulls pulls_;
  ForgeTrigger trigger_;
  std::unique_ptr<forge::IssueSource> project_;
  std::int64_t webhook_ms_ = 0;
  Value cursor_;
  Value view_;
  std::map<std::int64_t, Seen> seen_;  // by number of the issue
  Backoff backoff_;
};

Result<Value> Intake::read_source(const std::string& name_space, const Value& given,
                                  const Value& before) const {
  Fields fields(given, "forge");
  const std::string tickets = fields.line("tracker", 500);
  const std::string address =
      tickets.empty() ? fields.need_line("repository", 500) : fields.line("repository", 500);
  const std::string on = fields.need_line("on", 20);
  const bool of_issues = on == "label" || on == "assignment" || on == "state";
  const bool of_pulls = on == "pull_request";
  if (!of_issues && !of_pulls && on != "push" && on != "schedule")
    fields.fail("on", "must be label, assignment, state, pull_request, push or schedule");
  if (!tickets.empty() && !of_issues) fields.fail("tracker", "has no meaning on " + on);
  EZ_ASSIGN(const Value states, read_ticket_states(fields.any("states")));
  if (tickets.empty() && (on == "state" || !states.is_null()))
    fields.fail("tracker", "is missing: only tickets have states");
  Value source(Value::Map{{"on", on}});
  const auto read = [&](std::string_view key, bool needed, bool possible) {
    const std::string text = needed ? fields.need_line(key, 200) : fields.line(key, 200);
    if (text.empty()) return;
    if (!needed && !possible) fields.fail(key, "has no meaning on " + on);
    source.set(key, text);
  };
  read("label", on == "label", false);
  read("assignee", on == "assignment", false);
  read("state", on == "state", false);
  read("cron", on == "schedule", false);
  read("branch", false, !of_issues && !of_pulls);
  if (of_pulls)
    source.set("per_day", fields.number("per_day", forge::kUsualReviewsPerDay, 1, forge::kMaxReviewsPerDay));
  const std::vector<std::string> allow = fields.lines("allow", 200, 100);
  if (!allow.empty() && !of_issues && !of_pulls) fields.fail("allow", "has no meaning on " + on);
  if (text_at(source, "label").find(',') != std::string::npos)
    fields.fail("label", "is one label, without a comma");
  (void)fields.any("since");  // of a trigger that is sent back as it was shown
  EZ_TRY(fields.done());
  if (on == "schedule") EZ_TRY(orchestration::Cadence::parse(text_at(source, "cron")));
  source.set("repository", "");
  if (!address.empty()) {
    EZ_ASSIGN(const auto project, ports_.forges.project(name_space, address));
    source.set("repository", project->url());
  }
  if (!tickets.empty()) {
    EZ_ASSIGN(const auto tracker, ports_.forges.tracker(name_space, tickets));
    source.set("tracker", tracker->url());
    if (!states.is_null()) source.set("states", states);
  }
  const auto same = [&](std::string_view key) { return text_at(source, key) == text_at(before, key); };
  const bool goes_on = same("repository") && same("on") && same("label") && same("assignee") &&
                       same("branch") && same("cron") && same("tracker") && same("state");
  source.set("since", goes_on ? text_at(before, "since") : format_time(system_clock().now_ms()));
  source.set("allow", Value::List(allow.begin(), allow.end()));
  return source;
}

Result<Value> Intake::resolve_source(const ForgeTrigger& trigger) const {
  for (const std::string_view key : {"repository", "tracker"}) {
    if (const std::string url = text_at(trigger.source, key); !url.empty())
      EZ_TRY(ports_.registry->check_outbound(url));
  }
  if (trigger.source.find("tracker") == nullptr) return trigger.source;
  EZ_ASSIGN(const auto tracker,
            ports_.forges.tracker(trigger.name_space, text_at(trigger.source, "tracker")));
  EZ_ASSIGN(const Value resolved, resolve_ticket_source(*tracker, trigger.source));
  return read_source(trigger.name_space, resolved, source_of(trigger.name_space, trigger.name));
}

Value Intake::source_of(const std::string& name_space, const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto entry = entries_.find(cursor_key(name_space, name));
  return entry == entries_.end() ? Value() : entry->second.trigger.source;
}

void Intake::tracker_changed(const std::string& url) {
  const std::int64_t now = system_clock().now_ms();
  const std::lock_guard lock(mutex_);
  for (auto& [key, entry] : entries_) {
    const std::string watched = text_at(entry.trigger.source, "tracker");
    if (url.ends_with('/') ? !watched.starts_with(url) : watched != url) continue;
    // A bulk edit sends one for each ticket, and the look that follows the first sees them all.
    const bool is_burst = now - std::exchange(entry.webhook_ms, now) < 1'000;
    if (!is_burst && text_at(entry.view, "problem").empty()) jobs_.wake(key);
  }
}

void Intake::watch(const ForgeTrigger& trigger) {
  const std::string key = cursor_key(trigger.name_space, trigger.name);
  const std::lock_guard lock(mutex_);
  runs_.listed(trigger.name_space, trigger.name, nullptr);
  if (trigger.source.is_null() && entries_.erase(key) == 0) return;
  if (!trigger.source.is_null()) entries_[key].trigger = trigger;
  if (!jobs_.wake(key)) jobs_.add(key, [one = std::make_shared<Watch>(*this, key)] { return one->turn(); });
}

void Intake::repository_changed(const std::string& url, bool only_pulls) {
  const std::lock_guard lock(mutex_);
  for (const auto& [key, entry] : entries_) {
    if (only_pulls && text_at(entry.trigger.source, "on") != "pull_request") continue;
    const bool backs_off = !text_at(entry.view, "problem").empty();
    if (!backs_off && entry.trigger.source.find("tracker") == nullptr &&
        lower(text_at(entry.trigger.source, "repository")) == lower(url))
      jobs_.wake(key);
  }
}

void Intake::finished(const core::Run& run) {
  const std::string* trigger = orchestration::find_label(run.get_labels(), orchestration::kTriggerLabel);
  if (trigger != nullptr &&
      orchestration::find_label(run.get_labels(), orchestration::kReviewLabel) != nullptr)
    jobs_.wake(cursor_key(run.workflow->namespace_name, *trigger));
}

std::optional<Asker> Intake::asker_of(const std::string& name_space, const std::string& name,
                                      const queue::Message& event) const {
  const auto kept = bus_.settings(cursor_key(name_space, name));
  const auto cursor = parse_json(kept.empty() ? "" : kept.front().second);
  const auto payload = parse_json(event.payload);
  if (!cursor.ok() || !payload.ok() || text_at(*cursor, "key").empty()) return std::nullopt;
  for (const auto& [header, value] : event.headers) {
    if (header == kEventSignature && security::same_secret(value, event_signature(*cursor, event)))
      return Asker{text_at(*payload, "forge"), text_at(*payload, "actor")};
  }
  return std::nullopt;
}

Value Intake::view(const std::string& name_space, const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto entry = entries_.find(cursor_key(name_space, name));
  Value out = entry == entries_.end() ? Value(Value::Map{}) : entry->second.view;
  std::string of_run = runs_.problem(name_space, name);
  if (of_run.empty() && entry != entries_.end()) of_run = entry->second.pull_problem;
  if (!of_run.empty() && text_at(out, "problem").empty()) out.set("problem", of_run);
  return out;
}

}  // namespace ez::teamwork
