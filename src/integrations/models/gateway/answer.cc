// What a call gives back: whole answers, streams, and what is counted for them.
#include <algorithm>

#include "base/display_text.h"
#include "models/dialect/dialect.h"
#include "models/dialect/images.h"
#include "models/dialect/listing.h"
#include "models/gateway/call.h"
#include "telemetry/redact.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxDroppedBytes = 1'000;
constexpr std::size_t kMaxErrorBytes = 64 * 1024;
constexpr std::int64_t kMaxCredibleTokens = 100'000'000;  // far above any model's window
constexpr std::int64_t kMaxTokens = 1'000'000'000'000;    // of one call; more is no figure
constexpr std::chrono::milliseconds kRoomPoll{100};
constexpr std::chrono::milliseconds kLinger{1'000};
constexpr std::uint32_t kMaxSilenceTimers = 1'024;  // more streams than that at once are not watched
// A token has seldom more than a few bytes: a stream with so many more than its limit allows is no answer.
constexpr std::int64_t kBytesPerToken = 64;
constexpr std::int64_t kSpareBytes = 256 * 1024;
constexpr std::int64_t kLeastUsPerToken = 2'000;  // of thinking that a provider does not stream (ADR 290)
// A sign of life sends the headers, which a call that waits for its budget does not know yet.
constexpr std::int64_t kSilencesInQueue = 6;

std::uint64_t tokens(std::int64_t claimed) {
  return static_cast<std::uint64_t>(std::clamp<std::int64_t>(claimed, 0, kMaxTokens));
}

ProviderError invalid(const std::string& provider, const std::string& why) {
  ProviderError error;
  error.kind = ErrorKind::kInvalidAnswer;
  error.message = "the answer of " + provider + " cannot be read: " + why;
  return error;
}

// For a header: at most kMaxDroppedBytes.
std::string joined(const std::vector<std::string>& words) {
  std::string out;
  for (const std::string& word : words) {
    if (out.size() + word.size() > kMaxDroppedBytes) return out + ", ...";
    if (!out.empty()) out += ", ";
    out += word;
  }
  return out;
}

}  // namespace

ProviderError error_of(http::CallEnd end, const std::string& detail, const std::string& provider) {
  ProviderError error;
  switch (end) {
    case http::CallEnd::kFirstByte:
      error.kind = ErrorKind::kTimeout;
      error.message = provider + " did not answer in time (timeouts.first_byte of models.yaml)";
      break;
    case http::CallEnd::kSilence:
      error.kind = ErrorKind::kTimeout;
      error.message = "the answer of " + provider + " stopped coming (timeouts.silence of models.yaml)";
      break;
    case http::CallEnd::kNoConnect:
      error.kind = ErrorKind::kConnection;
      error.message = "no connection to " + provider + ": " + detail;
      break;
    case http::CallEnd::kRefused:
      error.kind = ErrorKind::kOverloaded;
      error.message = "the call was not sent: " + detail;
      break;
    default:
      error.kind = ErrorKind::kConnection;
      error.message = "the connection to " + provider + " broke: " + detail;
      break;
  }
  return error;
}

