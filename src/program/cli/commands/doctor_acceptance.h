// For `ez doctor`: whether a task finds what acceptance in a browser needs.
#pragma once

#include "sandbox/sandbox.h"
#include "storage/data_finding.h"

namespace ez::cli {

// Asks `ez-accept` in that sandbox. The verdict is never bad: workflows without scenarios need none of it.
[[nodiscard]] storage::DataFinding examine_acceptance(const agents::Sandbox& sandbox);

}  // namespace ez::cli
