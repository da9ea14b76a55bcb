// The log's conformance suite, and what every Store and ObjectStore has to do. On the fake etcd, or on the
// store that EZ_TEST_STORE names, with objects in EZ_TEST_BLOBS or else in that store.

#include "base/call_guard.h"
#include "base/environment_text.h"
#include "cluster/log/replicated_log.h"
#include "cluster/member/guarded_store.h"
#include "cluster/member/shared_files.h"
#include "cluster/objects/s3.h"
#include "cluster/objects/store_objects.h"
#include "cluster/store/etcd.h"
#include "cluster/store/postgres.h"
#include "fake_etcd.h"
#include "log/log_conformance.h"
#include "security/crypto/primitives.h"
#include "storage/attempt_logs.h"
#include "storage/blob_store.h"
#include "storage/sqlite.h"

namespace ez::cluster {
namespace {

using namespace std::chrono_literals;

template <typename T>
T must(Result<T> result) {
  if (!result.ok()) throw std::runtime_error(result.error().to_string());
  if constexpr (!std::is_void_v<T>) return std::move(result).value();
}

template <typename T>
std::string_view code_of(const Result<T>& result) {
  return result.ok() ? "" : result.error().name();
}

// An empty cluster.
class Place : public log::LogHarness {
 public:
  Place() {
    const std::string name = "t" + std::to_string(system_random().next());
    if (const std::string url = environment_text("EZ_TEST_STORE"); !url.empty()) {
      Address address = must(Address::parse(url));
      const bool etcd = url.starts_with("etcd");
      (etcd ? address.path : address.options["schema"]) = name;
      std::vector<std::string> warnings;
      store = must(etcd ? open_etcd(address, 30s) : open_postgres(address, 30s, warnings));
    }
    objects = objects_in(*store, system_clock(), system_random());
    if (const std::string url = environment_text("EZ_TEST_BLOBS"); !url.empty()) {
      Address address = must(Address::parse(url));
      address.path = name;
      objects = must(open_s3(address));
    }
  }

  // The one before is not told.
  std::shared_ptr<Term> next_term() {
    must(store->commit({.erases = {KeyRange::only(kLeaderKey)}}));
    return must(Term::campaign(*store, system_clock(), {.name = "test", .lease = 300s}));
  }

  Result<std::unique_ptr<log::Log>> open() override {
    return std::unique_ptr<log::Log>(
        must(ReplicatedLog::open(*store, *objects, system_clock(), "test", next_term())));
  }

  std::unique_ptr<Store> store = std::make_unique<FakeEtcd>(system_clock());
  std::unique_ptr<storage::ObjectStore> objects;
};

class Stores : public testing::Test, public Place {
 protected:
  ~Stores() override { set_file_replica(nullptr); }

  std::unique_ptr<log::Log> lead(log::RecordingListener& listener) {
    auto opened = must(open());
    must(opened->start({}, listener));
    log::poll_until(*opened, [&] { return listener.leading || listener.failure; });
    return opened;
  }
  static void write(log::Log& to, const log::RecordingListener& listener, const std::string& bytes) {
    must(to.append(listener.epoch, log::Ticket{1}, bytes));
    to.poll({});
  }

