// One connection to PostgreSQL over libpq, whose every wait has an end. One thread at a time.
// Errors as of Store, and WRONG_STATE: a table or function is not there.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/cancellation.h"
#include "base/result.h"

struct pg_conn;

namespace ez::cluster {

class PostgresLink {
 public:
  using Settings = std::map<std::string, std::string>;  // libpq's keywords
  using Rows = std::vector<std::vector<std::string>>;

  // `prelude`: a statement that every transaction begins with. Its rows are dropped.
  [[nodiscard]] static Result<std::unique_ptr<PostgresLink>> connect(const std::string& url,
                                                                     const Settings& settings,
                                                                     std::string prelude);

  // A pooler is in between: the next transaction may run in another session, which other clients use too.
  [[nodiscard]] Result<bool> is_pooled(std::chrono::milliseconds timeout);

  // With parameters: one statement, and parameters and fields are in binary form. Without: any number of
  // statements, and fields are text. Either is one transaction. After an error the link is of no more use.
  [[nodiscard]] Result<Rows> query(const std::string& sql, const std::vector<std::string>& parameters,
                                   std::chrono::milliseconds timeout);
  // The payload of the next notification; an error when `stop` is cancelled first.
  [[nodiscard]] Result<std::string> notification(const Cancellation& stop);

 private:
  explicit PostgresLink(pg_conn* connection);
  [[nodiscard]] bool send_pipeline(const std::string& sql, const std::vector<std::string>& parameters);
  [[nodiscard]] Status await_result(std::int64_t deadline_us);
  [[nodiscard]] Error broken() const;

  const std::unique_ptr<pg_conn, void (*)(pg_conn*)> connection_;
  std::string prelude_, warning_;
};

// A bytea[] in binary form.
[[nodiscard]] std::string bytea_array(const std::vector<std::string_view>& elements);

}  // namespace ez::cluster
