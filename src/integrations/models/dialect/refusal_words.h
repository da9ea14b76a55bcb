// Which members of a request an error says are unknown or unsupported, in the words of vendors and of the
// libraries that compatible servers are made of. Pure; thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::models {

// The names on the way to a member, without indexes: {"tools", "custom", "defer_loading"}. Some may be no
// members, but variants of the server's own model.
using NamedPath = std::vector<std::string>;

struct RefusalWords {
  std::vector<NamedPath> members;  // at most 64
  std::string about_betas;         // the error's text when it refuses beta flags
};

// `error`: the body of an answer with an error status, or the message of an error in a stream.
[[nodiscard]] RefusalWords read_refusal(std::string_view error);

}  // namespace ez::models
