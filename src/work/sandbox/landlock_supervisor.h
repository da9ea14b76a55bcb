// The program that takes bubblewrap's place where there are no namespaces: ez itself, started as
// `ez --landlock-supervisor FOLDER MEMORY_FOLDER LOOPBACK COMMAND…`. It reads the same options and
// descriptors (sandbox_command.h), and reports in the same way. LOOPBACK is 0 for the machine's network.
//
// The process that it reports traces the command. On SIGTERM, and when ez dies, that process kills all
// others, waits for them, and removes the two folders.
#pragma once

#include <string_view>

namespace ez::agents::landlock {

inline constexpr std::string_view kSupervisorFlag = "--landlock-supervisor";

// Call it before any thread is started.
[[noreturn]] void supervise(int argc, char** argv);

}  // namespace ez::agents::landlock
