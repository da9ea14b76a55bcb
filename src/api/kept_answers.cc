#include "api/kept_answers.h"

#include "base/sha256.h"

namespace ez::api {
namespace {

constexpr std::size_t kKeptCallsOfLease = 4;
constexpr std::size_t kMaxKeptAnswerBytes = 8 * 1024 * 1024;
constexpr std::size_t kMaxAllKeptBytes = 256 * 1024 * 1024;
constexpr std::int64_t kKeptAnswerMs = 3'600'000;
constexpr std::int64_t kKeptSweepMs = 60'000;

}  // namespace

// Stands between a call and its client.
class KeptAnswers::Recording final : public models::CallClient {
 public:
  Recording(const models::CallRequest& request, Client client, std::function<bool()> is_gone,
            std::shared_ptr<std::atomic<std::size_t>> all_bytes)
      : endpoint_(request.endpoint),
        hash_(sha256_hex(request.body)),
        client_(std::move(client)),
        is_gone_(std::move(is_gone)),
        all_bytes_(std::move(all_bytes)) {}
  ~Recording() override { *all_bytes_ -= body_.size(); }

  void answer(int status, http::HeaderList headers, std::string body) override {
    status_ = status;
    headers_ = headers;
    keep(body, is_gone_());
    client_->answer(status, std::move(headers), std::move(body));
    end();
  }
  void begin_stream(http::HeaderList headers) override {
    headers_ = headers;
    client_->begin_stream(std::move(headers));
  }
  [[nodiscard]] bool send(std::string_view bytes) override {
    const bool gone = is_gone_();
    if (!gone && !client_->send(bytes)) return false;
    keep(bytes, gone);
    return true;
  }
  void end_stream() override {
    client_->end_stream();
    end();
  }

  // Whether the client of `next`, a call that is not made yet, gets this answer.
  [[nodiscard]] bool pass_to(const Recording& next) {
    const std::lock_guard lock(mutex_);
    if (next.endpoint_ != endpoint_ || next.hash_ != hash_ || !whole_) return false;
    if (ended_ ? !missed_ || status_ != 200 : !missed_ && !is_gone_()) return false;
    heir_ = next.client_;
    if (ended_) answer_heir();
    return true;
  }
  void orphan() {
    const std::lock_guard lock(mutex_);
    missed_ = true;
  }

 private:
  void keep(std::string_view bytes, bool missed) {
    const std::lock_guard lock(mutex_);
    missed_ = missed_ || missed;
    whole_ = whole_ && body_.size() + bytes.size() <= kMaxKeptAnswerBytes && *all_bytes_ < kMaxAllKeptBytes;
    if (!whole_) return;
    body_ += bytes;
    *all_bytes_ += bytes.size();
  }

  void end() {
    const std::lock_guard lock(mutex_);
    ended_ = true;
    client_.reset();
    if (heir_) answer_heir();
  }

  void answer_heir() {
    const Client heir = std::exchange(heir_, nullptr);
    missed_ = false;
    if (whole_) return heir->answer(status_, headers_, body_);
    models::Gateway::refuse(endpoint_, Error(Code::Overloaded, "there was no room to keep the answer"),
                            *heir);
  }

  const models::Endpoint endpoint_;
  const std::string hash_;
  Client client_;
  const std::function<bool()> is_gone_;
  const std::shared_ptr<std::atomic<std::size_t>> all_bytes_;
  int status_ = 200;  // the call's own until it has ended, like the next
  http::HeaderList headers_;
  std::mutex mutex_;
  std::string body_;
  Client heir_;
  bool whole_ = true;
  bool missed_ = false;
  bool ended_ = false;
};

KeptAnswers::Client KeptAnswers::begin(const models::CallRequest& request, Client client,
                                       std::function<bool()> is_gone) {
  auto next = std::make_shared<Recording>(request, std::move(client), std::move(is_gone), bytes_);
  const std::lock_guard lock(mutex_);
  const std::int64_t now = clock_.now_ms();
  if (now - swept_ms_ > kKeptSweepMs) {
    swept_ms_ = now;
    std::erase_if(leases_, [now](const auto& each) { return now - each.second.last_ms > kKeptAnswerMs; });
  }
  Calls& calls = leases_[request.account->info.fence];
  calls.last_ms = now;
  for (const auto& earlier : calls.recordings) {
    if (earlier->pass_to(*next)) return nullptr;
  }
  if (calls.recordings.size() == kKeptCallsOfLease) calls.recordings.erase(calls.recordings.begin());
  calls.recordings.push_back(next);
  return next;
}

void KeptAnswers::orphan(Fence fence) {
  const std::lock_guard lock(mutex_);
  const auto found = leases_.find(fence);
  if (found == leases_.end()) return;
  for (const auto& recording : found->second.recordings) recording->orphan();
}

void KeptAnswers::forget(Fence fence) {
  const std::lock_guard lock(mutex_);
  leases_.erase(fence);
}

}  // namespace ez::api
