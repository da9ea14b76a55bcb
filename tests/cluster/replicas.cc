// Three replicas of the real log and the real election over a fake etcd, in one thread, by a seed. While a
// call is on its way time passes and the others act; it may be lost, lose its answer, arrive late or twice,
// or meet a full store. EZ_CLUSTER_SEEDS (1000) and EZ_CLUSTER_FIRST (1) say which seeds.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <set>

#include "base/environment_text.h"
#include "cluster/log/replicated_log.h"
#include "cluster/objects/store_objects.h"
#include "cluster/store/address.h"
#include "fake_etcd.h"
#include "log/crc32c.h"
#include "log/testing.h"
#include "telemetry/log.h"

namespace ez::cluster {
namespace {

constexpr int kStepsPerSeed = 400;

// Bugs that are planted between a replica and the store.
enum class Mutation {
  kNone,
  kNoFence,
  kNoHeadCheck,
  kNoVacancyCheck,
  kShortLease,
  kLostTakenForDone,
  kLostTakenForRefused
};

struct Totals {
  std::uint64_t acknowledged = 0, unknown = 0, rejected = 0, terms = 0, restores = 0, late = 0,
                simulated_ms = 0;
};

// What is true, whatever a replica believes.
struct World {
  World(std::uint64_t seed, Mutation planted, Totals& sums) : random(seed), mutation(planted), totals(sums) {}

  void expect(bool holds, const char* otherwise) {
    if (!holds && violation.empty()) violation = otherwise;
  }
  bool fault(std::uint64_t per_thousand) { return random.chance(per_thousand * weather, 1000); }
  std::uint64_t acknowledged_before(std::int64_t time_us) const {
    const auto later = acknowledged.lower_bound(time_us);
    return later == acknowledged.begin() ? 0 : std::prev(later)->second;
  }

  SeededRandom random;
  const Mutation mutation;
  Totals& totals;
  std::uint64_t weather = 1 + random.below(3);  // 0: no faults
  log::ManualClock clock;
  FakeEtcd etcd{clock};
  std::function<void()> step;
  std::vector<Transaction> late;
  std::int64_t leases_lost_us = 0;
  std::uint64_t tickets = 0;
  std::vector<std::uint32_t> states{0};                // after each record
  std::map<std::int64_t, std::uint64_t> acknowledged;  // by time, the last index
  std::set<std::uint64_t> committed, rejected, epochs;
  std::string violation;
};

class FaultyLink final : public Store {
 public:
  explicit FaultyLink(World& world) : world_(world) {}

  Result<std::vector<Entry>> range(const KeyRange& keys, std::size_t limit) override {
    return call([&] { return world_.etcd.range(keys, limit); });
  }

  Result<bool> commit(const Transaction& asked) override {
    Transaction sent = asked;
    std::erase_if(sent.conditions, [this](const Entry& condition) { return is_left_out(condition); });
    const Error full(Code::LogDiskFull, "database space exceeded");
    if (world_.fault(5)) {
      if (world_.random.chance(1, 2)) (void)world_.etcd.commit(sent);  // the one that fills it is applied
      return full;
    }
    const bool delayed = world_.fault(20);
    if (delayed) world_.late.push_back(sent);
    auto done = delayed ? timed_out() : call([&] { return world_.etcd.commit(sent); });
    if (!done.ok() && world_.mutation == Mutation::kLostTakenForDone) return true;
    if (!done.ok() && world_.mutation == Mutation::kLostTakenForRefused) return full;
    return done;
  }

  Result<LeaseId> grant(std::chrono::seconds life) override {
    return call(
        [&] { return world_.etcd.grant(world_.mutation == Mutation::kShortLease ? life / 2 : life); });
  }
  Result<bool> renew(LeaseId lease) override {
    auto alive = call([&] { return world_.etcd.renew(lease); });
    return alive.ok() && world_.fault(100) ? true : alive;  // of a member that was deposed and does not know
  }
  Status revoke(LeaseId lease) override {
    return call([&] { return world_.etcd.revoke(lease); });
  }
  void watch(const std::string& key, const std::function<void()>& changed,
             const Cancellation& stop) override {
    if (!world_.fault(200)) world_.etcd.watch(key, changed, stop);
  }
  Status compact() override { return world_.etcd.compact(); }

 private:
  bool is_left_out(const Entry& condition) const {
    if (condition.key != kLeaderKey)
      return world_.mutation == Mutation::kNoHeadCheck && condition.key.ends_with("/head");
    return world_.mutation == (condition.value.empty() ? Mutation::kNoVacancyCheck : Mutation::kNoFence);
  }

  Error timed_out() {
    world_.clock.advance_ms(200);
    return Error(Code::ClusterUnreachable, "no answer");
  }

