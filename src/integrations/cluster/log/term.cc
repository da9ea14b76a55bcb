#include "cluster/log/term.h"

#include "base/json.h"

namespace ez::cluster {

Result<std::shared_ptr<Term>> Term::campaign(Store& store, Clock& clock, Candidate candidate) {
  std::shared_ptr<Term> term(new Term(store, clock, std::move(candidate)));
  term->renewed_us_ = clock.monotonic_us();
  EZ_ASSIGN(term->lease_, store.grant(term->candidate_.lease));
  const Result<bool> won = term->claim();
  if (won.ok() && *won) return term;
  term->resign();
  if (!won.ok()) return won.error();
  return std::shared_ptr<Term>();
}

Result<bool> Term::claim() {
  fence_ = {kLeaderKey,
            to_json(Value::Map{{"name", candidate_.name}, {"url", candidate_.url}, {"lease", lease_}})};
  Transaction take{.conditions = candidate_.conditions, .puts = {fence_}, .lease = lease_};
  take.conditions.push_back({kLeaderKey, ""});
  EZ_ASSIGN(const bool taken, store_.commit(take));
  if (!taken) return false;
  EZ_ASSIGN(const std::string last, store_.get("epoch"));
  epoch_ = Epoch{leading_number(last) + 1};
  return store_.commit({.conditions = {fence_}, .puts = {{"epoch", std::to_string(epoch_.value)}}});
}

// A twentieth is left for clocks that run at different speeds.
std::int64_t Term::certain_us() const { return candidate_.lease.count() * 950'000; }

bool Term::certain() const {
  return clock_.monotonic_us() < renewed_us_ + certain_us() && !ended_.cancelled();
}

bool Term::ended() {
  if (clock_.monotonic_us() > renewed_us_ + 2 * certain_us()) end();
  return ended_.cancelled();
}

void Term::renew() {
  const std::int64_t sent_us = clock_.monotonic_us();
  const Result<bool> alive = store_.renew(lease_);
  if (!alive.ok()) return;
  if (!*alive) return end();
  // A member of etcd that was deposed a moment ago still renews leases; a read needs the majority.
  const auto holder = store_.get(kLeaderKey);
  if (!holder.ok()) return;
  if (*holder != fence_.value) return end();
  renewed_us_ = sent_us;
}

void Term::resign() {
  end();
  (void)store_.revoke(lease_);  // otherwise it runs out
}

void Term::rest(int pauses) const { (void)ended_.wait_for(candidate_.retry_pause * pauses); }

std::string Term::unique_name() { return sortable(epoch_.value) + "-" + sortable(++names_); }

Status Term::advance(const std::string& key, const std::string& from, const std::string& to,
                     Transaction also) {
  Transaction change = std::move(also);
  change.conditions = {fence_, {key, from}};
  change.puts.push_back({key, to});
  bool in_flight = false;  // an earlier try may still arrive
  bool confirming = false;
  std::string why = "another server may lead now";
  for (; !ended(); rest()) {
    const Result<bool> done = store_.commit(change);
    if (done.ok() && *done) return {};
    if (!done.ok()) why = done.error().message();
    const bool full = !done.ok() && done.error().code() == Code::LogDiskFull;
    if (!done.ok() && !full) {
      if (!done.error().retry()) break;
      in_flight = true;
      continue;
    }
    if (confirming) break;
    const auto now = store_.get(key);
    if (!now.ok()) continue;
    if (full && !in_flight && *now == to) return {};
    if (full && !in_flight && *now == from) return done.error();
    if (*now != to) break;
    // It is there. But PostgreSQL may show what its standby has not got: a write behind it makes sure.
    change = {.conditions = {fence_, {key, to}}, .puts = {{key, to}}};
    confirming = true;
  }
  end();
  return Error(Code::OutcomeUnknown, "leadership was lost while a change was on its way: " + why);
}

}  // namespace ez::cluster
