// Step: the task's output, from its runner or from $EZ_OUTPUT. A large one becomes a blob.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

struct OutputRequest {
  const Workplace& place;
  const std::optional<Value>& given;  // by the runner
};

struct OutputResponse {
  Value output;      // null: there is none, or it is the blob
  std::string blob;  // its SHA-256
};

// ARTIFACT_INVALID, PAYLOAD_TOO_LARGE, and the errors of JSON and of the artifact port.
[[nodiscard]] Status take_output(const OutputRequest& request, OutputResponse& response);

}  // namespace ez::agents
