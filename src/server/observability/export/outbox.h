// Outbox: what waits for one backend, and the thread that sends it. put() never waits. What fails is tried
// again with growing pauses; when the queue is full the oldest goes, and is counted. Thread-safe.
#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include "base/cancellation.h"
#include "base/value.h"
#include "http/web.h"
#include "observability/config.h"
#include "telemetry/metrics.h"

namespace ez::observability {

struct Parcel {
  std::string_view signal;  // a constant, as is the path
  std::string_view path;    // below the backend's url
  std::string body;
  std::size_t items = 0;
};

// Labels: backend, signal.
[[nodiscard]] telemetry::Family<telemetry::Counter>& dropped_items(telemetry::Registry& metrics);
[[nodiscard]] telemetry::Gauge& backend_up(telemetry::Registry& metrics, std::string_view backend);

class Outbox {
 public:
  Outbox(Backend backend, telemetry::Registry& metrics);
  ~Outbox();

  [[nodiscard]] const Backend& backend() const { return backend_; }
  void put(Parcel parcel);
  // Until all is sent, the backend fails, or it is that late.
  void flush(std::chrono::steady_clock::time_point until);
  [[nodiscard]] Value status() const;

 private:
  struct Outcome {
    std::string problem;  // empty: none. Never the backend's url
    bool again = false;
    std::size_t rejected = 0;
    std::chrono::seconds retry_after{0};
  };
  void run();
  [[nodiscard]] Outcome send(const Parcel& parcel);
  void settle(Parcel parcel, const Outcome& outcome);
  void trim();
  void count_dropped(std::string_view signal, std::size_t items);

  const Backend backend_;
  telemetry::Family<telemetry::Counter>& sent_items_;
  telemetry::Family<telemetry::Counter>& dropped_items_;
  telemetry::Gauge& up_;
  telemetry::Gauge& queued_;
  http::Web web_{"ez", 1};
  Cancellation stop_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Parcel> parcels_;
  std::size_t bytes_ = 0;
  bool sending_ = false;
  std::size_t sent_ = 0, dropped_ = 0;
  std::string problem_;
  std::thread thread_;
};

}  // namespace ez::observability
