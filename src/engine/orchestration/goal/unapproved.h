// The remarks on what agents have changed in a goal's checks without anybody's approval. Its ending names
// them.
#pragma once

#include <string_view>

namespace ez::orchestration::goals {

inline constexpr const char* kAddedAccessRemark = "access_rules_added";
inline constexpr const char* kChangedFixturesRemark = "fixtures_changed";

[[nodiscard]] inline bool is_unapproved_change(std::string_view remark) {
  return remark == kAddedAccessRemark || remark == kChangedFixturesRemark;
}

}  // namespace ez::orchestration::goals
