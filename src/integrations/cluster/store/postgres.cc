#include "cluster/store/postgres.h"

#include <atomic>
#include <mutex>
#include <optional>
#include <utility>

#include "base/environment_text.h"
#include "cluster/store/postgres_link.h"
#include "security/crypto/big_endian.h"

namespace ez::cluster {
namespace {

constexpr std::size_t kMaxIdlePostgresLinks = 8;
constexpr std::chrono::milliseconds kPooledWatchPause{100};

// Whoever has conditions locks the one row of `fence` first, and so sees all that was committed before.
constexpr char kPostgresSchema[] = R"sql(
CREATE TABLE IF NOT EXISTS fence (one boolean PRIMARY KEY CHECK (one));
INSERT INTO fence VALUES (true) ON CONFLICT DO NOTHING;
CREATE TABLE IF NOT EXISTS leases (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, life interval NOT NULL, renewed timestamptz NOT NULL);
CREATE TABLE IF NOT EXISTS entries (
  key bytea PRIMARY KEY, value bytea NOT NULL, lease bigint REFERENCES leases ON DELETE CASCADE);
ALTER TABLE entries ALTER value SET STORAGE EXTERNAL;
CREATE INDEX IF NOT EXISTS entries_by_lease ON entries (lease) WHERE lease IS NOT NULL;
CREATE OR REPLACE FUNCTION transact(conditions bytea[], erases bytea[], puts bytea[], held bigint)
RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
  IF cardinality(conditions) > 0 THEN PERFORM FROM fence FOR UPDATE; END IF;
  IF held <> 0 THEN
    PERFORM FROM leases WHERE id = held FOR KEY SHARE;
    IF NOT FOUND THEN RETURN false; END IF;
  END IF;
  FOR i IN 1 .. cardinality(conditions) BY 2 LOOP
    IF coalesce((SELECT value FROM entries WHERE key = conditions[i]), '') <> conditions[i + 1] THEN
      RETURN false;
    END IF;
  END LOOP;
  FOR i IN 1 .. cardinality(erases) BY 2 LOOP
    DELETE FROM entries WHERE key >= erases[i] AND key < erases[i + 1];
  END LOOP;
  FOR i IN 1 .. cardinality(puts) BY 2 LOOP
    INSERT INTO entries VALUES (puts[i], puts[i + 1], nullif(held, 0))
      ON CONFLICT (key) DO UPDATE SET value = excluded.value, lease = excluded.lease;
    IF position('/'::bytea IN puts[i]) = 0 THEN
      PERFORM pg_notify(current_schema(), encode(puts[i], 'escape'));
    END IF;
  END LOOP;
  RETURN true;
END $$;
)sql";

// That lease, and all that have run out.
constexpr char kEndPostgresLeases[] =
    "WITH ended AS (DELETE FROM leases WHERE id = $1 OR renewed + life < clock_timestamp() RETURNING id)"
    " SELECT pg_notify(current_schema(), '') FROM ended";

// Settings last for one transaction, so that a pooler can give the session to anybody afterwards.
// A plan that was made while the table was small must not scan it later.
std::string postgres_prelude(const std::string& schema) {
  return "SELECT set_config('search_path', '" + schema +
         "', true), set_config('synchronous_commit', 'on', true),"
         " set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),"
         " set_config('lock_timeout', '5s', true)";
}

constexpr char kPostgresKeepalives[] =
    "SET tcp_keepalives_idle = 5; SET tcp_keepalives_interval = 2; SET tcp_keepalives_count = 3;";

std::string postgres_bigint(std::int64_t number) {
  return security::to_big_endian(static_cast<std::uint64_t>(number), 8);
}

template <typename Pair>
std::string postgres_pairs(const std::vector<Pair>& pairs) {
  std::vector<std::string_view> flat;
  for (const auto& [first, second] : pairs) {
    flat.emplace_back(first);
    flat.emplace_back(second);
  }
  return bytea_array(flat);
}

class PostgresStore final : public Store {
 public:
  using Rows = PostgresLink::Rows;

