// What `ez doctor` says of the stores of a data directory (examination.h).
#pragma once

#include <string>
#include <vector>

#include "storage/data_finding.h"

namespace ez::datadir {

[[nodiscard]] std::vector<storage::DataFinding> examine_data(const std::string& data,
                                                             const std::string& security_file);

}  // namespace ez::datadir
