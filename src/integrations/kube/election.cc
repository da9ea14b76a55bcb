#include "kube/election.h"

#include <unistd.h>

#include "base/random.h"
#include "telemetry/log.h"

namespace ez::kube {
namespace {

std::string lease_identity() {
  char host[128] = {};
  (void)::gethostname(host, sizeof host - 1);
  return std::string(host) + "_" + std::to_string(system_random().next());
}

}  // namespace

Election::Election(Client& client, std::string name_space, std::int64_t seconds)
    : client_(client), name_space_(std::move(name_space)), seconds_(seconds), identity_(lease_identity()) {}

Status Election::claim() {
  const auto found = client_.get(kLease.path(name_space_, kOperatorName));
  if (!found.ok() && !is_not_found(found)) return found.error();
  Value lease = found.ok() ? *found : kLease.make(name_space_, kOperatorName);
  const std::int64_t now_us = system_clock().monotonic_us();
  Value spec = at(lease, "spec");
  if (spec != at(lease_, "spec")) changed_us_ = now_us;
  lease_ = lease;
  std::string now = format_time(system_clock().now_ms());
  now.insert(now.size() - 1, "000");  // a MicroTime has six digits
  if (const std::string holder = text_at(spec, "holderIdentity"); holder != identity_) {
    leads_until_us_ = 0;
    if (!holder.empty() && (now_us - changed_us_) / 1'000'000 < spec.int_or("leaseDurationSeconds", 0))
      return {};
    spec = Value::Map{{"holderIdentity", identity_},
                      {"leaseDurationSeconds", seconds_},
                      {"acquireTime", now},
                      {"leaseTransitions", spec.int_or("leaseTransitions", -1) + 1}};
  }
  spec.set("renewTime", now);
  set_at(lease, "spec", spec);
  EZ_ASSIGN(lease_, found.ok() ? client_.replace(kLease, lease) : client_.create(kLease, lease));
  leads_until_us_ = now_us + seconds_ * 2'000'000 / 3;
  return {};
}

void Election::run(const Cancellation& stop, const std::function<void()>& elected) {
  do {
    const std::int64_t led_until_us = leads_until_us_;
    if (const Status claimed = claim(); !claimed.ok())
      EZ_LOG(kWarning, "operator", "the lease cannot be had", {"error", claimed.error().message()});
    if (leading() && system_clock().monotonic_us() >= led_until_us) {
      EZ_LOG(kInfo, "operator", "leading", {"identity", identity_});
      elected();
    }
  } while (!stop.wait_for(std::chrono::milliseconds(seconds_ * 1000 / 6)));
  if (leads_until_us_.exchange(0) == 0) return;
  set_at(lease_, "spec.holderIdentity", "");
  (void)client_.replace(kLease, lease_);  // otherwise it runs out
}

}  // namespace ez::kube
