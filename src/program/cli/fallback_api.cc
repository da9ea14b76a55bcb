#include "cli/fallback_api.h"

#include <atomic>
#include <chrono>
#include <mutex>

namespace ez::cli {
namespace {

constexpr std::chrono::seconds kFallbackTime{20};

class FallbackApi final : public Api {
 public:
  FallbackApi(std::unique_ptr<Api> api, ApiFallback fallback)
      : api_(std::move(api)), open_(std::move(fallback)) {}

  Result<Value> get(const std::string& target) override {
    Result<Value> answer = api_->get(target);
    if (answer.ok()) return answer;
    Api* other = fallback_after(answer.error());
    return other == nullptr ? answer : other->get(target);
  }
  Status download(const std::string& target, const Sink& sink) override {
    bool begun = false;
    Status done = api_->download(target, [&](std::string_view piece) {
      begun = true;
      return sink(piece);
    });
    if (done.ok() || begun) return done;
    Api* other = fallback_after(done.error());
    return other == nullptr ? done : other->download(target, sink);
  }
  Status stream(const std::string& target, const std::string& last_id,
                const std::function<bool(const ApiEvent&)>& on_event) override {
    follows_ = true;
    return api_->stream(target, last_id, on_event);
  }

  Result<Value> post(const std::string& target, const Value& body) override {
    return api_->post(target, body);
  }
  Result<Value> remove(const std::string& target) override { return api_->remove(target); }
  Status put_file(const std::string& target, const std::string& path) override {
    return api_->put_file(target, path);
  }
  Result<std::string> name_space() override { return api_->name_space(); }
  [[nodiscard]] bool has_own_shell() const override { return api_->has_own_shell(); }
  void cancel() override { api_->cancel(); }

 private:
  Api* fallback_after(const Error& error) {
    if (!is_server_gone(error) || follows_ || std::chrono::steady_clock::now() >= until_) return nullptr;
    const std::lock_guard lock(mutex_);
    if (!fallback_) fallback_ = open_();
    return fallback_.get();
  }

  const std::unique_ptr<Api> api_;
  const ApiFallback open_;
  const std::chrono::steady_clock::time_point until_ = std::chrono::steady_clock::now() + kFallbackTime;
  std::atomic<bool> follows_ = false;
  std::mutex mutex_;
  std::unique_ptr<Api> fallback_;  // set once, under mutex_
};

}  // namespace

std::unique_ptr<Api> with_fallback(std::unique_ptr<Api> api, ApiFallback fallback) {
  return std::make_unique<FallbackApi>(std::move(api), std::move(fallback));
}

}  // namespace ez::cli
