// Driver: transactions over pooled connections, each at a server that the routing table names for it. A
// transaction sees all that this driver has committed. Nothing is repeated here. Thread-safe.
//
// Errors: KNOWLEDGE_UNAVAILABLE, OVERLOADED, CYPHER_INVALID, CYPHER_LIMIT.
#pragma once

#include <map>
#include <mutex>

#include "base/call_guard.h"
#include "knowledge/bolt/connection.h"
#include "knowledge/bolt/options.h"
#include "knowledge/store/store.h"

namespace ez::knowledge::bolt {

struct Statement {
  std::string text;
  Value parameters = Value::Map{};
};

struct Transaction {
  std::vector<Statement> statements;
  bool writes = false;
  std::int64_t max_rows = -1;  // all
  // Of a caller's query, whose end is CYPHER_LIMIT. 0: the usual time, whose end is the server's failure.
  std::int64_t timeout_ms = 0;
};

class Driver {
 public:
  explicit Driver(Options options);
  // The answer of its last statement.
  [[nodiscard]] Result<Table> run(const Transaction& transaction);
  void cancel() { cancel_.cancel(); }

 private:
  struct Lease {
    std::string server;  // host:port
    std::unique_ptr<Connection> connection;
    std::int64_t ends_us = 0;  // it is not lent again after that
  };

  [[nodiscard]] http::WaitLimits limits(std::int64_t timeout_ms) const;
  [[nodiscard]] Result<Lease> lease_at(const std::string& server);
  [[nodiscard]] Result<Lease> lease_for(const std::string& role);
  void give_back(Lease lease);
  [[nodiscard]] Status ask_for_routes(const std::string& router);
  [[nodiscard]] Status renew_routes();
  [[nodiscard]] Result<Table> exchange(Lease lease, const Transaction& transaction, std::int64_t timeout_ms);
  [[nodiscard]] Result<Table> attempt(const Transaction& transaction, std::int64_t usual_ms);

  const Options options_;
  const std::string first_server_;
  const Value routing_;
  http::ClientOptions transport_;
  CallGuard guard_;
  Cancellation cancel_;
  std::mutex mutex_;
  std::vector<Lease> idle_;
  std::map<std::string, std::vector<std::string>> routes_;  // servers by role
  std::int64_t routes_end_us_ = 0;
  std::size_t turn_ = 0;
  Value::List bookmarks_;
};

}  // namespace ez::knowledge::bolt
