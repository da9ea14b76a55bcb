// The size limit of one artifact.
#pragma once

#include <cstdint>

namespace ez::protocol {

// The server refuses a larger artifact, so a worker does not read one.
inline constexpr std::int64_t kLargestArtifactBytes = std::int64_t{1} << 30;

}  // namespace ez::protocol
