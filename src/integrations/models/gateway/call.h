// Call: one call of a model on its way through the gateway. Internal to gateway/.
//
//   begin ─ money ─▶ go ─ next ─▶ attempt ─┬─ answer / stream to its end ──▶ over
//                          ▲               ├─ failed before the first byte ─▶ retry (back to next) or over
//                          └── wait ◀──────┘  failed after it: the stream ends with an error ──▶ over
//
// Each attempt is a Leg (hedge.cc). While no answer has begun, a second leg may be sent after it to another
// key or provider; the first whose answer begins leads, the other is broken off and counted like any broken
// call.
//
// Threads. begin() runs on its caller's thread; from go() on everything runs on the HTTP client's thread.
// cancel() and drained() come from any.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/dialect/provider_error.h"
#include "models/dialect/stream.h"
#include "models/dialect/stream_mender.h"
#include "models/gateway/core.h"
#include "models/gateway/cost_bound.h"
#include "models/gateway/gatherer.h"
#include "models/gateway/plan.h"

namespace ez::models {

class Call final : public CallHandle, public std::enable_shared_from_this<Call> {
 public:
  Call(Gateway::Core& core, CallRequest request, std::shared_ptr<CallClient> client);

  void begin();
  // Repeats a request without output, so that its provider keeps the prompt in the cache.
  static void refresh(Gateway::Core& core, const WarmPrompt& prompt);
  void fail_at_stop();
  void cancel() override;
  void drained() override;

 private:
  struct Attempt {
    std::size_t target = 0;
    std::size_t key = 0;
    std::int64_t begin_us = 0;
  };
  class Leg;

  // The answer of the leg that leads, as an http::StreamSink gets it.
  void head(int status, http::HeaderList headers);
  [[nodiscard]] bool body(std::string_view bytes);
  void ended(http::CallEnd end, const std::string& detail);

  // hedge.cc: the legs of an attempt.
  void launch(Attempt attempt, Rendered rendered, bool is_hedge);
  void hedge(std::uint32_t attempt);
  [[nodiscard]] bool may_hedge(std::uint32_t attempt) const;
  [[nodiscard]] bool send_hedge();
  void lead(Leg& leg);
  void drop(Leg& leg, http::CallEnd end, const std::string& detail);
  void settle_leg(const Leg& leg, http::CallEnd end);

  // reservation.cc: money.
  void reserve();
  void ask_room();
  void ask_room_later();
  void fit_into(const Room& room);
  void draw(const Reservation& wanted);
  void drawn(const Reservation& wanted, const Status& status);
  void not_reserved(const Error& error);
  void join_queue();
  void leave_queue();
  void release();

  // refresh.cc: the provider's cache of an idle conversation.
  [[nodiscard]] std::string agent_name() const;
  void keep_warm(const Usage& usage);

