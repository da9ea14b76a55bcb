#include "models/cloud/credentials.h"

#include <algorithm>
#include <future>
#include <utility>

#include "models/cloud/token_client.h"
#include "telemetry/log.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxWaiting = 4'096;
constexpr std::int64_t kRenewAheadMs = 600'000;
constexpr std::int64_t kSpareMs = 60'000;  // for the request's way, and for clocks that differ
constexpr std::int64_t kFetchPauseMs = 1'000;
constexpr std::int64_t kRenewAgainMs = 10'000;

}  // namespace

http::HeaderList CloudKey::proof(const AwsScope& scope, std::string_view method, std::string_view url,
                                 const http::HeaderList& headers, std::string_view body,
                                 std::int64_t now_ms) const {
  if (token.empty()) return sign_for_aws(aws, scope, method, url, headers, body, now_ms);
  if (is_api_key) return {{"Authorization", "Bearer " + token}, {"x-api-key", token}};
  return {{"Authorization", "Bearer " + token}};
}

void Credentials::get(Done done) {
  std::unique_lock lock(mutex_);
  if (std::string files = source_.files ? source_.files() : ""; files != files_) {
    files_ = std::move(files);
    outdated_ = true;
    pause_until_ms_ = 0;
  }
  const std::int64_t now = clock_.now_ms();
  const bool unusable = outdated_ || now >= usable_until_ms_;
  const bool paused = now < pause_until_ms_ && (failure_ || now < usable_until_ms_);
  if (!fetching_ && !paused && !stop_.cancelled() && (unusable || now >= renew_ms_)) {
    fetching_ = true;
    if (!thread_.joinable()) thread_ = std::thread([this] { run(); });
    wake_.notify_one();
  }
  const bool waits = fetching_ && unusable;
  if (waits && waiting_.size() < kMaxWaiting) return waiting_.push_back(std::move(done));
  Result<CloudKey> answer = waits ? Error(Code::Overloaded, "too many calls wait for a sign-in") : current();
  lock.unlock();
  done(std::move(answer));
}

Result<CloudKey> Credentials::wait() {
  const auto promise = std::make_shared<std::promise<Result<CloudKey>>>();
  auto future = promise->get_future();
  get([promise](Result<CloudKey> key) { promise->set_value(std::move(key)); });
  return future.get();
}

void Credentials::refused() {
  const std::lock_guard lock(mutex_);
  outdated_ = true;
}

void Credentials::stop() {
  std::thread thread;
  {
    const std::lock_guard lock(mutex_);
    stop_.cancel();
    thread.swap(thread_);
  }
  wake_.notify_one();
  if (thread.joinable()) thread.join();
}

Result<CloudKey> Credentials::current() const {
  if (stop_.cancelled()) return Error(Code::CallCancelled, "the server is stopping");
  if (failure_ && clock_.now_ms() >= usable_until_ms_) return *failure_;
  return key_;
}

void Credentials::keep(Result<CloudKey> fetched) {
  const std::int64_t now = clock_.now_ms();
  fetching_ = outdated_ = false;
  pause_until_ms_ = now + kFetchPauseMs;
  if (fetched.ok() && fetched->expires_ms <= now)
    fetched = Error(Code::Unauthenticated, "the new cloud credentials have already expired",
                    "Check this machine's clock, and whatever issues them.");
  if (!fetched.ok()) {
    if (!stop_.cancelled() && (!failure_ || failure_->message() != fetched.error().message()))
      EZ_LOG(kWarning, "credentials", "no new cloud credentials", {"error", fetched.error().to_string()});
    failure_ = fetched.error();
    renew_ms_ = now + kRenewAgainMs;
    return;
  }
  failure_.reset();
  key_ = std::move(*fetched);
  const std::int64_t lives_ms = key_.expires_ms - now;
  renew_ms_ = key_.expires_ms - std::min(lives_ms / 2, kRenewAheadMs);
  usable_until_ms_ = key_.expires_ms - std::min(lives_ms / 4, kSpareMs);
}

void Credentials::run() {
  TokenClient client(stop_);
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait(lock, [this] { return fetching_ || stop_.cancelled(); });
    if (!fetching_) return;
    const std::string files = files_;
    lock.unlock();
    Result<CloudKey> fetched = source_.fetch(client);
    if (fetched.ok()) client.hide(*fetched);
    lock.lock();
    keep(std::move(fetched));
    if (files != files_) {  // they changed meanwhile
      outdated_ = true;
      pause_until_ms_ = 0;
    }
    const Result<CloudKey> answer = current();
    std::vector<Done> waiting = std::exchange(waiting_, {});
    lock.unlock();
    for (const Done& done : waiting) done(answer);
    waiting.clear();
    lock.lock();
  }
}

}  // namespace ez::models
