#include "base/money_text.h"

#include "base/formatted.h"

namespace ez {

std::string money_text(std::int64_t microusd) {
  const bool below_cent = microusd != 0 && microusd > -10'000 && microusd < 10'000;
  return formatted("${:.{}f}", static_cast<double>(microusd) / 1e6, below_cent ? 4 : 2);
}

}  // namespace ez
