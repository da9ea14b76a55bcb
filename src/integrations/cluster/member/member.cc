#include "cluster/member/member.h"

#include <algorithm>

#include "base/json.h"
#include "base/thread_name.h"
#include "cluster/store/address.h"
#include "telemetry/log.h"

namespace ez::cluster {
namespace {

constexpr int kBeatsPerLease = 4;
constexpr int kBeatsForAName =
    4 * kBeatsPerLease;  // the sign of life of a server that died has ended by then
constexpr std::int64_t kCompactionUs = 300'000'000, kCompactionRetryUs = 10'000'000;
constexpr std::int64_t kLossShownMs = 7LL * 24 * 3'600'000;
constexpr std::int64_t kLossUnhealthyMs = 24LL * 3'600'000;
constexpr std::int64_t kObstacleUs = 30'000'000;  // the others try in between
constexpr char kSemanticsKey[] = "semantics";

std::string member_key(std::string_view name) { return "member/" + std::string(name); }
std::string life_key(std::string_view name) { return "alive/" + std::string(name); }

Value json_or_null(const std::string& text) {
  const auto parsed = parse_json(text);
  return parsed.ok() && parsed->is_map() ? *parsed : Value();
}

std::uint32_t common_semantics(const Value::List& members, std::int64_t own) {
  for (const Value& member : members) own = std::min(own, member.int_or("semantics", 0));
  return static_cast<std::uint32_t>(own);
}

bool has_successor(const Value::List& members) {
  return std::ranges::any_of(members, [](const Value& member) {
    return member.string_or("role", "") == "follower" && member.string_or("trouble", "").empty();
  });
}

Status check_barrier(const std::string& in_use, std::uint32_t own) {
  if (leading_number(in_use) <= own) return {};
  return Error(Code::VersionBarrier,
               "the cluster writes semantics " + in_use + ", and this server offers " + std::to_string(own),
               "Start the version of ez that the other members run.");
}

}  // namespace

Member::Member(Backing& backing, MemberOptions options)
    : backing_(backing),
      store_(*backing.store),
      options_(std::move(options)),
      listed_{member_key(options_.name), to_json(Value::Map{{"name", options_.name},
                                                            {"url", options_.url},
                                                            {"version", options_.version},
                                                            {"semantics", std::int64_t{backing.semantics}},
                                                            {"shares_records", true},
                                                            {"seals_forge_tokens", true},
                                                            {"directory", backing.directory_id}})} {}

Result<std::unique_ptr<Member>> Member::join(Backing& backing, MemberOptions options) {
  std::unique_ptr<Member> member(new Member(backing, std::move(options)));
  Member* const self = member.get();
  Status enrolled = self->enrol();
  for (int i = 0; i < kBeatsForAName && !enrolled.ok() && enrolled.error().code() == Code::ClusterMismatch;
       ++i) {
    std::this_thread::sleep_for(self->beat());
    enrolled = self->enrol();
  }
  EZ_TRY(enrolled);
  EZ_TRY(self->show_life());
  self->read_leader();
  EZ_TRY(self->survey());
  self->threads_.emplace_back([self] { self->keep_up(); });
  self->threads_.emplace_back([self] { self->keep_watching(kLeaderKey, [self] { self->read_leader(); }); });
  self->threads_.emplace_back([self] {
    self->keep_watching(kPulseKey, [self] {
      const std::lock_guard lock(self->mutex_);
      if (self->log_ != nullptr && !self->term_) self->log_->hear_pulse();
    });
  });
  return member;
}

Member::~Member() {
  resign();
  stop_.cancel();
  threads_.clear();
  if (lease_ != 0) (void)store_.revoke(lease_);
}

std::chrono::milliseconds Member::beat() const {
  return std::chrono::milliseconds(backing_.lease) / kBeatsPerLease;
}

// A name may pass to another data directory, that of a server that was wiped, once its holder is gone.
Status Member::enrol() {
  // The first leader sets the semantics while those that started with it still join.
  constexpr int kTries = 5;
  for (int i = 0; i < kTries; ++i) {
    EZ_ASSIGN(const std::string charter, store_.get(backing_.charter.key));
    if (charter != backing_.charter.value)
      return Error(Code::ClusterMismatch, backing_.store_shown + " does not hold this cluster any more");
    EZ_ASSIGN(const std::string in_use, store_.get(kSemanticsKey));
    EZ_TRY(check_barrier(in_use, backing_.semantics));
    EZ_ASSIGN(lease_, store_.grant(backing_.lease));
    shown_.clear();
    EZ_ASSIGN(const std::string before, store_.get(listed_.key));
    EZ_ASSIGN(const std::string alive, store_.get(life_key(options_.name)));
    if (!alive.empty() && json_or_null(before).string_or("directory", "") != backing_.directory_id) {
      return Error(Code::ClusterMismatch, "another server runs as the member " + options_.name,
                   "Give each server its own --node and --advertise.");
    }
    EZ_ASSIGN(const bool done,
              store_.commit({.conditions = {backing_.charter, {kSemanticsKey, in_use}, {listed_.key, before}},
                             .puts = {listed_}}));
    if (done) return {};
  }
  return Error(Code::ClusterUnreachable, "the cluster changed while this server joined it");
}

Status Member::show_life() {
  EZ_ASSIGN(const bool alive, store_.renew(lease_));
  if (!alive) EZ_TRY(enrol());
  std::unique_lock lock(mutex_);
  const std::string sign =
      to_json(Value::Map{{"applied", static_cast<std::int64_t>(log_ != nullptr ? log_->applied().value : 0)},
                         {"trouble", trouble_}});
  lock.unlock();
  if (sign == shown_) return {};
  EZ_ASSIGN(
      const bool done,
      store_.commit({.conditions = {listed_}, .puts = {{life_key(options_.name), sign}}, .lease = lease_}));
  shown_ = sign;
  return done ? Status() : enrol();
}

void Member::read_leader() {
  const std::int64_t asked_us = system_clock().monotonic_us();
  const auto holder = store_.get(kLeaderKey);
  const std::lock_guard lock(mutex_);
  if (!holder.ok() || asked_us < leader_read_us_) return;
  leader_read_us_ = asked_us;
  const Value before = std::exchange(leader_, json_or_null(*holder));
  if (before != leader_ || leader_since_us_ == 0) leader_since_us_ = asked_us;
  if (before != leader_) options_.wake();
}

Status Member::survey() {
  EZ_ASSIGN(Value::List all, members(options_.name));
  EZ_ASSIGN(const std::string epoch, store_.get("epoch"));
  EZ_ASSIGN(const std::string loss, store_.get(kLossKey));
  const std::int64_t missing =
      std::ranges::count_if(all, [](const Value& member) { return member.string_or("role", "") == "away"; });
  const std::lock_guard lock(mutex_);
  figures_ = {leading_number(epoch), std::ssize(all) - missing, missing, StoreLoss::parse(loss).at_ms};
  if (semantics_ == 0) return {};
  if (common_semantics(all, backing_.semantics) > semantics_ || (unfit_ && has_successor(all)))
    should_resign_ = true;
  for (Value& member : all) {
    if (member.string_or("role", "") != "leader") continue;
    if (!compaction_refusal_.empty()) member.set("compaction", compaction_refusal_);
    if (figures_.loss_ms > system_clock().now_ms() - kLossUnhealthyMs)
      member.set("loss", StoreLoss::parse(loss).summary());
  }
  seen_members_ = std::move(all);
  return {};
}

ClusterFigures Member::figures() const {
  const std::lock_guard lock(mutex_);
  return figures_;
}

Result<std::vector<std::string>> Member::older_members(std::string_view feature) const {
  EZ_ASSIGN(const auto listed, store_.list(member_key("")));
  std::vector<std::string> names;
  for (const Entry& entry : listed) {
    if (const Value member = json_or_null(entry.value); !member.bool_or(feature, false))
      names.emplace_back(member.string_or("name", ""));
  }
  return names;
}

// A follower does it for a leader of an older version.
void Member::note_service() {
  std::unique_lock lock(mutex_);
  bool served = term_ && term_->certain() && serving_;
  const std::string other(term_ ? "" : leader_.string_or("name", ""));
  lock.unlock();
  if (!other.empty()) {
    const auto older = older_members();
    served = older.ok() && std::ranges::count(*older, other) > 0;
  }
  served ? service_times_.extend() : service_times_.interrupt();
}

void Member::set_serving(bool serving) {
  note_service();
  serving_ = serving;
  note_service();
}

Result<ServiceTimes::Spans> Member::service_times() {
  note_service();
  return service_times_.read();
}

void Member::compact_when_due() {
  if (system_clock().monotonic_us() < compact_at_us_) return;
  const Status done = store_.compact();
  compact_at_us_ = system_clock().monotonic_us() + (done.ok() ? kCompactionUs : kCompactionRetryUs);
  const std::lock_guard lock(mutex_);
  if (done.ok()) return compaction_refusal_.clear();
  if (compaction_refusal_.empty())
    EZ_LOG(kWarning, "cluster", "the store is not compacted", {"error", done.error().to_string()});
  if (!done.error().retry())
    compaction_refusal_ = done.error().message() + ". " + std::string(done.error().hint());
}

void Member::keep_up() {
  name_thread("ez-member");
  bool reached = true;
  for (std::uint64_t beats = 0; !stop_.wait_for(beat()); ++beats) {
    const Status shown = show_life();
    if (std::exchange(reached, shown.ok()) && !shown.ok())
      EZ_LOG(kWarning, "cluster", "the store takes no sign of life", {"error", shown.error().to_string()});
    if (!shown.ok() &&
        (shown.error().code() == Code::ClusterMismatch || shown.error().code() == Code::VersionBarrier)) {
      const std::lock_guard lock(mutex_);
      failure_ = shown.error();
    }
    read_leader();
    if (beats % 2 != 0 || (!shown.ok() && semantics_ == 0)) continue;
    note_service();
    if (semantics_ != 0) compact_when_due();
    (void)survey();  // the last figures stay
  }
}

void Member::keep_watching(const char* key, const std::function<void()>& changed) {
  name_thread("ez-watch");
  do {
    store_.watch(key, changed, stop_);
  } while (!stop_.wait_for(beat()));
}

LeaderView Member::leader() const {
  const std::lock_guard lock(mutex_);
  if (term_ && !term_->ended()) return {options_.url, true, false, true};
  const bool in_touch = system_clock().monotonic_us() - leader_read_us_ < backing_.lease.count() * 2'000'000;
  const std::string url(leader_.string_or("url", ""));
  const bool long_vacant =
      url.empty() && leader_read_us_ - leader_since_us_ > backing_.lease.count() * 1'000'000;
  return {url == options_.url ? "" : url, false, url.empty(), in_touch,
          in_touch && (long_vacant || has_obstacle())};
}

bool Member::has_obstacle() const {
  return !obstacle_.empty() && system_clock().monotonic_us() < obstacle_until_us_;
}

std::optional<Error> Member::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

void Member::observe(ReplicatedLog* log) {
  const std::lock_guard lock(mutex_);
  log_ = log;
}

void Member::set_trouble(std::string trouble, bool unfit) {
  const std::lock_guard lock(mutex_);
  trouble_ = std::move(trouble);
  unfit_ = unfit && !trouble_.empty();
}

void Member::set_obstacle(std::string obstacle) {
  const std::lock_guard lock(mutex_);
  obstacle_ = std::move(obstacle);
  obstacle_until_us_ = system_clock().monotonic_us() + kObstacleUs;
}

Result<std::shared_ptr<Term>> Member::campaign() {
  const Candidate candidate{.name = options_.name,
                            .url = options_.url,
                            .lease = backing_.lease,
                            .conditions = {backing_.charter, listed_}};
  EZ_ASSIGN(auto term, Term::campaign(store_, system_clock(), candidate));
  if (!term) return term;
  renewer_ = std::jthread([this, term, pauses = static_cast<int>(beat() / candidate.retry_pause)] {
    name_thread("ez-term");
    for (term->rest(pauses); !term->ended(); term->rest(term->certain() ? pauses : 1)) term->renew();
    options_.wake();
  });
  const std::lock_guard lock(mutex_);
  should_resign_ = false;
  term_ = term;
  return term;
}

void Member::resign() {
  std::unique_lock lock(mutex_);
  const std::shared_ptr<Term> term = std::move(term_);
  semantics_ = 0;
  seen_members_.clear();
  lock.unlock();
  if (term) term->resign();
  renewer_ = {};
}

Result<std::uint32_t> Member::settle_semantics(Term& term) {
  EZ_ASSIGN(const std::string in_use, store_.get(kSemanticsKey));
  EZ_TRY(check_barrier(in_use, backing_.semantics));
  EZ_ASSIGN(const Value::List all, members(options_.name));
  const auto before = static_cast<std::uint32_t>(leading_number(in_use));
  const std::uint32_t settled = std::max(before, common_semantics(all, backing_.semantics));
  if (settled > before) EZ_TRY(term.advance(kSemanticsKey, in_use, std::to_string(settled)));
  semantics_ = settled;
  return settled;
}

Result<Value::List> Member::members(std::string_view leader) const {
  EZ_ASSIGN(const auto listed, store_.list(member_key("")));
  EZ_ASSIGN(const auto alive, store_.list(life_key("")));
  Value::List all;
  for (const Entry& entry : listed) {
    const Value member = json_or_null(entry.value);
    const std::string_view name = member.string_or("name", "");
    const auto found = std::ranges::find(alive, life_key(name), &Entry::key);
    const Value sign = found == alive.end() ? Value() : json_or_null(found->value);
    const char* others_role = sign.is_null() ? "away" : "follower";
    all.emplace_back(Value::Map{{"name", name},
                                {"url", member.string_or("url", "")},
                                {"version", member.string_or("version", "")},
                                {"semantics", member.int_or("semantics", 0)},
                                {"role", name == leader ? "leader" : others_role},
                                {"applied", sign.int_or("applied", 0)},
                                {"trouble", sign.string_or("trouble", "")}});
  }
  return all;
}

Result<Value> Member::describe(std::string_view leader, std::uint64_t epoch, std::uint64_t semantics) const {
  EZ_ASSIGN(Value::List all, members(leader));
  Value::List warnings(backing_.warnings.begin(), backing_.warnings.end());
  EZ_ASSIGN(const std::string lost, store_.get(kLossKey));
  if (const StoreLoss loss = StoreLoss::parse(lost); loss.at_ms > system_clock().now_ms() - kLossShownMs)
    warnings.emplace_back(loss.summary());
  EZ_ASSIGN(const auto older, older_members());
  for (const std::string& name : older)
    warnings.emplace_back("the audit records of " + name + " enter the cluster's chain when it is upgraded");
  const std::lock_guard lock(mutex_);
  if (term_ && !compaction_refusal_.empty()) warnings.emplace_back(compaction_refusal_);
  if (has_obstacle()) warnings.emplace_back(options_.name + " could not take over: " + obstacle_);
  return Value(Value::Map{{"enabled", true},
                          {"id", backing_.cluster_id},
                          {"store", backing_.store_shown},
                          {"blobs", backing_.blobs_shown},
                          {"leader", leader},
                          {"epoch", static_cast<std::int64_t>(epoch)},
                          {"semantics", static_cast<std::int64_t>(semantics)},
                          {"members", std::move(all)},
                          {"warnings", std::move(warnings)}});
}

Result<Value> Member::status() const {
  std::unique_lock lock(mutex_);
  if (!term_) return Error(Code::NotLeader, "this server does not lead any more");
  const Epoch epoch = term_->epoch();
  lock.unlock();
  return describe(options_.name, epoch.value, semantics_);
}

// In this order, so that a new epoch never comes with the vacancy before it.
Result<Value> Member::status_in_store() const {
  EZ_ASSIGN(const std::string epoch, store_.get("epoch"));
  EZ_ASSIGN(const std::string semantics, store_.get(kSemanticsKey));
  EZ_ASSIGN(const std::string holder, store_.get(kLeaderKey));
  const Value leader = json_or_null(holder);
  return describe(leader.string_or("name", ""), leading_number(epoch), leading_number(semantics));
}

Value::List Member::seen_members() const {
  const std::lock_guard lock(mutex_);
  return seen_members_;
}

Status Member::step_down() {
  EZ_ASSIGN(const Value::List all, members(options_.name));
  if (!has_successor(all))
    return Error(Code::WrongState, "no other member could lead now",
                 "`ez cluster status` shows the members.");
  should_resign_ = true;
  options_.wake();
  return {};
}

Status Member::remove(const std::string& name) {
  const Error unknown(Code::MemberNotFound, "the cluster has no member '" + name + "'");
  if (!is_plain_name(name, "-_.")) return unknown;
  EZ_ASSIGN(const std::string listed, store_.get(member_key(name)));
  if (listed.empty()) return unknown;
  EZ_ASSIGN(const bool removed, store_.commit({.conditions = {{life_key(name), ""}},
                                               .erases = {KeyRange::only(member_key(name))}}));
  if (removed) return {};
  return Error(Code::WrongState, "the member " + name + " runs", "Stop it first: `ez down` on its machine.");
}

}  // namespace ez::cluster
