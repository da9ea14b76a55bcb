// Saves an artifact as a file.
#pragma once

#include "base/output_file.h"
#include "cli/api_port.h"

namespace ez::cli {

// The file is finished only if its bytes have that hash. BLOB_DAMAGED.
[[nodiscard]] Status download_artifact(Api& api, const std::string& sha256, OutputFile& file);

}  // namespace ez::cli
