// Finds test results in what a check prints, or in a file of such lines. Pure.
#pragma once

#include <utility>

#include "checks/results/test_results.h"
#include "languages/runners.h"

namespace ez::agents::checks {

// Cuts a stream into lines, with their ends. One that is too long comes in parts.
class LineCutter {
 public:
  using Line = std::function<void(std::string_view)>;
  void read(std::string_view bytes, const Line& line);
  [[nodiscard]] std::string rest() { return std::exchange(held_, {}); }

 private:
  std::string held_;
};

using languages::RunnerEvents;

class OutputReader : public languages::RunnerOutput {
 public:
  explicit OutputReader(RunnerEvents shown_as = RunnerEvents::kAsTheyAre,
                        const TestCollector::Mask& mask = {});
  OutputReader(const OutputReader&) = delete;
  OutputReader& operator=(const OutputReader&) = delete;

  // Both give what is to be shown of the output.
  [[nodiscard]] std::string read(std::string_view bytes);
  [[nodiscard]] std::string end();

  std::size_t explained = 0;  // runners that were let go on (hooks/go-on.sh), and had named failed tests

 private:
  void read_line(std::string_view whole, std::string& shown);

  LineCutter cutter_;
  std::vector<std::unique_ptr<languages::ResultLines>> formats_;
  std::size_t failures_explained_ = 0;
};

}  // namespace ez::agents::checks
