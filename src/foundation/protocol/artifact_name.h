// What an artifact may be called: the one rule of those who leave artifacts and of the server that keeps
// them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace ez::protocol {

inline constexpr std::size_t kMaxArtifacts = 1'000;  // of one attempt
inline constexpr std::size_t kMaxArtifactNameBytes = 1'024;

// Empty: it is a relative path without "..", in UTF-8, without control characters. Otherwise what is wrong
// with it, in words that follow the name.
[[nodiscard]] std::string artifact_name_problem(std::string_view name);

}  // namespace ez::protocol
