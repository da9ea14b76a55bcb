// Keeps a rotating secret out of the process's log without filling its redactor. One thread at a time.
#pragma once

#include <deque>
#include <string>

#include "base/credential.h"

namespace ez::telemetry {

class RecentSecrets {
 public:
  // Redacts this value, and forgets the oldest of more than sixteen.
  void add(const std::string& secret);

 private:
  std::deque<std::string> secrets_;
};

// For one Credential: the same reader, whose recent values are redacted.
[[nodiscard]] Credential::Reader hidden_from_logs(Credential::Reader reader);

}  // namespace ez::telemetry
