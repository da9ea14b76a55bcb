// Finding in a request what a provider's error refuses by name, and leaving that out of requests. What a call
// cannot do without, and what bounds its cost, is never left out
// (ADR 158). Pure; thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "http/header_list.h"

namespace ez::models {

struct RefusedMember {
  std::string place;    // the members above it, without indexes: "messages.content"; or the name of a header
  std::string variant;  // only in objects of this `type` or `role`; empty: in all
  std::string name;     // of a header: one flag, or its whole value
  bool in_header = false;

  [[nodiscard]] std::string text() const;  // "messages.content.cache_control", "anthropic-beta: x"
  friend bool operator==(const RefusedMember&, const RefusedMember&) = default;
};
using RefusedMembers = std::vector<RefusedMember>;

// What of a request, as it was sent, the error refuses and can be left out. `known`: what it was sent
// without. `is_chat`: its dialect has two names for the limit of output.
[[nodiscard]] RefusedMembers find_refused(std::string_view error, std::string_view body,
                                          const http::HeaderList& headers, const RefusedMembers& known,
                                          bool is_chat);

// Leaves them out, and names those that were there in `dropped`. The other members keep their order and their
// values' bytes. A refused `max_tokens` becomes `max_completion_tokens`, and the other way round.
void leave_out(const RefusedMembers& all, std::string& body, http::HeaderList& headers,
               std::vector<std::string>& dropped);

}  // namespace ez::models
