// CallGuard: breaker, bulkhead and time limit for the calls to one dependency.
//
//   CallGuard guard({.kind = "forge", .name = "github.com"});       // a member of the client
//   EZ_ASSIGN(CallGuard::Call call, guard.begin(name_space));
//   request.timeout = call.timeout();
//   auto answer = web.send(request);
//   call.end_http(answer);                                          // or succeeded(), failed(why)
//
// Nothing waits here: a call that cannot go is refused at once, so a slow dependency holds at most max_calls
// threads. A tenant gets a place only while it holds fewer than are free: one that floods takes half.
// Every guard that exists is in call_guards(), which `ez health` and the metrics show. Thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/breaker.h"
#include "base/clock.h"
#include "base/result.h"

namespace ez {

struct CallGuardOptions {
  std::string kind{};  // "forge", "vault", "etcd"
  std::string name{};  // which one; it is shown, so no password in it
  std::uint32_t max_calls = 16;
  std::chrono::milliseconds timeout{30'000};
  BreakerRules breaker{5, 500, 10'000};
  Code unreachable = Code::ServerUnreachable;  // of calls that the open breaker refuses
};

struct CallGuardFigures {
  std::string kind;
  std::string name;
  bool open = false;  // from the failure that opened the breaker until a call succeeds
  std::uint32_t calls = 0;
  std::uint32_t max_calls = 0;
  std::uint64_t refused = 0;
  std::string last_failure;
};

class CallGuard {
 public:
  // A place in the bulkhead until it is destroyed, which is before its guard. A call whose outcome is not
  // told counts neither way.
  class Call {
   public:
    Call(Call&& other) noexcept;
    Call& operator=(Call&&) = delete;
    ~Call();

    [[nodiscard]] std::chrono::milliseconds timeout() const { return guard_->options_.timeout; }
    void succeeded();  // the dependency answered, even if it said no
    void failed(std::string_view why);
    // For an answer with a `status`: no answer, 502, 503 and 504 are failures.
    template <typename Answer>
    void end_http(const Result<Answer>& answer) {
      if (answer.ok()) return end_with_status(answer->status);
      end_with_error(answer.error());
    }

   private:
    friend class CallGuard;
    Call(CallGuard& guard, std::string_view tenant, bool probe);
    void end_with_status(int status);
    void end_with_error(const Error& error);

    CallGuard* guard_;
    std::string tenant_;
    bool probe_;  // of a half-open breaker, and not told yet
  };

  explicit CallGuard(CallGuardOptions options, Clock& clock = system_clock());
  ~CallGuard();
  CallGuard(const CallGuard&) = delete;
  CallGuard& operator=(const CallGuard&) = delete;

  // Without a tenant a call may take any free place. Errors, with nothing sent: OVERLOADED, `unreachable`.
  [[nodiscard]] Result<Call> begin(std::string_view tenant = {});
  [[nodiscard]] CallGuardFigures figures() const;

 private:
  const CallGuardOptions options_;
  Clock& clock_;
  mutable std::mutex mutex_;
  Breaker breaker_;
  std::uint32_t calls_ = 0;
  std::map<std::string, std::uint32_t, std::less<>> tenants_;  // those with calls under way
  std::uint64_t refused_ = 0;
  std::string last_failure_;
};

// Of this process, sorted; guards of the same kind and name are added up.
[[nodiscard]] std::vector<CallGuardFigures> call_guards();

}  // namespace ez
