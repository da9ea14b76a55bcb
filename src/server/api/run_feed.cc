// GET /v1/events: the states of all runs that the caller may read, as one stream of server-sent events.
//
//   reset  {}: changes up to here are not told; look up the runs that matter
//   runs   {runs: [{run, namespace, workflow, state, at}]}, in the order of the log; each also has
//          started_by and the present digest of its run (core/run_digest.h)
#include <deque>

#include "api/context.h"
#include "api/follower.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/read_integer.h"
#include "core/run_digest.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxRunFeeds = 256;   // each asks the engine's loop for every run that changes
constexpr std::size_t kFeedPageSize = 256;  // changes of one event
// An older stream tells nothing more. Its reader comes back, and so shows that its credential still holds.
constexpr std::int64_t kFeedLifeUs = 60'000'000;

class RunFeed final : public Follower {
 public:
  RunFeed(Context& context, DeferredPtr caller, std::string name_space, bool only_ends)
      : Follower(context),
        caller_(std::move(caller)),
        name_space_(std::move(name_space)),
        only_ends_(only_ends),
        ends_us_(context.services.clock.monotonic_us() + kFeedLifeUs),
        has_room_(context.run_feeds.fetch_add(1) < kMaxRunFeeds) {}
  ~RunFeed() override { context_.run_feeds.fetch_sub(1); }

  // `after`: the last change that the reader knows. False: too many streams.
  bool start(std::uint64_t after) {
    if (!has_room_) return false;
    const auto subscription = context_.services.engine.events().subscribe(
        RunId{}, after, [weak = weak_from_this()](std::span<const engine::HubEvent> events) {
          if (const auto self = std::static_pointer_cast<RunFeed>(weak.lock())) self->changed(events);
        });
    subscription_ = subscription.number;
    std::lock_guard lock(mutex_);
    if (subscription.gap && !reset_at_) reset_at_ = subscription.newest;
    return subscription_ != 0;
  }

 private:
  struct Entry {
    engine::HubEvent change;
    Cow<core::Run> run;  // null until it is found, and when it has left the history
  };

  [[nodiscard]] bool wanted(const core::RunEvent& event) const {
    return event.task == core::kNoInstance && event.notice == core::RunNotice::kNone &&
           (!only_ends_ || core::is_terminal(static_cast<core::RunState>(event.state)));
  }

  void changed(std::span<const engine::HubEvent> events) {
    bool any = false;
    for (const engine::HubEvent& change : events) {
      if (!wanted(change.event)) continue;
      any = true;
      std::lock_guard lock(mutex_);
      if (changes_.size() == kFollowerEvents) {
        reset_at_ = changes_.back().id;
        changes_.clear();
      }
      changes_.push_back(change);
    }
    if (any) wake();
  }

  std::optional<Event> next() override {
    if (missing_.load() > 0) return std::nullopt;
    if (lookup_failed_.load() || context_.services.clock.monotonic_us() > ends_us_) {
      give_up();
      return std::nullopt;
    }
    if (auto event = event_of(std::exchange(page_, {}))) return event;
    {
      std::lock_guard lock(mutex_);
      if (const auto id = std::exchange(reset_at_, std::nullopt))
        return Event{std::to_string(*id), "reset", "{}", false};
      for (; !changes_.empty() && page_.size() < kFeedPageSize; changes_.pop_front())
        page_.push_back({changes_.front(), {}});
    }
    find_runs();
    return std::nullopt;
  }

  // A change does not say whose run it is.
  void find_runs() {
    missing_.store(page_.size());
    for (std::size_t place = 0; place < page_.size(); ++place) {
      const auto take = [weak = weak_from_this(), place](const Result<Cow<core::Run>>& found) {
        const auto self = std::static_pointer_cast<RunFeed>(weak.lock());
        if (!self) return;
        if (found.ok()) {
          self->page_[place].run = *found;
        } else if (found.error().code() != Code::RunNotFound) {
          self->lookup_failed_.store(true);
        }
        if (self->missing_.fetch_sub(1) == 1) self->wake();
      };
      context_.services.engine.find_run(page_[place].change.event.run, take);
    }
  }

  [[nodiscard]] bool visible(const core::Run& run) const {
    const std::string& home = run.workflow->namespace_name;
    return !run.definition().job.is_preview() && (name_space_ == "*" || name_space_ == home) &&
           caller_->may(security::Permission::kRunRead, home, object_of(run));
  }

  [[nodiscard]] std::optional<Event> event_of(const std::vector<Entry>& page) const {
    std::string runs;
    for (const auto& [change, run] : page) {
      if (!run || !visible(*run)) continue;
      Value entry(Value::Map{{"run", to_text(run->id)},
                             {"namespace", run->workflow->namespace_name},
                             {"workflow", run->definition().name},
                             {"state", core::to_text(static_cast<core::RunState>(change.event.state))},
                             {"at", format_time(change.event.at_ms)},
                             {"started_by", run->principal}});
      core::show_digest(core::run_digest(*run), entry);
      if (!runs.empty()) runs += ',';
      append_json(runs, entry);
    }
    if (runs.empty()) return std::nullopt;
    return Event{std::to_string(page.back().change.id), "runs", "{\"runs\":[" + runs + "]}", false};
  }

  void ended() override { context_.services.engine.events().unsubscribe(subscription_); }

  const DeferredPtr caller_;
  const std::string name_space_;
  const bool only_ends_;
  const std::int64_t ends_us_;
  const bool has_room_;
  std::uint64_t subscription_ = 0;
  std::vector<Entry> page_;              // the render thread's, but for the runs that are missing
  std::atomic<std::size_t> missing_{0};  // runs of the page that the engine still looks for
  std::atomic<bool> lookup_failed_{false};
  std::mutex mutex_;
  // Guarded by mutex_:
  std::deque<engine::HubEvent> changes_;
  std::optional<std::uint64_t> reset_at_;
};

Status follow_all_runs(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "state", "last_event_id"}));
  const std::string* state = request.query.find("state");
  if (state != nullptr && *state != "finished") return Error(Code::RequestInvalid, "state: must be finished");
  std::uint64_t after = UINT64_MAX;
  if (const auto last = http::last_event_id(request); last && !last->empty()) {
    if (!read_integer(*last, after))
      return Error(Code::RequestInvalid, "Last-Event-ID: must be the id of an event of this stream");
  }
  const auto feed =
      std::make_shared<RunFeed>(context, answer, std::string(request.name_space()), state != nullptr);
  if (!feed->start(after)) return overloaded("too many event streams are open");
  answer->responder().header("Cache-Control", "no-store");
  feed->open(std::move(answer->responder()));
  return {};
}

}  // namespace

void add_run_feed_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/events", security::Permission::kRunRead, "Follow all runs", follow_all_runs});
}

}  // namespace ez::api