  // call.cc: keys, retries.
  void go();
  void next();
  void send(std::size_t target, std::size_t key);
  void retry(const ProviderError& error);
  void wait(std::int64_t ms);
  void settle(UsageSum sum);
  void burn();
  void conclude(std::string_view outcome);
  void fail(ProviderError error);
  void note_outage(const ProviderError* error);  // null: the call was answered
  void lease_over();
  void stop_upstream();
  [[nodiscard]] bool broken_off() const { return cancelled_.load() || over_.load(); }
  [[nodiscard]] PlannedTarget& target() { return plan_.targets[attempt_.target]; }
  [[nodiscard]] UsageKey usage_key();
  [[nodiscard]] std::int64_t now_ms() { return core_.clock.now_ms(); }
  [[nodiscard]] std::int64_t steady_ms() { return core_.clock.monotonic_us() / 1'000; }

  // probes.cc: addresses that have lost a paid call.
  [[nodiscard]] const std::string& address_of(std::size_t target, std::size_t key) const;
  [[nodiscard]] bool risks_money(std::size_t target) const;
  // Adds the keys at such addresses to `skip`. When to ask again; 0: there are none.
  std::int64_t skip_silent(std::size_t target, std::vector<bool>& skip);
  void send_free_probe(std::size_t target, std::size_t key);
  [[nodiscard]] bool send_small_probe(std::size_t target, std::size_t key);
  void note_reachability(const Attempt& attempt, const UsageSum& sum);

  // refusals.cc: members that a provider refuses by name.
  [[nodiscard]] std::string refusal_key(std::size_t target) const;
  [[nodiscard]] http::HeaderList leave_out_refused(std::size_t target, Rendered& rendered);
  [[nodiscard]] bool learn_refusal(const ProviderError& error);
  void remember_refusals();
  // The same for models that take no images.
  void recall_refused_images();
  [[nodiscard]] bool learn_refused_images(const ProviderError& error);

  // replay.cc: recordings in place of providers.
  [[nodiscard]] bool replayed();
  void give_replay(const RecordedAnswer& recorded, UsageSum sum);
  void record();
  [[nodiscard]] RecordedRequest recorded_request() const;

  // answer.cc: what comes back.
  void answered();
  void streamed(http::CallEnd end, const std::string& detail);
  [[nodiscard]] bool gather(std::string_view bytes);
  void gathered(http::CallEnd end, const std::string& detail);
  void broken(http::CallEnd end, const std::string& detail);
  void give_answer(std::string body, std::string_view content_type);
  void give_as_stream(const ChatAnswer& answer);
  [[nodiscard]] bool pass(std::string_view bytes);
  [[nodiscard]] bool translate(std::string_view bytes);
  StreamWriter& writer();
  void write_events(const std::vector<ChatEvent>& events, std::string& out);
  [[nodiscard]] bool forward(std::string_view bytes);
  void begin_stream();
  void begin_client();
  void begin_watch();
  void watch_silence();
  void sign_of_life();
  void finish_stream(std::string_view outcome);
  [[nodiscard]] const StreamSummary* summary() const;
  [[nodiscard]] UsageSum sum_of(const Usage& usage);
  void settle_answer(const Usage& usage);
  void settle_stream(const StreamSummary& seen);
  [[nodiscard]] http::HeaderList answer_headers(std::string_view content_type);
  void write_error(const ProviderError& error);

  Gateway::Core& core_;
  const std::shared_ptr<const ProviderSet> providers_;
  CallRequest request_;
  const std::shared_ptr<CallClient> client_;
  Plan plan_;
  std::int64_t begin_us_ = 0;
  std::atomic<bool> cancelled_{false};  // the client has gone
  std::atomic<bool> over_{false};       // the lease has
  std::uint64_t over_id_ = 0;

  // The HTTP client's thread only:
  bool in_queue_ = false;                   // for its budget
  Room room_;                               // as last seen
  std::int64_t most_drawable_ = INT64_MAX;  // after the bank has refused what seemed to fit
  bool is_refresh_ = false;
  bool reserved_ = false;
  bool released_ = false;       // it waits, and the ledger has it with a reservation of nothing
  std::string probed_address_;  // of a small probe
  int burns_ = 0;               // attempts that cost something and gave nothing
  bool concluded_ = false;
  UsageSum settled_;
  std::uint32_t attempts_ = 0;
  std::uint32_t refusals_ = 0;  // attempts that were refused for a member: they do not count
  std::uint32_t queued_ = 0;    // likewise those that met a short rate limit
  std::map<std::size_t, RefusedMembers> refused_;  // by target: what it is sent without
  std::optional<std::size_t> refused_images_;      // the target of which that is to be remembered
  std::int64_t waited_ms_ = 0;
  std::vector<std::vector<bool>> skip_;  // keys not to take any more, by target
  std::optional<ProviderError> last_error_;
  Attempt attempt_;
  std::vector<std::shared_ptr<Leg>> legs_;  // under way, without those that lost; at most two
  http::StreamClient::CallId http_ = 0;     // of the leg that leads
  int status_ = 0;
  http::HeaderList headers_;
  std::string buffer_;       // an answer that is not a stream
  bool is_stream_ = false;   // the answer is one, for the client as well
  bool forwarding_ = false;  // the client got its first byte of an answer
  bool begun_ = false;       // the client's stream, perhaps with signs of life alone
  bool between_events_ = true;
  bool watched_ = false;       // its silence
  std::int64_t spoke_us_ = 0;  // when the client got something
  bool too_large_ = false;
  std::uint64_t received_ = 0;
  std::string pending_;     // for the client, which had no room
  bool finishing_ = false;  // the stream ends once that is sent
  std::string finish_outcome_;
  std::optional<ProviderError> early_error_;  // the stream began with it
  std::optional<RecordedAnswer> recording_;   // what the client got, when it is recorded
  std::vector<std::string> dropped_;          // what the provider was not told
  std::unique_ptr<StreamMeter> meter_;        // same dialect
  std::unique_ptr<StreamMender> mender_;      // same dialect, and it may mislead
  std::unique_ptr<StreamReader> reader_;      // another
  std::unique_ptr<Gatherer> gatherer_;        // a stream that the client did not ask for
  std::unique_ptr<StreamWriter> writer_;
};

// Of the gateway's own calls.
class NoClient final : public CallClient {
 public:
  void answer(int, http::HeaderList, std::string) override {}
  void begin_stream(http::HeaderList) override {}
  bool send(std::string_view) override { return true; }
  void end_stream() override {}
};

// Of two waits, where 0 is none.
[[nodiscard]] inline std::int64_t sooner(std::int64_t a_ms, std::int64_t b_ms) {
  return a_ms == 0 || (b_ms != 0 && b_ms < a_ms) ? b_ms : a_ms;
}

[[nodiscard]] ProviderError error_of(http::CallEnd end, const std::string& detail,
                                     const std::string& provider);

}  // namespace ez::models
