// The workflow that a run has, read back from its server.
#pragma once

#include <functional>
#include <memory>

#include "base/result.h"
#include "orchestration/file/definition.h"

namespace ez::jobs {

using ApiRead = std::function<Result<Value>(const std::string& target)>;

// `run`: its view. WORKFLOW_INVALID: this version cannot read it.
[[nodiscard]] Result<std::shared_ptr<const orchestration::Workflow>> stored_workflow(const ApiRead& get,
                                                                                     const Value& run);

}  // namespace ez::jobs
