// PinnedLog: the files of a log that another thread may be writing, held open so that trimming cannot take
// them. A copy of them, with the last segment cut at its last complete batch, is a log as a crash leaves it.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::log {

class PinnedLog {
 public:
  struct End {
    std::string segment{};  // the name of the last one; empty: there is no log
    std::uint64_t bytes = 0;
    std::uint64_t allocated_bytes = 0;  // its copy is filled with zeros to this length
    std::uint64_t next_batch = 0;
    std::uint64_t last_index = 0;
  };

  explicit PinnedLog(std::string directory) : directory_(std::move(directory)) {}

  // Moves the end to the present. The snapshots stay those of the first call; later calls read only what is
  // new. IO_FAILED (also when trimming was quicker), LOG_DAMAGED.
  [[nodiscard]] Status advance();
  [[nodiscard]] const std::map<std::string, UniqueFd>& files() const { return files_; }
  [[nodiscard]] const End& end() const { return end_; }

 private:
  [[nodiscard]] Status pin(const std::string& name);
  [[nodiscard]] Status find_end(const std::string& segment);

  const std::string directory_;
  std::map<std::string, UniqueFd> files_;
  std::uint64_t last_sequence_ = 0;
  End end_;
};

}  // namespace ez::log
