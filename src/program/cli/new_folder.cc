#include "cli/new_folder.h"

#include <unistd.h>

#include "cli/session.h"

namespace ez::cli {

PlanningFolder::PlanningFolder()
    : watch_([this](const std::stop_token& stop) {
        while (!stop.stop_requested()) {
          if (signals_.wait_for(std::chrono::hours(1)) == 0) continue;
          end_server();
          if (!path().empty()) (void)agents::remove_tree(path());
          ::_exit(kExitInterrupted);
        }
      }) {}

PlanningFolder::~PlanningFolder() {
  watch_.request_stop();
  signals_.wake();
  watch_.join();
  end_server();
}

void PlanningFolder::end_server() {
  if (const std::int64_t pid = server_.exchange(0); pid != 0) (void)stop_server(pid);
}

}  // namespace ez::cli
