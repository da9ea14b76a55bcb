#include "secrets/vault_leases.h"

#include <algorithm>

#include "base/json.h"

namespace ez::secrets {
namespace {

constexpr const char* kLeaseRecords = "lease/";
constexpr std::chrono::seconds kLongestLease{3'600};  // one that lives longer is renewed as if it did not
constexpr int kRenewalsInLifetime = 3;

}  // namespace

Result<Value> VaultLeases::load(const std::string& record) {
  EZ_ASSIGN(const std::string text, records_.read(record));
  return parse_json(text);
}

Result<bool> VaultLeases::keep(const std::string& record, const Value& lease) {
  const std::lock_guard lock(keep_mutex_);
  EZ_ASSIGN(const auto known, records_.describe(record));
  if (!known) EZ_TRY(records_.put(record, to_json(lease)));
  return !known;
}

Result<SecretFields> VaultLeases::issue(Fence attempt, const SecretId& id, const std::string& path) {
  const std::string record = kLeaseRecords + std::to_string(attempt.value) + "/" + id.name;
  EZ_ASSIGN(const auto known, records_.describe(record));
  if (!known) {
    EZ_ASSIGN(const Vault::Answer answer, vault_.call("GET", path));
    if (!answer.data().is_map()) return Error(Code::SecretNotFound, "Vault has nothing at " + path);
    const std::string_view lease_id = answer.body.string_or("lease_id", "");
    if (lease_id.empty()) return fields_of(answer.data());
    const Value made =
        Value::Map{{"lease_id", lease_id},       {"renewable", answer.body.bool_or("renewable", false)},
                   {"token", answer.token},      {"fence", static_cast<std::int64_t>(attempt.value)},
                   {"namespace", id.name_space}, {"name", id.name},
                   {"fields", answer.data()}};
    const auto kept = keep(record, made);
    if (!kept.ok() || !*kept) (void)revoke(made);  // nobody has seen it; at worst it expires
    EZ_TRY(kept);
  }
  EZ_ASSIGN(const Value lease, load(record));
  return fields_of(*lease.find("fields"));
}

Status VaultLeases::revoke(const Value& lease) {
  const Value body = Value::Map{{"lease_id", lease.string_or("lease_id", "")}, {"sync", true}};
  EZ_TRY(vault_.call("POST", "sys/leases/revoke", body));
  return {};
}

Result<std::chrono::milliseconds> VaultLeases::renew(const Value& lease) {
  // Vault ends a lease with the token that asked for it, which may no longer be the one that ez uses.
  EZ_ASSIGN(const auto of_token, vault_.renew_token(std::string(lease.string_or("token", ""))));
  std::chrono::seconds left = of_token.count() > 0 ? std::min(of_token, kLongestLease) : kLongestLease;
  if (lease.bool_or("renewable", false)) {
    const Value body = Value::Map{{"lease_id", lease.string_or("lease_id", "")}};
    EZ_ASSIGN(const Vault::Answer answer, vault_.call("POST", "sys/leases/renew", body));
    left = std::clamp(std::chrono::seconds(answer.body.int_or("lease_duration", 0)), std::chrono::seconds(1),
                      left);
  }
  return std::chrono::milliseconds(left) / kRenewalsInLifetime;
}

Status VaultLeases::tend_one(const std::string& record, const HasEnded& has_ended) {
  EZ_ASSIGN(const Value lease, load(record));
  if (!has_ended(Fence{static_cast<std::uint64_t>(lease.int_or("fence", 0))})) {
    const auto now = std::chrono::steady_clock::now();
    if (now < renew_at_[record]) return {};
    EZ_ASSIGN(const auto pause, renew(lease));
    renew_at_[record] = now + pause;
    return {};
  }
  const Status revoked = revoke(lease);
  if (!revoked.ok() && revoked.error().retry()) return revoked;
  // What Vault refuses to revoke is left to expire. Taking access away does not wait for the audit's disk.
  security::AuditEvent event;
  event.principal = "ez";
  event.action = "secret.revoke";
  event.resource = "secret/" + std::string(lease.string_or("name", ""));
  event.name_space = lease.string_or("namespace", "");
  event.allowed = revoked.ok();
  if (!revoked.ok()) event.reason = revoked.error().message();
  event.details = Value::Map{{"fence", lease.int_or("fence", 0)}};
  (void)audit_.record(event);
  renew_at_.erase(record);
  EZ_TRY(records_.remove(record));
  return revoked;
}

Status VaultLeases::tend(const HasEnded& has_ended, const Cancellation& stop) {
  EZ_ASSIGN(const auto all, records_.paths(kLeaseRecords));
  Status last;
  for (const std::string& record : all) {
    const Status tended = tend_one(record, has_ended);
    if (tended.ok()) continue;
    last = tended.error().in(record);
    if (stop.cancelled()) break;
  }
  return last;
}

}  // namespace ez::secrets
