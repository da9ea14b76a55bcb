// What `ez doctor` says of the stores of a data directory (examination.h).
#pragma once

#include <string>
#include <vector>

#include "cli/data_finding.h"

namespace ez::app {

[[nodiscard]] std::vector<cli::DataFinding> examine_data(const std::string& data,
                                                         const std::string& security_file);

}  // namespace ez::app
