// Colleagues share their author's lease. To tell their costs apart, a worker marks their gateway key with a
// role, and the server marks the label of the provider's key alike in the log (ADR 296). A role grants
// nothing.
#pragma once

#include <string>
#include <string_view>

namespace ez::config {

inline constexpr std::string_view kReviewerRole = "reviewer";
inline constexpr std::string_view kTesterRole = "tester";
inline constexpr std::string_view kResolverRole = "resolver";

// Empty: the text has no mark.
[[nodiscard]] inline std::string_view marked_role(std::string_view text) {
  const std::size_t mark = text.rfind('~');
  for (const std::string_view role : {kReviewerRole, kTesterRole, kResolverRole}) {
    if (mark != text.npos && text.substr(mark + 1) == role) return role;
  }
  return {};
}

[[nodiscard]] inline std::string_view without_role(std::string_view text) {
  return marked_role(text).empty() ? text : text.substr(0, text.rfind('~'));
}

[[nodiscard]] inline std::string with_role(std::string_view text, std::string_view role) {
  return role.empty() ? std::string(text) : std::string(without_role(text)).append("~").append(role);
}

}  // namespace ez::config
