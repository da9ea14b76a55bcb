// The results of checks and steps, for all workers of one machine (ADR 316): a file for each key. One that
// is damaged or too old counts as absent.
//
// Bounds: ResultLimits, where the oldest goes first. Each process may add a sixteenth before it trims.
// Threads and processes: any number at once.
#pragma once

#include <atomic>
#include <optional>

#include "git/workspace/file_lock.h"

namespace ez::agents::checks {

inline constexpr std::chrono::hours kResultAge{24};  // no key holds the date

struct ResultLimits {
  std::size_t files = 8'192;
  std::size_t bytes = 512 << 20;  // one file may take a quarter
};

class ResultStore {
 public:
  explicit ResultStore(std::string folder, ResultLimits limits = {});

  // Empty: there is none.
  [[nodiscard]] std::string find(const std::string& key) const;
  [[nodiscard]] Status keep(const std::string& key, const std::string& bytes);
  void forget(const std::string& key) const;
  // Held while the key's command runs. REPOSITORY_BUSY after `wait`.
  [[nodiscard]] Result<FileLock> lock(const std::string& key, std::chrono::milliseconds wait,
                                      const Cancellation& cancel) const;

 private:
  [[nodiscard]] std::string path_of(const std::string& key) const;
  void trim() const;

  const std::string folder_;
  const ResultLimits limits_;
  std::atomic<std::size_t> untrimmed_bytes_;
};

}  // namespace ez::agents::checks