  PostgresStore(std::string url, PostgresLink::Settings settings, Credential password,
                const std::string& schema, std::chrono::milliseconds timeout)
      : url_(std::move(url)),
        settings_(std::move(settings)),
        password_(std::move(password)),
        schema_('"' + schema + '"'),
        timeout_(timeout) {}

  Status check_durability(bool require_fsync, std::vector<std::string>& warnings) {
    EZ_ASSIGN(const Rows found,
              query("SELECT current_setting('fsync'), current_setting('synchronous_standby_names')", {}));
    if (found.at(0).at(0) != "on" && require_fsync) {
      return Error(Code::ClusterRefused,
                   "PostgreSQL runs without fsync: a power cut would lose what it confirmed",
                   "Set `fsync = on` in postgresql.conf. If its storage is durable without, add "
                   "require_fsync=0 to the address.");
    }
    if (found.at(0).at(0) != "on")
      warnings.emplace_back(
          "PostgreSQL runs without fsync: unless its storage is durable without, a power cut loses commits");
    if (found.at(0).at(1).empty()) {
      warnings.emplace_back(
          "PostgreSQL waits for no standby (synchronous_standby_names is empty): unless its storage is "
          "replicated, a failover loses the last commits");
    }
    return {};
  }

  Result<std::vector<Entry>> range(const KeyRange& keys, std::size_t limit) override {
    auto rows = query("SELECT key, value FROM entries WHERE key >= $1 AND key < $2 ORDER BY key LIMIT $3",
                      {keys.from, keys.to, postgres_bigint(static_cast<std::int64_t>(limit))});
    std::vector<Entry> entries;
    if (lacks_schema(rows)) return entries;
    if (!rows.ok()) return rows.error();
    for (auto& row : *rows) entries.push_back({std::move(row.at(0)), std::move(row.at(1))});
    return entries;
  }

  Result<bool> commit(const Transaction& transaction) override {
    EZ_ASSIGN(const Rows rows,
              write("SELECT transact($1, $2, $3, $4)",
                    {postgres_pairs(transaction.conditions), postgres_pairs(transaction.erases),
                     postgres_pairs(transaction.puts), postgres_bigint(transaction.lease)}));
    return rows.at(0).at(0) == "\1";
  }

  Result<LeaseId> grant(std::chrono::seconds life) override {
    EZ_TRY(revoke(0));
    EZ_ASSIGN(const Rows rows, query("INSERT INTO leases (life, renewed)"
                                     " VALUES ($1::bigint * interval '1s', clock_timestamp()) RETURNING id",
                                     {postgres_bigint(life.count())}));
    return static_cast<LeaseId>(security::from_big_endian(rows.at(0).at(0)));
  }

  // Nothing ends by itself here: whoever renews a lease ends those that have run out.
  Result<bool> renew(LeaseId lease) override {
    EZ_ASSIGN(const Rows rows,
              query("UPDATE leases SET renewed = clock_timestamp() WHERE id = $1 RETURNING id",
                    {postgres_bigint(lease)}));
    EZ_TRY(revoke(0));
    return !rows.empty();
  }

  Status revoke(LeaseId lease) override {
    EZ_TRY(write(kEndPostgresLeases, {postgres_bigint(lease)}));
    return {};
  }

  void watch(const std::string& key, const std::function<void()>& changed,
             const Cancellation& stop) override {
    if (pooled_) return poll_key(key, changed, stop);
    const auto link = connect();
    if (!link.ok() || pooled_ || !(*link)->query("LISTEN " + schema_, {}, timeout_).ok()) return;
    for (Result<std::string> heard = key; heard.ok(); heard = (*link)->notification(stop)) {
      if (heard->empty() || *heard == key) changed();
    }
  }

  Status compact() override { return {}; }  // autovacuum does

