// A variable of this process's environment.
#pragma once

#include <cstdlib>
#include <string>

namespace ez {

// Empty when it is not set. No other thread may change the environment meanwhile.
[[nodiscard]] inline std::string environment_text(const std::string& name) {
  const char* value = std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe)
  return value == nullptr ? "" : value;
}

}  // namespace ez
