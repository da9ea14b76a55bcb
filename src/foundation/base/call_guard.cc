#include "base/call_guard.h"

#include <utility>

namespace ez {
namespace {

constexpr std::size_t kMaxGuardFailureBytes = 300;

struct GuardList {
  std::mutex mutex;
  std::vector<const CallGuard*> guards;
};

GuardList& guard_list() {
  static GuardList* const list = new GuardList;  // never destroyed: static guards may end later
  return *list;
}

}  // namespace

CallGuard::Call::Call(CallGuard& guard, std::string_view tenant, bool probe)
    : guard_(&guard), tenant_(tenant), probe_(probe) {}

CallGuard::Call::Call(Call&& other) noexcept
    : guard_(std::exchange(other.guard_, nullptr)), tenant_(std::move(other.tenant_)), probe_(other.probe_) {}

CallGuard::Call::~Call() {
  if (guard_ == nullptr) return;
  const std::lock_guard lock(guard_->mutex_);
  if (probe_) guard_->breaker_.forgotten();
  --guard_->calls_;
  if (!tenant_.empty() && --guard_->tenants_[tenant_] == 0) guard_->tenants_.erase(tenant_);
}

void CallGuard::Call::succeeded() {
  const std::lock_guard lock(guard_->mutex_);
  probe_ = false;
  guard_->breaker_.succeeded();
}

void CallGuard::Call::failed(std::string_view why) {
  const std::lock_guard lock(guard_->mutex_);
  probe_ = false;
  guard_->breaker_.failed(guard_->clock_.monotonic_us() / 1000);
  guard_->last_failure_ = why.substr(0, kMaxGuardFailureBytes);
}

void CallGuard::Call::end_with_status(int status) {
  if (status >= 502 && status <= 504) return failed("it answered " + std::to_string(status));
  succeeded();
}

void CallGuard::Call::end_with_error(const Error& error) {
  const Code code = error.code();
  if (code == Code::ServerUnreachable || code == Code::OutcomeUnknown) failed(error.message());
}

CallGuard::CallGuard(CallGuardOptions options, Clock& clock)
    : options_(std::move(options)), clock_(clock), breaker_(options_.breaker) {
  const std::lock_guard lock(guard_list().mutex);
  guard_list().guards.push_back(this);
}

CallGuard::~CallGuard() {
  const std::lock_guard lock(guard_list().mutex);
  std::erase(guard_list().guards, this);
}

Result<CallGuard::Call> CallGuard::begin(std::string_view tenant) {
  const std::int64_t now_ms = clock_.monotonic_us() / 1000;
  const std::lock_guard lock(mutex_);
  const auto refuse = [this](Code code, const std::string& why) {
    ++refused_;
    return Error(code, options_.kind + " " + options_.name + why);
  };
  if (!breaker_.allows(now_ms)) return refuse(options_.unreachable, " keeps failing: " + last_failure_);
  const auto held = tenants_.find(tenant);
  if ((held == tenants_.end() ? 0 : held->second) >= options_.max_calls - calls_)
    return refuse(Code::Overloaded, " has " + std::to_string(calls_) + " calls under way already");
  breaker_.began(now_ms);
  ++calls_;
  if (!tenant.empty()) ++tenants_[std::string(tenant)];
  return Call(*this, tenant, !breaker_.is_closed());
}

CallGuardFigures CallGuard::figures() const {
  const std::lock_guard lock(mutex_);
  return {options_.kind,      options_.name, !breaker_.is_closed(), calls_,
          options_.max_calls, refused_,      last_failure_};
}

std::vector<CallGuardFigures> call_guards() {
  std::map<std::string, CallGuardFigures> by_name;
  const std::lock_guard lock(guard_list().mutex);
  for (const CallGuard* guard : guard_list().guards) {
    const CallGuardFigures one = guard->figures();
    const auto [place, added] = by_name.try_emplace(one.kind + " " + one.name, one);
    if (added) continue;
    CallGuardFigures& sum = place->second;
    if (one.open) sum.last_failure = one.last_failure;
    sum.open = sum.open || one.open;
    sum.calls += one.calls;
    sum.max_calls += one.max_calls;
    sum.refused += one.refused;
  }
  std::vector<CallGuardFigures> all;
  for (auto& [name, figures] : by_name) all.push_back(std::move(figures));
  return all;
}

}  // namespace ez
