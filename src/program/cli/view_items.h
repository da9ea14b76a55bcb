// Lists in what the server answers.
#pragma once

#include <span>
#include "base/value.h"

namespace ez::cli {

// The list of that name in an answer of the server; empty when there is none.
[[nodiscard]] inline std::span<const Value> view_items(const Value& view, std::string_view key) {
  const Value* list = view.find(key);
  if (list == nullptr || !list->is_list()) return {};
  return list->as_list();
}

}  // namespace ez::cli
