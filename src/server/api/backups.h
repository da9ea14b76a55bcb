// What the API needs of a server's backups. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/result.h"
#include "base/value.h"

namespace ez::http {
class Router;
}

namespace ez::api {

// What is empty or 0 is as the server was started.
struct BackupRequest {
  std::string location;
  std::string key;
  std::int64_t keep = 0;
  bool full = false;
};

class Backups {
 public:
  // `location` has no credentials.
  using Permit = std::function<Status(const std::string& id, const std::string& location)>;
  virtual ~Backups() = default;
  // Queues a job if `permit` agrees, and returns it. WRONG_STATE, INVALID_ARGUMENT, OVERLOADED.
  [[nodiscard]] virtual Result<Value> request(const BackupRequest& wish, const Permit& permit) = 0;
  // Does not block.
  [[nodiscard]] virtual Value status() const = 0;
};

struct Context;
void add_backup_routes(http::Router& router, Context& context);

}  // namespace ez::api