  // A slow member, or a caller that is paused.
  void travel() {
    world_.clock.advance_ms(1);
    if (!world_.fault(3)) return;
    world_.clock.advance_ms(static_cast<std::int64_t>(world_.random.below(3'000)));
    for (std::uint64_t steps = world_.random.below(20); steps > 0; --steps) world_.step();
  }

  template <typename Call>
  auto call(Call at_etcd) -> decltype(at_etcd()) {
    travel();
    if (world_.fault(1)) cut_until_us_ = world_.clock.monotonic_us() + 5'000'000;
    if (world_.clock.monotonic_us() < cut_until_us_ || world_.fault(10)) return timed_out();
    auto answer = at_etcd();
    travel();
    if (world_.fault(10)) return timed_out();
    return answer;
  }

  World& world_;
  std::int64_t cut_until_us_ = 0;
};

// Its state is a checksum over all records.
class Replica final : public log::LogListener {
 public:
  explicit Replica(World& world) : world_(world), link_(world) {}

  void step() {
    if (std::exchange(busy_, true)) return;
    if (world_.fault(3) || over_) crash();
    if (!log_ || (!term_ && world_.random.chance(1, 4))) campaign_or_follow();
    if (log_) term_ ? lead() : follow();
    busy_ = false;
  }
  [[nodiscard]] std::uint64_t applied() const { return applied_; }

 private:
  void crash() {
    if (term_ && world_.random.chance(1, 2)) term_->resign();
    log_.reset();
    term_.reset();
    unanswered_.clear();
    leading_ = over_ = false;
  }

  void campaign_or_follow() {
    const auto won = Term::campaign(link_, world_.clock, {.name = "replica", .retry_pause = {}});
    term_ = won.ok() ? *won : nullptr;
    if (term_) {
      world_.expect(world_.epochs.insert(term_->epoch().value).second, "two terms have one epoch");
      ++world_.totals.terms;
    }
    if ((term_ || !log_) && !open().ok()) crash();
  }

  Status open() {
    EZ_ASSIGN(log_, ReplicatedLog::open(link_, *objects_, world_.clock, "simulated", term_));
    EZ_ASSIGN(const auto snapshot, log_->newest_snapshot());
    applied_ = state_ = 0;
    if (snapshot) {
      EZ_ASSIGN(const std::string bytes, snapshot->read(100));
      applied_ = snapshot->index().value;
      state_ = static_cast<std::uint32_t>(leading_number(bytes));
      world_.expect(world_.states.at(applied_) == state_, "a snapshot holds another state");
      ++world_.totals.restores;
    }
    return log_->start(LogIndex{applied_}, *this);
  }

  void follow() {
    link_.watch(
        kPulseKey, [this] { log_->hear_pulse(); }, never_);
    log_->poll({});
    world_.expect(applied_ >= world_.acknowledged_before(log_->complete_at_us()),
                  "a follower is staler than it says");
  }

  void lead() {
    // A lease that is taken away early is noticed with the next renewal; writes are fenced meanwhile too.
    if (leading_ && term_->certain() && world_.clock.monotonic_us() > world_.leases_lost_us + 2'000'000)
      world_.expect(applied_ >= world_.acknowledged_before(INT64_MAX), "a leader answers from the past");
    if (world_.random.chance(1, 2)) term_->renew();
    for (std::uint64_t records = world_.random.below(4); records > 0; --records) {
      const std::uint64_t ticket = ++world_.tickets;
      std::string record = std::to_string(ticket) + " ";
      if (world_.random.chance(1, 2'000)) {  // too large for one entry
        while (record.size() < 200'000) record += std::to_string(world_.random.next());
      }
      if (log_->append(term_->epoch(), log::Ticket{ticket}, record).ok()) unanswered_.insert(ticket);
    }
    log_->poll({});
    if (leading_ && world_.random.chance(1, 12)) (void)snapshot_and_trim();
  }

  Status snapshot_and_trim() {
    EZ_ASSIGN(const auto writer, log_->begin_snapshot(LogIndex{applied_}, term_->epoch()));
    EZ_TRY(writer->write(std::to_string(state_)));
    EZ_TRY(writer->commit());
    return log_->trim(LogIndex{applied_});
  }

  void committed(const log::Record& record) override {
    const std::uint64_t ticket = leading_number(record.bytes);
    world_.expect(record.index.value == ++applied_, "records have a gap");
    state_ = log::crc32c(state_, record.bytes);
    if (applied_ == world_.states.size()) {
      world_.states.push_back(state_);
      world_.expect(world_.committed.insert(ticket).second, "a record is in the log twice");
    }
    world_.expect(world_.states.at(applied_) == state_, "replicas differ: a committed record was replaced");
    world_.expect(!world_.rejected.contains(ticket), "a rejected record is in the log");
    if (record.ticket.value == 0) return;
    world_.expect(record.ticket.value == ticket && unanswered_.erase(ticket) == 1, "a wrong ticket");
    const std::uint64_t last = std::max(applied_, world_.acknowledged_before(INT64_MAX));
    world_.acknowledged[world_.clock.monotonic_us()] = last;
    ++world_.totals.acknowledged;
  }

  void append_ended(log::Ticket ticket, log::AppendOutcome outcome) override {
    world_.expect(unanswered_.erase(ticket.value) == 1, "an append is answered twice");
    ++(outcome == log::AppendOutcome::kUnknown ? world_.totals.unknown : world_.totals.rejected);
    if (outcome == log::AppendOutcome::kUnknown) return;
    world_.rejected.insert(ticket.value);
    world_.expect(!world_.committed.contains(ticket.value), "a rejected record is in the log");
  }

  void leadership(Epoch, bool leading) override {
    world_.expect(unanswered_.empty(), "an append is never answered");
    leading_ = leading;
    over_ = term_ && !leading;
  }

  void failed(const Error& error) override {
    world_.expect(error.retry(), error.message().c_str());
    over_ = true;
  }

  World& world_;
  FaultyLink link_;
  const std::unique_ptr<storage::ObjectStore> objects_ = objects_in(link_, world_.clock, world_.random);
  const Cancellation never_;
  std::shared_ptr<Term> term_;
  std::unique_ptr<ReplicatedLog> log_;
  std::set<std::uint64_t> unanswered_;
  std::uint64_t applied_ = 0;
  std::uint32_t state_ = 0;
  bool busy_ = false, leading_ = false, over_ = false;
};

// What went wrong; empty when nothing did.
std::string simulate(std::uint64_t seed, Mutation mutation, Totals& totals) {
  World world(seed, mutation, totals);
  std::deque<Replica> replicas;
  for (int i = 0; i < 3; ++i) replicas.emplace_back(world);
  world.step = [&] {
    world.clock.advance_ms(static_cast<std::int64_t>(world.random.below(60)));
    if (!world.late.empty() && world.random.chance(1, 8)) {
      std::swap(world.late[world.random.below(world.late.size())], world.late.back());
      totals.late += *world.etcd.commit(world.late.back());
      world.late.pop_back();
    }
    if (world.fault(2)) {
      world.etcd.lose_leases();
      world.leases_lost_us = world.clock.monotonic_us();
    }
    replicas[world.random.below(replicas.size())].step();
  };
  for (int i = 0; i < kStepsPerSeed && world.violation.empty(); ++i) world.step();
  // Without faults, and with a newcomer, all get beyond everything that was ever committed.
  world.weather = 0;
  replicas.emplace_back(world);
  const auto is_behind = [goal = world.states.size()](const Replica& one) { return one.applied() < goal; };
  for (int i = 0; world.violation.empty() && std::ranges::any_of(replicas, is_behind); ++i) {
    world.step();
    world.expect(i < 2'000, "the cluster does not recover");
  }
  totals.simulated_ms += static_cast<std::uint64_t>(world.clock.now_ms());
  return world.violation;
}

class Replicas : public testing::Test {
 protected:
  Replicas() {
    telemetry::LogOptions quiet;
    quiet.level = telemetry::Level::kError;
    logger_ = telemetry::Logger::open(quiet, system_clock()).value();
    telemetry::set_process_logger(logger_.get());
  }
  ~Replicas() override { telemetry::set_process_logger(nullptr); }

  static std::uint64_t setting(const char* name, std::uint64_t usual) {
    return environment_text(name).empty() ? usual : leading_number(environment_text(name));
  }

  std::unique_ptr<telemetry::Logger> logger_;
  Totals totals_;
};

TEST_F(Replicas, NothingAcknowledgedIsLost) {
  const std::uint64_t first = setting("EZ_CLUSTER_FIRST", 1), seeds = setting("EZ_CLUSTER_SEEDS", 1'000);
  for (std::uint64_t seed = first; seed < first + seeds; ++seed)
    ASSERT_EQ(simulate(seed, Mutation::kNone, totals_), "") << "EZ_CLUSTER_FIRST=" << seed;
  std::cout << totals_.simulated_ms / 60'000 << " simulated minutes, " << totals_.terms << " terms, "
            << totals_.acknowledged << " records acknowledged, " << totals_.unknown << " unknown, "
            << totals_.rejected << " rejected, " << totals_.late << " transactions applied late\n";
  for (const std::uint64_t seen :
       {totals_.acknowledged, totals_.unknown, totals_.rejected, totals_.restores, totals_.late})
    EXPECT_GE(seen, seeds / 10);
}

TEST_F(Replicas, EveryMutationOfTheFencingIsFound) {
  for (const Mutation mutation :
       {Mutation::kNoFence, Mutation::kNoHeadCheck, Mutation::kNoVacancyCheck, Mutation::kShortLease,
        Mutation::kLostTakenForDone, Mutation::kLostTakenForRefused}) {
    std::string found;
    std::uint64_t seed = 0;
    while (found.empty() && seed < 1'000) found = simulate(++seed, mutation, totals_);
    std::cout << "mutation " << static_cast<int>(mutation) << ", seed " << seed << ": " << found << "\n";
    EXPECT_NE(found, "");
  }
}

}  // namespace
}  // namespace ez::cluster
