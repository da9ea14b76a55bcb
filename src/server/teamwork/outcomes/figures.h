// The figures of `ez report` about the pull requests in one repository. Pure.
#pragma once

#include "teamwork/outcomes/ledger.h"

namespace ez::teamwork {

// An item of GET /v1/outcomes. `pulls` is not empty; `past` may be null. The period ends at `to_ms`.
[[nodiscard]] Value outcome_figures(const std::vector<SharedPull>& pulls,
                                    const core::pb::RepositoryPast* past, std::int64_t to_ms);

}  // namespace ez::teamwork