void Call::head(int status, http::HeaderList headers) {
  status_ = status;
  headers_ = std::move(headers);
  core_.metrics.first_byte(target().provider->name, core_.clock.monotonic_us() - attempt_.begin_us);
  if (risks_money(attempt_.target))
    core_.reachability.heard(address_of(attempt_.target, attempt_.key), attempt_.begin_us / 1'000);
  const auto type = http::find_header(headers_, "content-type");
  const bool events = status / 100 == 2 && type && type->starts_with("text/event-stream");
  if (events && target().stream && !plan_.stream) gatherer_ = std::make_unique<Gatherer>(target().dialect);
  is_stream_ = plan_.stream && events;
  if (!is_stream_) return;
  if (target().dialect == plan_.client) {
    meter_ = StreamMeter::make(plan_.client);
    if (plan_.client != Dialect::kOpenAiResponses) {
      mender_ = std::make_unique<StreamMender>(plan_.client, !plan_.request.stream_usage);
    }
  } else {
    reader_ = StreamReader::make(target().dialect);
  }
}

bool Call::body(std::string_view bytes) {
  if (broken_off() || too_large_ || early_error_) return true;  // it is being ended
  if (!pending_.empty()) {
    if (!client_->send(pending_)) return false;
    pending_.clear();
  }
  received_ += bytes.size();
  const std::uint64_t limit =
      is_stream_ || gatherer_ ? kMaxStreamBytes : (status_ / 100 == 2 ? kMaxAnswerBytes : kMaxErrorBytes);
  if (received_ > limit) {
    // The end of an error's page says nothing that is missed.
    if (status_ / 100 == 2) {
      too_large_ = true;
      core_.http->cancel(http_);
    }
    return true;
  }
  if (!is_stream_ && !gatherer_) {
    buffer_.append(bytes);
    return true;
  }
  const bool room = gatherer_ ? gather(bytes) : meter_ ? pass(bytes) : translate(bytes);
  if (summary()->output_bytes > target().output_upper * kBytesPerToken + kSpareBytes) {
    too_large_ = true;
    core_.http->cancel(http_);
  }
  return room;
}

bool Call::pass(std::string_view bytes) {
  meter_->observe(bytes);
  if (!forwarding_) {
    const StreamSummary& seen = meter_->summary();
    if (seen.failed && seen.output_bytes == 0) {
      early_error_ = meter_->error();
      if (!early_error_) early_error_ = invalid(target().provider->name, "an error without words");
      core_.http->cancel(http_);
      return true;
    }
    begin_stream();
  }
  if (!mender_) return forward(bytes);
  std::string out;
  mender_->pass(bytes, out);
  return forward(out);
}

bool Call::translate(std::string_view bytes) {
  std::vector<ChatEvent> events;
  const Status fed = reader_->feed(bytes, events);
  if (!forwarding_ && !events.empty() && events.front().kind == EventKind::kError) {
    early_error_ = events.front().error;
    core_.http->cancel(http_);
    return true;
  }
  std::string out;
  write_events(events, out);
  if (!fed.ok()) {
    early_error_ = invalid(target().provider->name, fed.error().message());
    core_.http->cancel(http_);
  }
  return forward(out);
}

bool Call::gather(std::string_view bytes) {
  if (gatherer_->summary().finished) return true;
  const Status fed = gatherer_->feed(bytes);
  if (!fed.ok()) early_error_ = invalid(target().provider->name, fed.error().message());
  if (gatherer_->error()) early_error_ = gatherer_->error();
  if (early_error_) core_.http->cancel(http_);
  if (!gatherer_->summary().finished) return true;
  // Some providers keep the connection open after the last event: nobody waits for them.
  (void)core_.http->post_after(kLinger, [&http = *core_.http, id = http_] { http.cancel(id); });
  return true;
}

StreamWriter& Call::writer() {
  if (!writer_)
    writer_ = StreamWriter::make(plan_.client, echo_of(plan_.request), request_.id, now_ms() / 1000);
  return *writer_;
}

void Call::write_events(const std::vector<ChatEvent>& events, std::string& out) {
  if (events.empty()) return;
  if (!forwarding_) begin_stream();
  for (const ChatEvent& event : events) writer().write(event, out);
}

// What has no room waits here; the next piece is then refused, which pauses the upstream.
bool Call::forward(std::string_view bytes) {
  if (bytes.empty()) return true;
  spoke_us_ = core_.clock.monotonic_us();
  between_events_ = bytes.ends_with("\n\n") || bytes.ends_with("\r\n\r\n");
  if (recording_) recording_->chunks.emplace_back(bytes);
  if (cancelled_) return true;
  if (pending_.empty() && client_->send(bytes)) return true;
  pending_.append(bytes);
  // The client says when it has room; where all clients together have none, nobody would.
  auto self = shared_from_this();
  (void)core_.http->post_after(kRoomPoll, [self] { self->drained(); });
  return true;
}

void Call::begin_stream() {
  forwarding_ = true;
  remember_refusals();
  if (recording_) {
    recording_->stream = true;
    recording_->headers = {{"content-type", "text/event-stream; charset=utf-8"}};
  }
  begin_client();
}

void Call::begin_client() {
  if (begun_) return;
  begun_ = true;
  client_->begin_stream(answer_headers("text/event-stream; charset=utf-8"));
}

void Call::begin_watch() {
  if (!plan_.stream || watched_) return;
  spoke_us_ = core_.clock.monotonic_us();
  watch_silence();
}

// A model may think for minutes without a byte; its client would take the silence for a broken connection,
// and ask and pay once more.
void Call::watch_silence() {
  if (core_.silence_timers >= kMaxSilenceTimers) return;
  ++core_.silence_timers;
  watched_ = true;
  (void)core_.http->post_after(core_.longest_silence, [&core = core_, weak = weak_from_this()] {
    --core.silence_timers;
    if (const auto self = weak.lock()) self->sign_of_life();
  });
}

void Call::sign_of_life() {
  if (concluded_ || broken_off()) return;
  watch_silence();
  const std::int64_t now_us = core_.clock.monotonic_us();
  const std::int64_t silences = in_queue_ && !begun_ ? kSilencesInQueue : 1;
  const bool silent = now_us - spoke_us_ >= core_.longest_silence.count() * 1'000 * silences;
  if (!silent || (legs_.empty() && !in_queue_) || !pending_.empty() || !between_events_) return;
  begin_client();
  std::string out;
  writer().keep_alive(out);
  spoke_us_ = now_us;
  if (!out.empty()) (void)client_->send(out);  // no part of a recording; without room none is needed
}

http::HeaderList Call::answer_headers(std::string_view content_type) {
  http::HeaderList out{{"content-type", std::string(content_type)},
                       {"ez-provider", target().provider->name},
                       {"ez-model", target().model}};
  if (plan_.lowered) out.emplace_back("ez-max-tokens", std::to_string(*plan_.lowered));
  if (const auto& price = target().price; price && price->assumed)
    out.emplace_back("ez-price-note", printable(assumed_price_text(*price)));
  if (!dropped_.empty()) out.emplace_back("ez-dropped", joined(dropped_));
  for (const char* name : {"request-id", "x-request-id"}) {
    if (const auto id = http::find_header(headers_, name)) {
      out.emplace_back("ez-provider-request-id", std::string(*id));
      break;
    }
  }
  return out;
}

const StreamSummary* Call::summary() const {
  if (meter_) return &meter_->summary();
  if (gatherer_) return &gatherer_->summary();
  return reader_ ? &reader_->summary() : nullptr;
}

UsageSum Call::sum_of(const Usage& usage) {
  UsageSum sum;
  sum.calls = 1;
  sum.input_tokens = tokens(usage.input_tokens);
  sum.cache_read_tokens = tokens(usage.cache_read_tokens);
  sum.cache_write_tokens = tokens(usage.cache_write_tokens);
  sum.output_tokens = tokens(usage.output_tokens);
  const std::int64_t claimed = claimed_cost(target(), usage);
  sum.microusd = std::min(claimed, target().upper_microusd);
  if (claimed == sum.microusd) return sum;
  core_.metrics.claimed_too_much(target().provider->name);
  if (std::max(usage.total_input(), usage.output_tokens) <= kMaxCredibleTokens)
    sum.excess_microusd = claimed - sum.microusd;
  return sum;
}

void Call::settle_answer(const Usage& usage) {
  if (!reserved_) return;  // a gathered stream is settled already
  const PlannedTarget& to = target();
  const bool is_agents = !is_refresh_ && probed_address_.empty();
  if (is_agents) request_.account->next_call_microusd = next_call_microusd(plan_, to, usage);
  const bool counts_all = usage.total_input() > 0 && (to.traits.images || !has_images(plan_.request));
  if (plan_.outline && counts_all) {
    keep_warm(usage);
    if (is_agents) {
      core_.conversations.remember(
          request_.account->info, plan_.model,
          {*plan_.outline, to.provider->name, to.model, to.dialect, attempt_.key, usage});
    }
  }
  settle(sum_of(usage));
}

void Call::settle_stream(const StreamSummary& seen) {
  if (seen.finished && seen.has_usage) return settle_answer(seen.usage);
  std::optional<Usage> input;
  if (seen.has_input_usage) input = seen.usage;
  if (seen.failed) {
    // The provider has stopped writing. Chat's figures may be those of an earlier chunk.
    const bool is_final = seen.has_usage && target().dialect != Dialect::kOpenAiChat;
    const std::int64_t unseen = (core_.clock.monotonic_us() - attempt_.begin_us) / kLeastUsPerToken;
    return settle(most_of(target(), input, is_final ? 0 : seen.output_bytes + unseen));
  }
  if (!seen.finished) return settle(most_of(target(), input));
  // All of it came, only the figures did not: a token is at least a byte.
  UsageSum most = most_of(target(), input, seen.output_bytes);
  most.failed = 0;
  most.unconfirmed_microusd = most.microusd;
  settle(most);
}

void Call::ended(http::CallEnd end, const std::string& detail) {
  http_ = 0;
  legs_.clear();
  KeyPool& pool = providers_->pool(*target().provider);
  pool.release(attempt_.key, request_.account->info.name_space);
  const StreamSummary* seen = summary();
  // A client may leave with the last event, before the provider ends its answer: nothing is missing then.
  const bool whole = is_stream_ && forwarding_ && seen->finished && !seen->failed;
  if (!whole && (cancelled_ || (over_ && !forwarding_))) {
    pool.forgotten(attempt_.key);
    if (seen != nullptr) {
      settle_stream(*seen);
    } else if (end != http::CallEnd::kNoConnect && end != http::CallEnd::kRefused) {
      burn();
    }
    return fail(Gateway::error_of(Error(Code::LeaseStale, "the work that this call was for is over")));
  }
  if (is_stream_) return streamed(whole ? http::CallEnd::kDone : end, detail);
  if (gatherer_) return gathered(end, detail);
  if (end != http::CallEnd::kDone) return broken(end, detail);
  answered();
}

// No whole answer came, and nothing went to the client yet.
void Call::broken(http::CallEnd end, const std::string& detail) {
  const std::string& provider = target().provider->name;
  ProviderError error =
      too_large_ ? invalid(provider, "it has more than " + std::to_string(kMaxAnswerBytes) + " bytes")
                 : error_of(end, detail, provider);
  providers_->pool(*target().provider).failed(attempt_.key, target().model, error, now_ms());
  if (end != http::CallEnd::kNoConnect && end != http::CallEnd::kRefused) burn();
  retry(error);
}

// Nothing went to the client yet, so everything may be tried again; what came is paid for.
void Call::gathered(http::CallEnd end, const std::string& detail) {
  if (end == http::CallEnd::kDone && !early_error_) gatherer_->end();
  const StreamSummary& seen = gatherer_->summary();
  if (seen.finished && !seen.failed && !early_error_) {
    buffer_ = gatherer_->body();
    settle_stream(seen);
    return answered();
  }
  const std::string& provider = target().provider->name;
  const ProviderError error = early_error_ ? *early_error_
                              : too_large_ ? invalid(provider, "the stream has no end")
                                           : error_of(end, detail, provider);
  providers_->pool(*target().provider).failed(attempt_.key, target().model, error, now_ms());
  // An error in place of an answer costs nothing, as an error status does, unless input was counted.
  if (!seen.failed || seen.output_bytes > 0) {
    ++burns_;
    settle_stream(seen);
  } else if (seen.has_input_usage) {
    settle_stream(seen);
  }
  retry(error);
}

void Call::streamed(http::CallEnd end, const std::string& detail) {
  KeyPool& pool = providers_->pool(*target().provider);
  const std::string& provider = target().provider->name;
  if (reader_ && !early_error_ && end == http::CallEnd::kDone) {
    std::vector<ChatEvent> events;
    (void)reader_->end(events);
    std::string out;
    write_events(events, out);
    (void)forward(out);
  }
  if (mender_ && forwarding_) {
    std::string out;
    mender_->end(out);
    (void)forward(out);
  }
  const StreamSummary seen = *summary();
  if (seen.finished && !seen.failed) {
    pool.succeeded(attempt_.key, target().model, parse_rate_limits(headers_, now_ms()), now_ms());
    settle_stream(seen);
    if (!forwarding_) begin_stream();
    return finish_stream("ok");
  }
  if (over_) {
    pool.forgotten(attempt_.key);
    settle_stream(seen);
    write_error(Gateway::error_of(Error(Code::LeaseStale, "the work that this call was for is over")));
    return finish_stream("lease_over");
  }
  if (early_error_ && !forwarding_) {
    pool.failed(attempt_.key, target().model, *early_error_, now_ms());
    // An error event in place of an answer: as an error status, it costs nothing. What cannot be read does.
    if (early_error_->kind == ErrorKind::kInvalidAnswer) {
      burn();
    } else if (seen.has_input_usage) {
      settle_stream(seen);
    }
    return retry(*early_error_);
  }
  ProviderError error = early_error_ ? *early_error_
                        : too_large_ ? invalid(provider, "the stream has no end")
                                     : error_of(end, detail, provider);
  if (seen.failed && meter_ && meter_->error()) error = *meter_->error();
  pool.failed(attempt_.key, target().model, error, now_ms());
  if (!forwarding_) {
    burn();
    return retry(error);
  }
  settle_stream(seen);
  note_outage(&error);
  if (!seen.failed) write_error(error);  // otherwise the client has it
  finish_stream(error_kind_name(error.kind));
}

void Call::write_error(const ProviderError& error) {
  ChatEvent event;
  event.kind = EventKind::kError;
  event.error = error;
  if (core_.redactor != nullptr) event.error->message = core_.redactor->redact(error.message);
  std::string out;
  // A piece of an event may have gone to the client: an empty line ends it.
  if (meter_) out = "\n\n";
  writer().write(event, out);
  (void)forward(out);
}

void Call::finish_stream(std::string_view outcome) {
  if (!pending_.empty() && !cancelled_) {
    finishing_ = true;
    finish_outcome_ = outcome;
    return;
  }
  if (outcome == "ok") record();
  conclude(outcome);
  if (!cancelled_) client_->end_stream();
}

void Call::answered() {
  KeyPool& pool = providers_->pool(*target().provider);
  if (status_ / 100 != 2) {
    ProviderError error = parse_error(target().dialect, status_, headers_, buffer_, now_ms());
    pool.failed(attempt_.key, target().model, error, now_ms());
    return retry(error);
  }
  const auto unreadable = [&](const Error& why) {
    const ProviderError error = invalid(target().provider->name, why.message());
    pool.failed(attempt_.key, target().model, error, now_ms());
    burn();
    retry(error);
  };
  const auto good = [&] {
    pool.succeeded(attempt_.key, target().model, parse_rate_limits(headers_, now_ms()), now_ms());
  };
  if (plan_.endpoint == Endpoint::kCountTokens) {
    if (const auto count = parse_token_count(buffer_); !count.ok()) return unreadable(count.error());
    good();
    UsageSum nothing;
    nothing.calls = 1;
    settle(nothing);
    return give_answer(std::move(buffer_), "application/json");
  }
  if (plan_.endpoint == Endpoint::kEmbeddings) {
    const auto usage = parse_embeddings_usage(buffer_);
    if (!usage.ok()) return unreadable(usage.error());
    good();
    settle(sum_of(*usage));
    return give_answer(std::move(buffer_), "application/json");
  }
  auto answer = parse_answer(target().dialect, buffer_);
  if (!answer.ok()) return unreadable(answer.error());
  good();
  if (answer->has_usage) {
    settle_answer(answer->usage);
  } else {
    UsageSum most = most_of(target(), std::nullopt);
    most.failed = 0;
    settle(most);
  }
  if (plan_.stream) return give_as_stream(*answer);
  if (target().dialect == plan_.client) {
    return give_answer(mended_answer(std::move(buffer_), *answer), "application/json");
  }
  give_answer(render_answer(plan_.client, *answer, echo_of(plan_.request), request_.id, now_ms() / 1000),
              "application/json");
}

void Call::give_answer(std::string body, std::string_view content_type) {
  remember_refusals();
  http::HeaderList headers = answer_headers(content_type);
  if (recording_) {
    recording_->headers = {{"content-type", std::string(content_type)}};
    recording_->chunks = {body};
    record();
  }
  conclude("ok");
  client_->answer(status_, std::move(headers), std::move(body));
}

// The client asked for a stream and the provider gave a whole answer.
void Call::give_as_stream(const ChatAnswer& answer) {
  std::string out;
  write_events(events_of(answer), out);
  (void)forward(out);
  finish_stream("ok");
}

}  // namespace ez::models
