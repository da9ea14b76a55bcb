// SwapFile: records that a process keeps on disk instead of in memory. The file has no name and ends with the
// process. It is encrypted under a key that is never stored, which also detects damage. Thread-safe.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::storage {

class SwapFile {
 public:
  explicit SwapFile(std::string folder);

  // Gives the record's place. Errors: IO_FAILED.
  [[nodiscard]] Result<std::uint64_t> append(std::string_view record);
  // Errors: IO_FAILED, DECRYPTION_FAILED.
  [[nodiscard]] Result<std::string> read(std::uint64_t place, std::size_t size) const;

 private:
  const std::string folder_;
  const std::string key_;
  std::mutex mutex_;  // of appends
  UniqueFd file_;     // made by the first append
  std::uint64_t end_ = 0;
};

}  // namespace ez::storage
