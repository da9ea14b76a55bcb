// InstallProgress: what a person who follows a run is told while a task prepares its environment. It reads
// the beginning of the task's log.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/api_port.h"

namespace ez::cli {

class InstallProgress {
 public:
  struct Attempt {
    std::string task;
    std::int64_t number = 0;
    std::string label = {};  // of the task
    auto operator<=>(const Attempt&) const = default;
  };
  // The lines to show now. `running`: all attempts that are; it asks about a few of them in one call.
  [[nodiscard]] std::vector<std::string> look(Api& api, const std::string& run,
                                              const std::vector<Attempt>& running, std::int64_t now_ms);

 private:
  struct Watch {
    std::int64_t first_ms = 0;
    std::int64_t look_at_ms = 0;
    std::int64_t tell_at_ms = 0;
    bool installs = false;
    bool over = false;
    std::size_t read = 0;  // bytes of whole lines
    std::string begun;     // the line with which the last installation began
    std::string latest;    // not told yet
  };
  static void take(const std::string& line, Watch& watch, std::vector<std::string>& told);

  std::map<Attempt, Watch> watches_;
};

}  // namespace ez::cli
