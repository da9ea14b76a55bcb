// The temporary folder of one planning. It holds a copy of the repository, so it is removed also when a
// signal ends the process.
//
// Threads: made in main's thread before any other starts; has one of its own, which waits for signals.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <thread>

#include "base/stop_signals.h"
#include "sandbox/files.h"

namespace ez::cli {

class PlanningFolder {
 public:
  PlanningFolder();
  ~PlanningFolder();

  [[nodiscard]] const std::string& path() const { return folder_.path(); }  // empty: it could not be made
  [[nodiscard]] std::string tree() const { return path() + "/tree"; }       // for the repository's files
  // That server works in the folder, and is stopped before the folder is removed.
  void adopt_server(std::int64_t pid) { server_ = pid; }

 private:
  void end_server();

  StopSignals signals_;
  const agents::TemporaryFolder folder_{"plan"};
  std::atomic<std::int64_t> server_ = 0;
  std::jthread watch_;
};

}  // namespace ez::cli
