#include "observability/export/outbox.h"

#include <zlib.h>
#include <algorithm>
#include <charconv>
#include "base/ascii.h"
#include "base/base64.h"
#include "base/check.h"
#include "base/random.h"
#include "base/thread_name.h"
#include "observability/export/mail.h"
#include "observability/export/otlp_reader.h"
#include "telemetry/log.h"

namespace ez::observability {
namespace {

constexpr std::chrono::milliseconds kFirstPause{250};
constexpr std::chrono::milliseconds kLongestPause{30'000};
constexpr std::size_t kMaxBackendAnswer = 64 * 1024;

std::string_view answer_header(const http::WebAnswer& answer, std::string_view name) {
  for (const auto& [each, value] : answer.headers) {
    if (http::same_name(each, name)) return value;
  }
  return "";
}

std::string gzip_body(std::string_view body) {
  constexpr int kWithGzipHeader = MAX_WBITS + 16;
  z_stream stream{};
  EZ_CHECK(::deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, kWithGzipHeader, 8, Z_DEFAULT_STRATEGY) == Z_OK,
           "zlib does not start");
  std::string out(::deflateBound(&stream, body.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(body.data()));
  stream.avail_in = static_cast<uInt>(body.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  EZ_CHECK(::deflate(&stream, Z_FINISH) == Z_STREAM_END, "zlib's bound does not hold");
  out.resize(stream.total_out);
  ::deflateEnd(&stream);
  return out;
}

http::WebRequest request_for(const Backend& backend, const Parcel& parcel) {
  http::WebRequest request;
  request.url = backend.url.value();
  if (!backend.url_is_whole && !request.url.ends_with(parcel.path))
    request.url += parcel.path.substr(request.url.ends_with('/') ? 1 : 0);
  request.headers = backend.headers;
  if (!backend.token.empty())
    request.headers.emplace_back("Authorization", "Bearer " + backend.token.value());
  if (!backend.user.empty())
    request.headers.emplace_back("Authorization",
                                 "Basic " + to_base64(backend.user + ":" + backend.password.value()));
  if (backend.gzip) request.headers.emplace_back("Content-Encoding", "gzip");
  request.body = backend.gzip ? gzip_body(parcel.body) : parcel.body;
  if (backend.encoding == Encoding::kProtobuf) request.content_type = "application/x-protobuf";
  request.timeout = request.idle_timeout = std::chrono::milliseconds(backend.timeout_ms);
  request.max_answer_bytes = kMaxBackendAnswer;
  return request;
}

// ": " and the readable part of a refusal, without the credentials that it may repeat.
std::string reason_of_refusal(const Backend& backend, const http::WebRequest& request, std::string body) {
  constexpr std::size_t kShownBytes = 160, kShortestSecret = 6;
  // The address of a receiver, or one from a file, is a secret too.
  if (backend.signals.empty() || !backend.url.path().empty()) return "";
  for (const auto& [name, value] : request.headers) {
    const std::string secret = value.substr(value.rfind(' ') + 1);
    if (secret.size() < kShortestSecret) continue;
    for (std::size_t at = body.find(secret); at != body.npos; at = body.find(secret, at + 1))
      body.replace(at, secret.size(), "***");
  }
  body = telemetry::process_logger().redactor().redact(body, kShownBytes);
  std::ranges::replace_if(
      body, [](char c) { return c < ' ' || c > '~'; }, ' ');
  const std::string_view reason = strip(body);
  return reason.empty() || reason.starts_with('<') ? "" : ": " + std::string(reason);
}

}  // namespace

telemetry::Family<telemetry::Counter>& dropped_items(telemetry::Registry& metrics) {
  return metrics.counters("ez_telemetry_dropped_total", "Spans, lines, points and alerts that were given up.",
                          {"backend", "signal"});
}

telemetry::Gauge& backend_up(telemetry::Registry& metrics, std::string_view backend) {
  return metrics
      .gauges("ez_telemetry_backend_up", "0 when the last delivery to a backend failed.", {"backend"})
      .with({backend});
}

Outbox::Outbox(Backend backend, telemetry::Registry& metrics)
    : backend_(std::move(backend)),
      sent_items_(metrics.counters("ez_telemetry_sent_total",
                                   "Spans, lines, points and alerts that a backend took.",
                                   {"backend", "signal"})),
      dropped_items_(dropped_items(metrics)),
      up_(backend_up(metrics, backend_.name)),
      queued_(metrics.gauges("ez_telemetry_queued_bytes", "What waits for a backend.", {"backend"})
                  .with({backend_.name})) {
  if (backend_.tls) web_.set_tls(backend_.tls);
  for (const std::string& signal : backend_.signals) count_dropped(signal, 0);
  up_.set(1);
  thread_ = std::thread([this] { run(); });
}

Outbox::~Outbox() {
  {
    std::lock_guard lock(mutex_);
    stop_.cancel();
  }
  changed_.notify_all();
  thread_.join();
}

void Outbox::put(Parcel parcel) {
  std::lock_guard lock(mutex_);
  bytes_ += parcel.body.capacity();
  parcels_.push_back(std::move(parcel));
  trim();
  changed_.notify_all();
}

void Outbox::flush(std::chrono::steady_clock::time_point until) {
  std::unique_lock lock(mutex_);
  changed_.wait_until(lock, until, [&] { return !problem_.empty() || (parcels_.empty() && !sending_); });
}

Value Outbox::status() const {
  std::lock_guard lock(mutex_);
  return Value::Map{{"name", backend_.name},
                    {"type", backend_.type},
                    {"problem", problem_.empty() ? Value() : Value(problem_)},
                    {"sent", static_cast<std::int64_t>(sent_)},
                    {"dropped", static_cast<std::int64_t>(dropped_)},
                    {"queued_bytes", static_cast<std::int64_t>(bytes_)}};
}

void Outbox::trim() {
  for (; bytes_ > backend_.queue_bytes; parcels_.pop_front()) {
    bytes_ -= parcels_.front().body.capacity();
    count_dropped(parcels_.front().signal, parcels_.front().items);
  }
  queued_.set(static_cast<double>(bytes_));
}

void Outbox::count_dropped(std::string_view signal, std::size_t items) {
  dropped_ += items;
  dropped_items_.with({backend_.name, signal}).increment(items);
}

void Outbox::run() {
  using std::chrono::milliseconds;
  name_thread("ez-export");
  milliseconds pause = kFirstPause;
  while (true) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return stop_.cancelled() || !parcels_.empty(); });
    if (stop_.cancelled()) return;
    Parcel parcel = std::move(parcels_.front());
    parcels_.pop_front();
    bytes_ -= parcel.body.capacity();
    sending_ = true;
    lock.unlock();
    const Outcome outcome = send(parcel);
    settle(std::move(parcel), outcome);
    const milliseconds jitter(system_random().below(static_cast<std::uint64_t>(pause.count()) / 4));
    if (outcome.again)
      (void)stop_.wait_for(std::clamp<milliseconds>(outcome.retry_after, pause, kLongestPause) + jitter);
    pause = outcome.again ? std::min(pause * 2, kLongestPause) : kFirstPause;
  }
}

