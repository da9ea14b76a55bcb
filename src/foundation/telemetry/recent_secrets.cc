#include "telemetry/recent_secrets.h"

#include <algorithm>

#include "telemetry/log.h"

namespace ez::telemetry {

void RecentSecrets::add(const std::string& secret) {
  constexpr std::size_t kMaxRecent = 16;
  Redactor& redactor = process_logger().redactor();
  if (std::erase(secrets_, secret) == 0 && !redactor.add_secret(secret)) return;
  secrets_.push_back(secret);
  if (secrets_.size() <= kMaxRecent) return;
  redactor.remove_secret(secrets_.front());
  secrets_.pop_front();
}

Credential::Reader hidden_from_logs(Credential::Reader reader) {
  return [read = std::move(reader), recent = RecentSecrets()](const std::string& path) mutable {
    Result<std::string> value = read(path);
    if (value.ok()) recent.add(*value);
    return value;
  };
}

}  // namespace ez::telemetry
