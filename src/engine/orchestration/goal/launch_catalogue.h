// The requirements that ez proposes for a web product. A replay of the log copies these texts into goals, so
// they change only with core::kSemantics.
#pragma once

#include <span>
#include <string_view>

namespace ez::orchestration::goals {

struct LaunchItem {
  std::string_view name;
  bool may_hold;  // the skeleton or other work may make it true
  std::string_view text;
  std::string_view how;
};

[[nodiscard]] std::span<const LaunchItem> launch_catalogue();

}  // namespace ez::orchestration::goals
