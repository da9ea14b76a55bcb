// Which .mcp.json people have trusted, in <data>/mcp-trust.json: one record for each namespace and
// repository.
//
// Thread-safe. Readers never wait for a write. While the file cannot be read, nothing is trusted and nothing
// is changed (IO_FAILED).
#pragma once

#include <mutex>
#include <string>

#include "base/result.h"
#include "base/value.h"

namespace ez::api {

class McpTrustStore {
 public:
  explicit McpTrustStore(const std::string& data);

  // A map of records by repository.
  [[nodiscard]] Result<Value> of(const std::string& name_space) const;
  // Durable on return. A null record removes. IO_FAILED, DISK_FULL, PAYLOAD_TOO_LARGE.
  [[nodiscard]] Status set(const std::string& name_space, const std::string& repository, const Value& record);

 private:
  const std::string path_;
  std::mutex writing_;
  mutable std::mutex mutex_;
  Result<Value> namespaces_;  // changed under both locks
};

}  // namespace ez::api
