#include "observability/export/outbox.h"

#include <algorithm>
#include <charconv>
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
  for (const std::string& secret : backend_.secrets)
    telemetry::process_logger().redactor().add_secret(secret);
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
  http::WebRequest request;
  request.url = backend_.url;
  if (!request.url.ends_with(parcel.path))
    request.url += parcel.path.substr(request.url.ends_with('/') ? 1 : 0);
  request.headers = backend_.headers;
  request.body = parcel.body;
  if (backend_.encoding == Encoding::kProtobuf) request.content_type = "application/x-protobuf";
  request.timeout = request.idle_timeout = std::chrono::milliseconds(backend_.timeout_ms);
  request.max_answer_bytes = kMaxBackendAnswer;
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
    return {"it answers with status " + std::to_string(status), passing, parcel.items,
            std::chrono::seconds(seconds)};
  }
  if (backend_.type != "otlp") return {};
  const bool json = answer_header(*answer, "content-type").starts_with("application/json");
  const auto rejected = read_otlp_answer(json ? Encoding::kJson : backend_.encoding, body);
  if (!rejected.ok()) return {"its answer is not OTLP", false, parcel.items};
  return {*rejected > 0 ? "it rejects a part" : "", false, std::min<std::size_t>(*rejected, parcel.items)};
}

}  // namespace ez::observability
