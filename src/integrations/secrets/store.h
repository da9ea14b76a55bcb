// Store: where the secrets of tasks are kept. One is embedded, one is Vault's. Thread-safe; calls block.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::secrets {

inline constexpr std::size_t kMinValueBytes = 6;  // a shorter one cannot be told from ordinary text
inline constexpr std::size_t kMaxValueBytes = 32 * 1024;
inline constexpr std::size_t kMaxSecrets = 10'000;  // of the embedded store

struct SecretId {
  std::string name_space;
  std::string name;
  auto operator<=>(const SecretId&) const = default;
};

// What ez sets has the one field "value"; what comes from Vault may have others.
using SecretFields = std::map<std::string, std::string>;

struct SecretInfo {
  std::int64_t version = 0;
  std::int64_t updated_ms = 0;
};

// Errors: SECRET_NOT_FOUND, and those of what lies below.
class Store {
 public:
  virtual ~Store() = default;
  // Durable on return.
  [[nodiscard]] virtual Result<SecretInfo> put(const SecretId& id, const std::string& value) = 0;
  [[nodiscard]] virtual Result<SecretFields> read(const SecretId& id) = 0;
  [[nodiscard]] virtual Result<SecretInfo> describe(const SecretId& id) = 0;
  [[nodiscard]] virtual Result<std::vector<std::string>> names(const std::string& name_space) = 0;
  [[nodiscard]] virtual Status remove(const SecretId& id) = 0;
};

// REQUEST_INVALID. What passes may be a part of a path.
[[nodiscard]] Status check_id(const SecretId& id);
[[nodiscard]] Error secret_not_found(const SecretId& id);
// The members of a JSON object; what is no text, as JSON.
[[nodiscard]] SecretFields fields_of(const Value& object);

}  // namespace ez::secrets
