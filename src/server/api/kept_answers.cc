#include "api/kept_answers.h"

#include <algorithm>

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
            std::shared_ptr<std::atomic<std::size_t>> all_bytes, std::shared_ptr<AnswerFiles> files)
      : endpoint_(request.endpoint),
        digest_(sha256_hex(request.body) + std::string(models::path_of(endpoint_))),
        name_(AnswerFiles::name_of(request.account->info.fence, digest_)),
        client_(std::move(client)),
        is_gone_(std::move(is_gone)),
        all_bytes_(std::move(all_bytes)),
        files_(std::move(files)) {}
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
    if (next.name_ != name_ || !whole_) return false;
    if (ended_ ? !missed_ || !good_ : !missed_ && !is_gone_()) return false;
    heir_ = next.client_;
    if (ended_) answer_heir();
    return true;
  }
  // Whether `next`, a call of a later lease that is not made yet, has been given this answer.
  [[nodiscard]] bool bequeath_to(Recording& next) {
    std::unique_lock lock(mutex_);
    if (next.digest_ != digest_ || !ended_ || !good_ || !whole_) return false;
    http::HeaderList headers = headers_;
    std::string body = body_;
    lock.unlock();
    next.succeed();
    next.answer(200, std::move(headers), std::move(body));
    return true;
  }
  void orphan() {
    const std::lock_guard lock(mutex_);
    missed_ = true;
  }
  // Before its end. The status does not say it: a stream that breaks off began with 200 too.
  void succeed() { good_ = true; }
  // In place of a call; false: the file is damaged.
  [[nodiscard]] bool answer_from(std::string sealed) {
    auto kept = files_->open(std::move(sealed), digest_);
    saved_ = true;
    if (!kept) return false;
    succeed();
    answer(200, std::move(kept->headers), std::move(kept->body));
    return true;
  }
  // Nothing of it stays on the disk.
  void drop() {
    const std::lock_guard lock(mutex_);
    if (files_ && saved_) files_->remove(name_);
    files_.reset();
  }
  [[nodiscard]] const std::string& name() const { return name_; }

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
    if (status_ != 200) good_ = false;
    client_.reset();
    if (files_ && good_ && whole_) {
      saved_ = true;
      files_->save(name_, digest_, {headers_, body_});
    }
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
  const std::string digest_;
  const std::string name_;
  Client client_;
  const std::function<bool()> is_gone_;
  const std::shared_ptr<std::atomic<std::size_t>> all_bytes_;
  int status_ = 200;  // the call's own until it has ended, like the next
  http::HeaderList headers_;
  std::mutex mutex_;
  std::shared_ptr<AnswerFiles> files_;
  std::string body_;
  Client heir_;
  std::atomic<bool> good_{false};
  bool saved_ = false;
  bool whole_ = true;
  bool missed_ = false;
  bool ended_ = false;
};

KeptAnswers::KeptAnswers(Clock& clock, std::shared_ptr<AnswerFiles> files)
    : clock_(clock), files_(std::move(files)) {
  if (!files_) return;
  for (auto& [fence, sealed] : files_->load(kMaxAllKeptBytes))
    leases_[fence] = {{}, std::move(sealed), clock_.now_ms()};
}

KeptAnswers::Client KeptAnswers::begin(models::CallRequest& request, Client client,
                                       std::function<bool()> is_gone) {
  auto next = std::make_shared<Recording>(request, std::move(client), std::move(is_gone), bytes_, files_);
  const std::lock_guard lock(mutex_);
  const std::int64_t now = clock_.now_ms();
  if (now - swept_ms_ > kKeptSweepMs) sweep(now);
  const models::LeaseInfo& lease = request.account->info;
  Calls& calls = leases_[lease.fence];
  calls.last_ms = now;
  auto& kept = calls.recordings;
  auto replaced =
      std::find_if(kept.begin(), kept.end(), [&](const auto& each) { return each->name() == next->name(); });
  if (replaced != kept.end() && (*replaced)->pass_to(*next)) return nullptr;
  if (replaced == kept.end() && kept.size() == kKeptCallsOfLease) {
    replaced = kept.begin();
    drop_inherited(calls);
  }
  if (replaced != kept.end()) {
    (*replaced)->drop();
    kept.erase(replaced);
  }
  kept.push_back(next);
  if (calls.task.empty()) {
    calls.task = to_text(lease.run) + "/" + lease.task;
    if (take_over(calls.task, lease.fence, *next)) return nullptr;
  }
  const auto inherited = calls.inherited.extract(next->name());
  if (!inherited.empty() && next->answer_from(std::move(inherited.mapped()))) return nullptr;
  request.on_end = [next, also = std::move(request.on_end)](const models::CallSummary& call) {
    if (call.outcome == "ok" || call.outcome == "replayed") next->succeed();
    if (also) also(call);
  };
  return next;
}

bool KeptAnswers::take_over(const std::string& task, Fence fence, Recording& first) {
  Fence& newest = newest_[task];
  if (!(newest < fence)) return false;
  const auto last = leases_.extract(std::exchange(newest, fence));
  if (last.empty()) return false;
  const bool answered = std::ranges::any_of(last.mapped().recordings,
                                            [&](const auto& each) { return each->bequeath_to(first); });
  drop(last.key(), last.mapped());
  return answered;
}

void KeptAnswers::drop_inherited(Calls& calls) {
  for (const auto& each : calls.inherited) files_->remove(each.first);
  calls.inherited.clear();
}

void KeptAnswers::drop(Fence fence, Calls& calls) {
  if (const auto newest = newest_.find(calls.task); newest != newest_.end() && newest->second == fence)
    newest_.erase(newest);
  drop_inherited(calls);
  for (const auto& recording : calls.recordings) recording->drop();
}

void KeptAnswers::sweep(std::int64_t now_ms) {
  swept_ms_ = now_ms;
  for (auto each = leases_.begin(); each != leases_.end();) {
    const bool old = now_ms - each->second.last_ms > kKeptAnswerMs;
    if (old) drop(each->first, each->second);
    each = old ? leases_.erase(each) : std::next(each);
  }
}

bool KeptAnswers::knows(Fence fence) {
  const std::lock_guard lock(mutex_);
  return leases_.contains(fence);
}

void KeptAnswers::orphan(Fence fence) {
  const std::lock_guard lock(mutex_);
  const auto found = leases_.find(fence);
  if (found == leases_.end()) return;
  for (const auto& recording : found->second.recordings) recording->orphan();
}

void KeptAnswers::forget(Fence fence) {
  const std::lock_guard lock(mutex_);
  if (const auto calls = leases_.extract(fence); !calls.empty()) drop(fence, calls.mapped());
}

}  // namespace ez::api
