// Anybody can be refused, and a full audit disk stops everybody. So beyond a number in a minute refusals are
// only counted. One thread at a time.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "security/audit.h"

namespace ez::security {

class RefusalLimit {
 public:
  static constexpr std::int64_t kPerPrincipal = 600;  // all who are not known count as one
  static constexpr std::int64_t kOfAll = 6'000;

  // Whether it gets a record of its own.
  [[nodiscard]] bool admit(const AuditEvent& refusal);
  // Begins the next minute. Gives an event "audit.counted" for each principal and address that was held back.
  [[nodiscard]] std::vector<AuditEvent> close_minute();

 private:
  std::int64_t all_ = 0;
  std::map<std::string, std::int64_t> recorded_;
  std::map<std::pair<std::string, std::string>, std::int64_t> counted_;
};

}  // namespace ez::security
