// Who may call which route: `access` of set_design, and tests/access/rules.json of a product. Pure.
#pragma once

#include "base/result.h"
#include "base/value.h"

namespace ez::orchestration::goals {

// The routes of both. Where both have a route, or roles of one kind, `winner` counts. Either may be null.
[[nodiscard]] Value merged_access(const Value& other, const Value& winner);
// For rules that are added to `earlier`, whose roles they may use. PLAN_INVALID.
[[nodiscard]] Status check_access_rules(const Value& given, const Value& earlier);
// A route or a kind of roles of `earlier` that `given` changes; empty: it only adds.
[[nodiscard]] std::string changed_access(const Value& earlier, const Value& given);
// A section of the design.
[[nodiscard]] std::string access_rules_text(const Value& rules);

}  // namespace ez::orchestration::goals
