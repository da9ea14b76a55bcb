// Responses can group tools in namespaces. Other dialects get each function as NAMESPACE__NAME. Pure.
#pragma once

#include "models/dialect/dialect.h"

namespace ez::models {

// In its tools and its earlier calls. A namespace with other members stays too, and is reported as dropped.
void flatten_tool_namespaces(ChatRequest& request);
// In an item of the answer that calls such a function.
void restore_tool_namespace(Value& call, const Echo& echo);

}  // namespace ez::models
