// A running preview is a run of one workflow, which the server registers itself (docs/agents/product.md).
// Lists, reports, events and notifications leave such runs out.
#pragma once

#include <string_view>

namespace ez::orchestration {

inline constexpr std::string_view kPreviewWorkflow = "ez-preview";

}  // namespace ez::orchestration
