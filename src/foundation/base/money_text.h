// Amounts as they are shown to people. Pure.
#pragma once

#include <cstdint>
#include <string>

namespace ez {

// "$0.00", "$12.34", "$0.0042" below a cent.
[[nodiscard]] std::string money_text(std::int64_t microusd);

}  // namespace ez
