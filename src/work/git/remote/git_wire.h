// The framing of git's protocol (gitprotocol-common(5), -v2(5), -pack(5)), as far as a request without
// negotiation needs it. Packs are made, checked and read by git. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::agents {

inline constexpr std::size_t kMaxRefUpdates = 200;

// Version 2. `wants` is not empty.
[[nodiscard]] std::string fetch_request(const std::vector<std::string>& wants,
                                        const std::vector<std::string>& haves,
                                        const std::vector<std::string>& shallow);

// Takes the pack out of the answer to it, which comes in pieces of any size.
class FetchAnswer {
 public:
  // The next bytes of the pack. GIT_FAILED.
  [[nodiscard]] Result<std::string> take(std::string_view piece);

 private:
  std::string pending_;
  bool in_pack_ = false;
};

struct RefUpdate {
  std::string ref;     // full name
  std::string before;  // empty: it is absent
  std::string after;
  friend bool operator==(const RefUpdate&, const RefUpdate&) = default;
};

// What stands before the pack of a push: all of them or none.
[[nodiscard]] std::string push_commands(const std::vector<RefUpdate>& updates);
// From the first bytes of a push. REQUEST_INVALID, also for a deletion. `length`: gets where the pack begins.
[[nodiscard]] Result<std::vector<RefUpdate>> read_push_commands(std::string_view bytes,
                                                                std::size_t* length = nullptr);
// The report of a push whose one reference was taken.
[[nodiscard]] std::string push_report(const std::string& ref);
// GIT_FAILED with git's reason, unless every reference was taken.
[[nodiscard]] Status read_push_report(std::string_view bytes);

}  // namespace ez::agents
