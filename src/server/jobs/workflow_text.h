// A workflow value as a file for people. Pure.
#pragma once

#include <string>

#include "base/value.h"

namespace ez::jobs {

// YAML that reads back as the same value, with the keys in their usual order.
[[nodiscard]] std::string workflow_text(const Value& workflow);

}  // namespace ez::jobs
