#include "models/upstream/fetch.h"

#include <condition_variable>
#include <mutex>

namespace ez::models {
namespace {

struct Gate {
  std::mutex mutex;
  std::condition_variable changed;
  std::size_t open = 0;
};

class Collector final : public http::StreamSink {
 public:
  Collector(std::shared_ptr<Gate> gate, std::shared_ptr<Fetched> out, std::size_t max_bytes)
      : gate_(std::move(gate)), out_(std::move(out)), max_bytes_(max_bytes) {}
  void head(int status, http::HeaderList headers) override {
    out_->status = status;
    out_->headers = std::move(headers);
  }
  bool body(std::string_view bytes) override {
    too_large_ = too_large_ || out_->body.size() + bytes.size() > max_bytes_;
    if (!too_large_) out_->body.append(bytes);
    return true;
  }
  void ended(http::CallEnd end, const std::string& detail) override {
    out_->end = too_large_ ? http::CallEnd::kCut : end;
    out_->detail = too_large_ ? "the answer has more than " + std::to_string(max_bytes_) + " bytes" : detail;
    if (out_->detail.empty() && end == http::CallEnd::kFirstByte) out_->detail = "no answer in time";
    if (out_->detail.empty() && end != http::CallEnd::kDone) out_->detail = "the connection broke";
    std::lock_guard lock(gate_->mutex);
    --gate_->open;
    gate_->changed.notify_all();
  }

 private:
  const std::shared_ptr<Gate> gate_;
  const std::shared_ptr<Fetched> out_;
  const std::size_t max_bytes_;
  bool too_large_ = false;
};

}  // namespace

std::vector<Fetched> fetch_all(http::StreamClient& http, std::vector<http::StreamCall> calls,
                               std::size_t max_bytes) {
  const auto gate = std::make_shared<Gate>();
  std::vector<std::shared_ptr<Fetched>> answers;
  gate->open = calls.size();
  for (http::StreamCall& call : calls) {
    answers.push_back(std::make_shared<Fetched>());
    (void)http.call(std::move(call), std::make_shared<Collector>(gate, answers.back(), max_bytes));
  }
  std::unique_lock lock(gate->mutex);
  gate->changed.wait(lock, [&] { return gate->open == 0; });
  std::vector<Fetched> out;
  for (const auto& answer : answers) out.push_back(std::move(*answer));
  return out;
}

}  // namespace ez::models
