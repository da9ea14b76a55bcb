// A map as a file for people. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/value.h"

namespace ez::orchestration {

struct YamlStyle {
  std::span<const std::string_view> first_keys;  // the others follow by name
  bool compact = false;                          // quotes only where needed, and short lists on one line
};

// YAML that reads back as the same value.
[[nodiscard]] std::string yaml_text(const Value& map, const YamlStyle& style);

}  // namespace ez::orchestration