void Outbox::settle(Parcel parcel, const Outcome& outcome) {
  std::lock_guard lock(mutex_);
  // A line about lines that were refused would be the next one to be refused.
  if (problem_.empty() && !outcome.problem.empty() && (outcome.again || parcel.signal != "logs"))
    EZ_LOG(kWarning, "telemetry", "a backend fails", {"backend", backend_.name},
           {"problem", outcome.problem});
  problem_ = outcome.problem;
  up_.set(problem_.empty() ? 1 : 0);
  if (outcome.again) {
    bytes_ += parcel.body.capacity();
    parcels_.push_front(std::move(parcel));
  } else {
    sent_ += parcel.items - outcome.rejected;
    sent_items_.with({backend_.name, parcel.signal}).increment(parcel.items - outcome.rejected);
    count_dropped(parcel.signal, outcome.rejected);
  }
  trim();
  sending_ = false;
  changed_.notify_all();
}

Outbox::Outcome Outbox::send(const Parcel& parcel) {
  if (backend_.type == "email") {
    const Status sent = http::send_mail(mail_route(backend_), parcel.body, stop_);
    if (sent.ok()) return {};
    return {sent.error().message(), sent.error().code() == Code::ServerUnreachable, parcel.items};
  }
  http::WebRequest request = request_for(backend_, parcel);
  request.cancel = &stop_;
  std::string body;
  bool endless = false;
  request.sink = [&, until = std::chrono::steady_clock::now() + 2 * request.timeout](std::string_view piece) {
    body += piece;
    endless = body.size() > kMaxBackendAnswer || std::chrono::steady_clock::now() > until;
    return !endless;
  };
  const auto answer = web_.send(request);
  if (endless || (!answer.ok() && answer.error().code() == Code::PayloadTooLarge))
    return {"its answer does not end", false, parcel.items};
  if (!answer.ok()) return {"no answer (" + std::string(answer.error().name()) + ")", true};
  if (const int status = answer->status; status >= 300) {
    unsigned seconds = 0;
    const std::string_view after = answer_header(*answer, "retry-after");
    std::from_chars(after.data(), after.data() + after.size(), seconds);
    const bool passing =
        status == 429 || (status >= 502 && status <= 504) || (status == 500 && backend_.type != "otlp");
    return {"it answers with status " + std::to_string(status) +
                reason_of_refusal(backend_, request, answer->body),
            passing, parcel.items, std::chrono::seconds(seconds)};
  }
  if (backend_.type != "otlp") return {};
  const bool json = answer_header(*answer, "content-type").starts_with("application/json");
  const auto rejected = read_otlp_answer(json ? Encoding::kJson : backend_.encoding, body);
  if (!rejected.ok()) return {"its answer is not OTLP", false, parcel.items};
  return {*rejected > 0 ? "it rejects a part" : "", false, std::min<std::size_t>(*rejected, parcel.items)};
}

}  // namespace ez::observability
