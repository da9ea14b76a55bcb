// The verdicts of baselines, for all workers of one machine: a JSON file for each. A file that cannot be read
// counts as absent.
//
// Bounds: kMaxStoredBaselines and kMaxStoredBaselineBytes, where the oldest goes first; kBaselineAge.
// Threads and processes: any number at once.
#pragma once

#include "checks/run/run_check.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxStoredBaselines = 256;
inline constexpr std::size_t kMaxStoredBaselineBytes = 256 << 20;
inline constexpr std::chrono::hours kBaselineAge{24};  // no key holds the date

class BaselineStore {
 public:
  // `environments`: the root of the worker's prepared environments.
  explicit BaselineStore(const std::string& environments) : folder_(environments + "/baselines") {}
  // Nullopt: its host keeps nothing on disk.
  [[nodiscard]] static std::optional<BaselineStore> of(const Job& job);

  [[nodiscard]] std::optional<CheckRun> find(const std::string& key) const;
  [[nodiscard]] Status keep(const std::string& key, const CheckRun& run) const;
  void forget(const std::string& key) const;

 private:
  [[nodiscard]] std::string path_of(const std::string& key) const;
  void trim() const;

  std::string folder_;
};

}  // namespace ez::agents::checks
