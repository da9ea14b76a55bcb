// The system's time zones as files, $TZDIR or /usr/share/zoneinfo: only the bytes.
// orchestration/time/time_zone.h reads them.
#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"

namespace ez {

// At most `most` bytes and one more, so that a larger file is seen. `name` is a name of tzdata, checked by
// the caller: Europe/Berlin. INVALID_ARGUMENT when there is no such file.
[[nodiscard]] Result<std::string> read_zone_file(const std::string& name, std::size_t most);

}  // namespace ez
