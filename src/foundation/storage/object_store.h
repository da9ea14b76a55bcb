// ObjectStore: bytes by name, in a place that all servers of a cluster reach. Names consist of letters,
// digits and "-_./". What was put is durable, whole, and seen by the next call of anybody.
//
// Thread-safe; calls block. Errors: CLUSTER_UNREACHABLE, CLUSTER_REFUSED, BLOB_DAMAGED, IO_FAILED.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::storage {

struct ObjectInfo {
  std::string name;
  std::uint64_t bytes = 0;
  std::int64_t put_ms = 0;
};

class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  [[nodiscard]] virtual Status put(const std::string& name, std::string_view bytes) = 0;
  [[nodiscard]] virtual Status put_file(const std::string& name, const std::string& path) = 0;
  // Both: BLOB_NOT_FOUND. The file is synced; after an error there is none.
  [[nodiscard]] virtual Result<std::string> get(const std::string& name) = 0;
  [[nodiscard]] virtual Status get_file(const std::string& name, const std::string& path) = 0;
  // The next ones after the name `after` that begin with `prefix`, by name; none at the end.
  [[nodiscard]] virtual Result<std::vector<ObjectInfo>> list(const std::string& prefix,
                                                             const std::string& after) = 0;
  // Without effect when there is none.
  [[nodiscard]] virtual Status remove(const std::string& name) = 0;
};

}  // namespace ez::storage
