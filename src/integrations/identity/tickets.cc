#include "identity/tickets.h"

#include "base/base64.h"
#include "base/json.h"
#include "identity/tokens.h"
#include "security/crypto/primitives.h"

namespace ez::identity {
namespace {

constexpr std::size_t kMaxSpentTickets = 100'000;

Error stale_ticket() {
  return Error(Code::SignInFailed, "this sign-in took too long, is finished already, or did not begin here",
               "Begin again.");
}

}  // namespace

Tickets::Tickets(Clock& clock) : clock_(clock), key_(security::master_key_of(random_text())) {}

Tickets::Mark Tickets::mark_of(const Value& content) {
  return {content.int_or("expires_us", 0), std::string(content.string_or("id", ""))};
}

Result<std::string> Tickets::issue(std::string_view purpose, Value content) const {
  content.set("purpose", purpose);
  content.set("id", random_hex(32));
  content.set("expires_us", clock_.monotonic_us() + kLifetimeMs * 1000);
  EZ_ASSIGN(const std::string sealed, key_->wrap(to_json(content)));
  return to_base64url(sealed);
}

Result<Value> Tickets::open(std::string_view purpose, std::string_view ticket) const {
  const auto plain = key_->unwrap(from_base64url(ticket).value_or(""));
  if (!plain.ok()) return stale_ticket();
  EZ_ASSIGN(Value content, parse_json(*plain));
  const Mark mark = mark_of(content);
  std::lock_guard lock(mutex_);
  if (content.string_or("purpose", "") != purpose || mark.first <= clock_.monotonic_us() ||
      spent_.contains(mark))
    return stale_ticket();
  return content;
}

Status Tickets::spend(const Value& content) {
  const Mark mark = mark_of(content);
  std::lock_guard lock(mutex_);
  const std::int64_t now = clock_.monotonic_us();
  spent_.erase(spent_.begin(), spent_.lower_bound({now, ""}));
  if (spent_.size() >= kMaxSpentTickets) return Error(Code::Overloaded, "there are too many sign-ins");
  if (mark.first <= now || !spent_.insert(mark).second) return stale_ticket();
  return {};
}

}  // namespace ez::identity
