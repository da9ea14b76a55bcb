// Findings and decisions as the API shows them. `offset_ms` turns monotonic time into wall time.
#pragma once

#include "fleet/advisor.h"

namespace ez::healing {

[[nodiscard]] Value finding_view(const fleet::Finding& finding);
[[nodiscard]] Value change_view(const fleet::PoolChange& change, std::int64_t offset_ms);
[[nodiscard]] Value pool_view(const fleet::Advisor::Pool& pool, std::int64_t offset_ms);

}  // namespace ez::healing
