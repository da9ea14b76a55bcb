#include "base/money_text.h"

#include <cstdio>

namespace ez {

std::string money_text(std::int64_t microusd) {
  const bool below_cent = microusd != 0 && microusd > -10'000 && microusd < 10'000;
  char text[32];
  std::snprintf(text, sizeof text, below_cent ? "$%.4f" : "$%.2f", static_cast<double>(microusd) / 1e6);
  return text;
}

}  // namespace ez
