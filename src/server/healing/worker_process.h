// A worker as a process, here or behind ssh. A shell stands beside it and sends it the signals that it reads
// from a lifeline. When the lifeline breaks, because the server was killed or the connection lost, the worker
// drains and ends.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::healing {

class WorkerProcess {
 public:
  // `ssh`: empty for this machine. IO_FAILED.
  [[nodiscard]] static Result<std::unique_ptr<WorkerProcess>> start(std::vector<std::string> ssh,
                                                                    const std::vector<std::string>& command);
  ~WorkerProcess();  // kills what is left on this machine

  void send(const std::string& signal);  // "TERM"
  // Nothing while it runs.
  [[nodiscard]] std::optional<int> exit_status();

 private:
  WorkerProcess(int pid, UniqueFd lifeline) : pid_(pid), lifeline_(std::move(lifeline)) {}

  const int pid_;
  const UniqueFd lifeline_;
  std::optional<int> status_;
};

}  // namespace ez::healing
