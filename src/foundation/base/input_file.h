// A file that a person names to be read: by a flag, an argument or a setting.
//
// Links are followed, and pipes and devices are read, so /dev/stdin and `<(command)` work. Nothing is read
// past the limit, nor more than 16 MiB from a device. A pipe is waited for while it has a writer; one that
// finds none within two seconds is refused. Thread-safe: no state.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez {

inline constexpr std::uint64_t kMaxSettingsFileBytes = 1024 * 1024;

// The whole file. Errors: IO_FAILED; `too_large` for more than `most` bytes.
[[nodiscard]] Result<std::string> read_input_file(const std::string& path, std::uint64_t most,
                                                  Code too_large = Code::PayloadTooLarge);

// The same piece by piece, until `take` says false.
[[nodiscard]] Status read_input_pieces(const std::string& path, std::uint64_t most, Code too_large,
                                       const std::function<bool(std::string_view)>& take);

// For a file that a library reads, or that is read more than once: IO_FAILED when the path names a folder, a
// pipe, a device or more than `most` bytes. A path that names nothing is left to the reader.
[[nodiscard]] Status check_regular_file(const std::string& path, std::uint64_t most = UINT64_MAX);

}  // namespace ez