 private:
  static bool lacks_schema(const Result<Rows>& rows) {
    return !rows.ok() && rows.error().code() == Code::WrongState;
  }

  // LISTEN needs a session of one's own.
  void poll_key(const std::string& key, const std::function<void()>& changed, const Cancellation& stop) {
    std::optional<std::string> last;
    do {
      const auto value = get(key);
      if (!value.ok()) return;
      if (std::exchange(last, *value) != *value) changed();
    } while (!stop.wait_for(kPooledWatchPause));
  }

  Result<Rows> write(const std::string& sql, const std::vector<std::string>& parameters) {
    if (auto rows = query(sql, parameters); !lacks_schema(rows)) return rows;
    // An owner of the schema needs no right to create one.
    EZ_TRY(query("SELECT pg_advisory_xact_lock(hashtext('" + schema_ +
                     "')); DO $$ BEGIN IF NOT EXISTS ("
                     "SELECT FROM pg_namespace WHERE '\"' || nspname || '\"' = '" +
                     schema_ + "') THEN CREATE SCHEMA " + schema_ + "; END IF; END $$;" + kPostgresSchema,
                 {}));
    return query(sql, parameters);
  }

  Result<std::unique_ptr<PostgresLink>> borrow() {
    if (const std::lock_guard lock(mutex_); !idle_.empty()) {
      auto kept = std::move(idle_.back());
      idle_.pop_back();
      return kept;
    }
    return connect();
  }

  Result<std::unique_ptr<PostgresLink>> connect() {
    PostgresLink::Settings settings = settings_;
    settings.emplace("password", password_.value());
    EZ_ASSIGN(auto link, PostgresLink::connect(url_, settings, postgres_prelude(schema_)));
    EZ_ASSIGN(const bool pooled, link->is_pooled(timeout_));
    pooled_ = pooled;
    if (!pooled) EZ_TRY(link->query(kPostgresKeepalives, {}, timeout_));
    return link;
  }

  Result<Rows> query(const std::string& sql, const std::vector<std::string>& parameters) {
    EZ_ASSIGN(auto link, borrow());
    auto rows = link->query(sql, parameters, timeout_);
    const std::lock_guard lock(mutex_);
    if (!rows.ok()) {
      idle_.clear();  // they lead to the same server
    } else if (idle_.size() < kMaxIdlePostgresLinks) {
      idle_.push_back(std::move(link));
    }
    return rows;
  }

  const std::string url_;
  const PostgresLink::Settings settings_;
  const Credential password_;
  const std::string schema_;  // quoted
  const std::chrono::milliseconds timeout_;
  std::atomic<bool> pooled_{false};
  std::mutex mutex_;
  std::vector<std::unique_ptr<PostgresLink>> idle_;
};

}  // namespace

Result<std::unique_ptr<Store>> open_postgres(Address address, std::chrono::milliseconds timeout,
                                             std::vector<std::string>& warnings) {
  const std::string schema = address.take("schema", "ez");
  if (!is_plain_name(schema, "_") || schema.size() > 63)
    return Error(Code::InvalidArgument, "the option schema takes up to 63 letters, digits and _");
  EZ_ASSIGN(const std::int64_t require_fsync, address.take_number("require_fsync", 1, 0, 1));
  if (address.password.empty()) address.password = environment_text("PGPASSWORD");
  PostgresLink::Settings settings = address.options;
  settings["target_session_attrs"] = "read-write";  // a standby would answer with the past
  settings.insert({{"user", address.user},
                   {"application_name", "ez"},
                   {"connect_timeout", "5"},
                   {"keepalives_idle", "5"},
                   {"keepalives_interval", "2"}});
  auto store = std::make_unique<PostgresStore>(address.shown(), std::move(settings), address.password, schema,
                                               timeout);
  EZ_TRY(store->check_durability(require_fsync == 1, warnings));
  return std::unique_ptr<Store>(std::move(store));
}

}  // namespace ez::cluster