  log::TemporaryDirectory here_, there_;
  log::RecordingListener first_, second_;
};

TEST_F(Stores, ATransactionIsWholeAndOnlyUnderItsConditions) {
  EXPECT_TRUE(
      must(store->commit({.conditions = {{"a", ""}}, .puts = {{"a", "1"}, {"a/b", "2"}, {"ab", "3"}}})));
  for (const Entry& wrong : {Entry{"a", ""}, Entry{"a", "2"}, Entry{"absent", "1"}})
    EXPECT_FALSE(must(store->commit({.conditions = {{"ab", "3"}, wrong}, .erases = {KeyRange::below("")}})));
  EXPECT_TRUE(must(store->commit({.conditions = {{"a", "1"}}, .erases = {KeyRange::only("a")}})));
  for (int i = 0; i < 4; ++i) must(store->compact());  // at last of a revision that has been compacted
  EXPECT_EQ(must(store->get("a")), "");
  EXPECT_EQ(must(store->list("a")).size(), 2U);
}

TEST_F(Stores, AKeyEndsWithItsLeaseAndAWatchHearsIt) {
  const LeaseId lease = must(store->grant(300s));
  EXPECT_TRUE(must(store->commit({.puts = {{"held", "1"}}, .lease = lease})));
  EXPECT_TRUE(must(store->renew(lease)));
  Cancellation stop, stands, ended;
  const auto look = [&] { (must(store->get("held")).empty() ? ended : stands).cancel(); };
  std::jthread watcher([&] {
    while (!stop.wait_for(10ms)) store->watch("held", look, stop);
  });
  EXPECT_TRUE(stands.wait_for(30s));
  for (int twice = 0; twice < 2; ++twice) EXPECT_EQ(code_of(store->revoke(lease)), "");
  EXPECT_TRUE(ended.wait_for(30s));
  stop.cancel();
  EXPECT_FALSE(must(store->renew(lease)));
  EXPECT_FALSE(must(store->commit({.puts = {{"held", "2"}}, .lease = lease})));
}

TEST_F(Stores, ADeposedLeaderCommitsNothing) {
  const auto deposed = lead(first_);
  const std::string large = security::random_bytes(2'000'000);  // more than etcd takes at once
  write(*deposed, first_, large);
  const auto next = lead(second_);
  write(*deposed, first_, "late");
  write(*next, second_, "next");
  EXPECT_EQ(first_.ended.size(), 1U);
  EXPECT_TRUE(second_.bodies() == std::vector<std::string>({large, "next"}));
}

TEST_F(Stores, ADamagedOrMissingRecordIsNeverSkipped) {
  const auto writer = lead(first_);
  for (const char* bytes : {"one", "two", "three"}) write(*writer, first_, bytes);
  Entry flipped = must(store->list("log/test/batch/")).at(1);
  flipped.value.back() ^= 1;
  for (const Transaction& harm :
       {Transaction{.puts = {flipped}}, Transaction{.erases = {KeyRange::only(flipped.key)}}}) {
    must(store->commit(harm));
    log::RecordingListener listener;
    lead(listener);
    ASSERT_TRUE(listener.failure.has_value());
    EXPECT_EQ(listener.failure->name(), "LOG_DAMAGED");
    EXPECT_LE(listener.records.size(), 1U);
  }
}

TEST_F(Stores, ObjectsOfAnySizeComeBack) {
  for (const std::size_t size : {9'000'000, 0, 5}) {  // the first in several parts
    const std::string bytes = security::random_bytes(size);
    must(objects->put("folder/a", bytes));
    EXPECT_TRUE(must(objects->get("folder/a")) == bytes) << size;
  }
  must(objects->put("folder/b", "b"));
  EXPECT_EQ(must(objects->list("folder/", "")).at(0).bytes, 5U);
  EXPECT_EQ(must(objects->list("folder/", "folder/a")).at(0).name, "folder/b");
  EXPECT_TRUE(must(objects->list("folder/", "folder/b")).empty());
  for (const char* name : {"folder/a", "folder/a", "folder/b"}) must(objects->remove(name));
  EXPECT_EQ(code_of(objects->get("folder/a")), "BLOB_NOT_FOUND");
  EXPECT_TRUE(must(store->list("piece/")).empty());
}

TEST_F(Stores, ABlobOutlivesItsCacheUntilNothingRefersToIt) {
  const auto blobs = must(storage::BlobStore::open(here_.path(), {}, system_clock()));
  blobs->share_with(*objects);
  const std::string used = must(blobs->put("used")).sha256, unused = must(blobs->put("unused")).sha256;
  must(blobs->add_ref("run/r1", used));
  const std::int64_t hour = 3'600'000, now = system_clock().now_ms();
  EXPECT_EQ(must(blobs->collect(now + 2 * hour, hour, 10)).removed, 2U);
  for (int page = 0; page < 2; ++page) EXPECT_EQ(must(blobs->collect_shared(now, hour)), 0U);
  EXPECT_EQ(must(blobs->collect_shared(now + 2 * hour, hour)), 1U);
  EXPECT_EQ(must(blobs->get(used, 100)), "used");
  EXPECT_EQ(code_of(blobs->stat(unused)), "BLOB_NOT_FOUND");
}

TEST_F(Stores, TheLogOfAnAttemptGoesOnUnderEachLeader) {
  const storage::AttemptId id{RunId{1}, "task", 1};
  const auto leader_in = [this](const log::TemporaryDirectory& folder) {
    auto logs = must(storage::AttemptLogs::open(folder.path(), {}));
    logs->share_with(*objects);
    return logs;
  };
  const auto deposed = leader_in(here_);
  must(deposed->append(id, 0, "one "));
  must(leader_in(there_)->append(id, 4, "two three"));
  must(deposed->append(id, 4, "two"));
  EXPECT_EQ(must(leader_in(here_)->read(id, 0, 100)).bytes, "one two three");
}

TEST_F(Stores, ADatabaseHasEveryConfirmedChangeAndNoneOfADeposedLeader) {
  const auto open_in = [](const log::TemporaryDirectory& folder) {
    return must(storage::Database::open(folder.path() + "/secrets.db", storage::Database::Mode::kReadWrite,
                                        Code::IoFailed));
  };
  must(open_in(here_)->execute("CREATE TABLE t(v); INSERT INTO t VALUES ('brought along')"));
  const auto files = std::make_shared<SharedFiles>(*store, here_.path(), "secret");
  must(SharedFiles::lead(files, next_term()));
  auto database = open_in(here_);
  must(database->execute("INSERT INTO t VALUES (randomblob(300000)); INSERT INTO t VALUES (3)"));
  EXPECT_EQ(must(store->list("chunk/")).size(), 5U) << "chunks that were replaced are gone";
  next_term();
  EXPECT_EQ(code_of(database->execute("DELETE FROM t")), "OUTCOME_UNKNOWN");
  EXPECT_EQ(code_of(must(database->prepare("INSERT INTO t VALUES (4)")).run()), "OUTCOME_UNKNOWN");
  database.reset();
  files->stop_leading();
  must(files->restore());
  EXPECT_EQ(code_of(SharedFiles(*store, there_.path(), "another").restore()), "DECRYPTION_FAILED");
  must(SharedFiles(*store, there_.path(), "secret").restore());
  for (const auto* folder : {&here_, &there_}) {
    const auto restored = open_in(*folder);
    must(restored->check());
    auto count = must(restored->prepare("SELECT count(*) FROM t"));
    must(count.step());
    EXPECT_EQ(count.integer(0), 3);
  }
}

TEST(StoreGuard, AnOpenBreakerShowsAndCostsNoLease) {
  log::ManualClock clock;
  auto owned = std::make_unique<FakeEtcd>(clock);
  FakeEtcd& etcd = *owned;
  const auto store = guarded_store(std::move(owned), "etcd", "test", clock);
  const auto term = must(Term::campaign(*store, clock, {.name = "test"}));
  clock.advance_ms(1'500);
  etcd.answers_reads = false;
  for (int i = 0; i < 5; ++i) EXPECT_EQ(code_of(store->get("a")), "CLUSTER_UNREACHABLE");
  etcd.answers_reads = true;
  EXPECT_TRUE(call_guards().at(0).open);
  EXPECT_EQ(code_of(store->commit({.puts = {{"a", "1"}}})), "CLUSTER_UNREACHABLE");
  term->renew();
  clock.advance_ms(1'500);
  EXPECT_TRUE(term->certain());
  EXPECT_EQ(must(store->get("a")), "");
  EXPECT_FALSE(call_guards().at(0).open);
}

}  // namespace
}  // namespace ez::cluster

namespace ez::log {
INSTANTIATE_TEST_SUITE_P(Stores, LogConformance,
                         testing::Values(HarnessFactory{"Cluster",
                                                        [] { return std::make_unique<cluster::Place>(); }}),
                         [](const auto& provider) { return provider.param.name; });
}  // namespace ez::log
