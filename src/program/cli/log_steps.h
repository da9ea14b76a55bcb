// The steps of an attempt, read from its log as it grows. An agent can print any line, so they are only
// shown, and decide nothing. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cli/log_filter.h"
#include "cli/run_picture.h"

namespace ez::cli {

class StepReader {
 public:
  // The steps that these bytes complete. An agent's words become a step when a call follows them, because its
  // last words are the summary.
  [[nodiscard]] std::vector<LogStep> take(std::string_view bytes, std::int64_t now_ms);
  [[nodiscard]] const Activity& activity() const { return activity_; }

 private:
  void take_note(std::string_view note, std::int64_t now_ms, std::vector<LogStep>& steps);
  void take_output(const std::string& line);

  LogFilter filter_{true};
  std::string line_;  // without its end so far
  std::vector<std::string> words_;
  bool in_output_ = false;  // of a command, not of the agent
  Activity activity_;
};

}  // namespace ez::cli
