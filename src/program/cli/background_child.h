// What a child that goes on without us does between fork() and exec.
#pragma once

namespace ez::cli {

// A session of its own, no blocked signals, nothing of the terminal. Safe after fork().
void leave_terminal();

}  // namespace ez::cli
