// `ez run --seal`: inputs that only a worker can read (security/sealed_input.h).
#pragma once

#include "cli/arguments.h"
#include "orchestration/file/definition.h"

namespace ez::cli {

// Replaces the inputs that --seal names. `registered` is the server's answer about the workflow.
// INVALID_ARGUMENT, INPUT_INVALID, KEY_INVALID, IO_FAILED.
[[nodiscard]] Status seal_inputs(const Arguments& arguments, const orchestration::Workflow& workflow,
                                 const Value& registered, Value& inputs);

}  // namespace ez::cli
