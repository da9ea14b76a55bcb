// Has the /ez/check of a command-line agent wait for a core, as ez's own commands do (ADR 276). The script
// keeps a named pipe open while it runs, so that its turn ends however it does, and begins once a file
// appears.
//
// Threads: it has one of its own.
#pragma once

#include <thread>

#include "workplace/workplace.h"

namespace ez::agents {

// For the start of /ez/check. It goes on after 90 s, before the program's own limit for a command.
inline constexpr std::string_view kWaitForTurnScript =
    R"sh(if [ -p /ez/checks/.turn ] && { command exec 9> /ez/checks/.turn; } 2> /dev/null; then
  tries=450
  until [ -e /ez/checks/.go ] || [ $((tries -= 1)) = 0 ]; do sleep 0.2 2> /dev/null || break; done
fi
)sh";

class CheckTurns {
 public:
  // Does nothing where the agent has no /ez/check. The place outlives this.
  explicit CheckTurns(const Workplace& place);
  ~CheckTurns();
  CheckTurns(const CheckTurns&) = delete;
  CheckTurns& operator=(const CheckTurns&) = delete;

 private:
  [[nodiscard]] bool is_check_running() const;
  void serve(const Sandbox& sandbox) const;

  const std::string pipe_path_, go_path_;
  UniqueFd pipe_;
  Cancellation stop_;
  std::thread server_;
};

// A draft is checked later, when its tests are there.
[[nodiscard]] inline bool gets_checked(const protocol::WorkItem& item) {
  return !item.verify.empty() || item.goal->drafts;
}

}  // namespace ez::agents
