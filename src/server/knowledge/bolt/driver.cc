#include "knowledge/bolt/driver.h"

#include <algorithm>

#include "base/value_members.h"
#include "knowledge/text.h"

namespace ez::knowledge::bolt {
namespace {

constexpr std::int64_t kBoltConnectMs = 10'000;
constexpr std::int64_t kConnectionLifeUs = 300'000'000;
constexpr std::size_t kMaxIdleConnections = 8;
constexpr std::size_t kMaxServersOfRole = 16;

Message about_rows(Message::Tag tag, std::int64_t count) {
  return {tag, Value::List(1, Value::Map{{"n", count}})};
}

}  // namespace

Driver::Driver(Options options)
    : options_(std::move(options)),
      first_server_(options_.address.authority()),
      routing_(options_.routes ? Value(Value::Map{{"address", first_server_}}) : Value()),
      guard_({.kind = "neo4j",
              .name = first_server_,
              .breaker = {5, 500, 2'000},
              .unreachable = Code::KnowledgeUnavailable}) {
  transport_.tls = options_.tls;
  transport_.proxy = "";  // Bolt is not HTTP
  transport_.connect_timeout = std::chrono::milliseconds(kBoltConnectMs);
}

http::WaitLimits Driver::limits(std::int64_t timeout_ms) const {
  return {system_clock().monotonic_us() + timeout_ms * 1'000, {&cancel_}};
}

Result<Driver::Lease> Driver::lease_at(const std::string& server) {
  const std::int64_t now_us = system_clock().monotonic_us();
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(idle_,
                  [now_us](const Lease& old) { return old.ends_us < now_us || !old.connection->usable(); });
    for (auto kept = idle_.begin(); kept != idle_.end(); ++kept) {
      if (kept->server != server) continue;
      Lease taken = std::move(*kept);
      idle_.erase(kept);
      return taken;
    }
  }
  EZ_ASSIGN(const auto address,
            http::parse_server_address((options_.address.secure ? "https://" : "http://") + server));
  EZ_ASSIGN(http::Wire wire, http::Wire::connect(address, transport_, limits(kBoltConnectMs),
                                                 address.secure ? "bolt+s" : "bolt"));
  Lease lease{server, std::make_unique<Connection>(std::move(wire)), now_us + kConnectionLifeUs};
  Value credentials = Value::Map{{"scheme", "none"}};
  if (!options_.password.empty())
    credentials = Value::Map{
        {"scheme", "basic"}, {"principal", options_.user}, {"credentials", options_.password.value()}};
  EZ_TRY(lease.connection->greet(routing_, credentials, limits(kBoltConnectMs)));
  return lease;
}

void Driver::give_back(Lease lease) {
  const std::lock_guard lock(mutex_);
  if (idle_.size() < kMaxIdleConnections) idle_.push_back(std::move(lease));
}

Status Driver::ask_for_routes(const std::string& router) {
  EZ_ASSIGN(Lease lease, lease_at(router));
  const Message request{Message::kRoute, {routing_, Value::List{}, Value::Map{{"db", options_.database}}}};
  EZ_ASSIGN(const Value answer, lease.connection->call(request, limits(kBoltConnectMs)));
  give_back(std::move(lease));
  const Value* table = answer.find("rt");
  if (table == nullptr) return Error(Code::ServerUnreachable, "it gave no routing table");
  const std::lock_guard lock(mutex_);
  routes_.clear();
  for (const Value& entry : list_at(*table, "servers"))
    routes_[std::string(entry.string_or("role", ""))] = texts_at(entry, "addresses", kMaxServersOfRole);
  routes_end_us_ =
      system_clock().monotonic_us() + std::clamp<std::int64_t>(table->int_or("ttl", 0), 0, 3'600) * 1'000'000;
  return {};
}

Status Driver::renew_routes() {
  std::unique_lock lock(mutex_);
  if (system_clock().monotonic_us() < routes_end_us_) return {};
  const std::vector<std::string> routers = routes_["ROUTE"];
  lock.unlock();
  for (const std::string& router : routers) {
    if (router != first_server_ && ask_for_routes(router).ok()) return {};
  }
  return ask_for_routes(first_server_);
}

Result<Driver::Lease> Driver::lease_for(const std::string& role) {
  if (!options_.routes) return lease_at(first_server_);
  EZ_TRY(renew_routes());
  std::unique_lock lock(mutex_);
  const std::vector<std::string> servers = routes_[role];
  const std::size_t turn = turn_++;
  lock.unlock();
  Error last(Code::KnowledgeUnavailable, "no server has the role " + role);
  for (std::size_t i = 0; i < servers.size(); ++i) {
    Result<Lease> lease = lease_at(servers[(turn + i) % servers.size()]);
    if (lease.ok()) return lease;
    last = lease.error();
  }
  return last;
}

Result<Table> Driver::exchange(Lease lease, const Transaction& transaction, std::int64_t timeout_ms) {
  Connection& connection = *lease.connection;
  const http::WaitLimits wait = limits(timeout_ms);
  std::unique_lock lock(mutex_);
  const Value terms = Value::Map{{"db", options_.database},
                                 {"mode", transaction.writes ? "w" : "r"},
                                 {"tx_timeout", timeout_ms},
                                 {"bookmarks", bookmarks_}};
  lock.unlock();
  const bool several = transaction.statements.size() != 1;
  if (several) EZ_TRY(connection.call({Message::kBegin, Value::List(1, terms)}, wait));
  Table table;
  Value summary;
  for (const Statement& statement : transaction.statements) {
    const Message request{Message::kRun,
                          {statement.text, statement.parameters, several ? Value(Value::Map{}) : terms}};
    EZ_ASSIGN(const Value head, connection.call(request, wait));
    table = {list_at(head, "fields"), {}};
    EZ_ASSIGN(summary, connection.call(about_rows(Message::kPull, transaction.max_rows), wait, &table.rows));
    if (!summary.bool_or("has_more", false)) continue;
    if (!transaction.writes) return table;  // closing the connection ends the query
    EZ_ASSIGN(summary, connection.call(about_rows(Message::kDiscard, -1), wait));
  }
  if (several) {
    EZ_ASSIGN(summary, connection.call({Message::kCommit}, wait));
  }
  give_back(std::move(lease));
  lock.lock();
  const Value* bookmark = summary.find("bookmark");
  if (bookmark != nullptr && transaction.writes && options_.routes) bookmarks_.assign(1, *bookmark);
  return table;
}

Result<Table> Driver::attempt(const Transaction& transaction, std::int64_t usual_ms) {
  EZ_ASSIGN(Lease lease, lease_for(transaction.writes ? "WRITE" : "READ"));
  if (transaction.timeout_ms == 0) return exchange(std::move(lease), transaction, usual_ms);
  const std::int64_t deadline_us = limits(transaction.timeout_ms).deadline_us;
  Result<Table> table = exchange(std::move(lease), transaction, transaction.timeout_ms);
  if (table.ok() || system_clock().monotonic_us() < deadline_us) return table;
  return Error(Code::CypherLimit, "the query was not done in its time");
}

Result<Table> Driver::run(const Transaction& transaction) {
  EZ_ASSIGN(CallGuard::Call call, guard_.begin());
  Result<Table> table = attempt(transaction, call.timeout().count());
  const auto is_of_query = [](Code code) { return code == Code::CypherInvalid || code == Code::CypherLimit; };
  if (table.ok() || (transaction.timeout_ms != 0 && is_of_query(table.error().code()))) {
    call.succeeded();
    return table;
  }
  call.failed(table.error().message());
  const std::lock_guard lock(mutex_);
  routes_end_us_ = 0;
  bookmarks_.clear();  // a database that was restored would never reach them
  return Error(Code::KnowledgeUnavailable, "Neo4j at " + first_server_ + ": " + table.error().message());
}

}  // namespace ez::knowledge::bolt
