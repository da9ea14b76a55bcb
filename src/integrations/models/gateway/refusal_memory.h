// What providers have refused by name, so that a refusal is paid once and not with every call. Bounded; it is
// forgotten after a day, since providers catch up. Internal to gateway/; the HTTP client's thread only.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "models/dialect/refused_members.h"

namespace ez::models {

class RefusalMemory {
 public:
  // `key`: the provider, its model and the endpoint.
  [[nodiscard]] RefusedMembers recall(const std::string& key, std::int64_t now_ms);
  void remember(const std::string& key, const RefusedMembers& members, std::int64_t now_ms);

 private:
  struct Entry {
    RefusedMembers members;  // oldest first
    std::int64_t since_ms = 0;
  };
  std::map<std::string, Entry> entries_;
};

}  // namespace ez::models
