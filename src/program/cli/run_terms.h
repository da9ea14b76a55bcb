// What the start of a run may say over its workflow: --optimizer, --budget and --deadline.
#pragma once

#include <ostream>
#include <string>

#include "cli/api_port.h"
#include "cli/arguments.h"
#include "cli/selection_text.h"

namespace ez::cli {

// INVALID_ARGUMENT unless it is an amount above zero.
[[nodiscard]] Result<double> dollars_option(const Arguments& arguments, const std::string& name,
                                            double fallback);
// Into the body of POST /v1/runs.
[[nodiscard]] Status add_run_terms(const Arguments& arguments, Value& body);
// Waits a moment for the workers of a server that has just started. Says nothing when there is no answer.
Dangers say_forecast(Api& api, const std::string& run, std::ostream& out);

}  // namespace ez::cli
