// What the worker and the exec relay (main.cc) agree on. Paths are those inside the program's sandbox.
#pragma once

#include <string_view>

namespace ez::exec_relay {

inline constexpr std::string_view kProgram = "/ez/bin/relay";  // in both sandboxes
inline constexpr std::string_view kOwnFolder = "/ez/own";      // no command can see into it
inline constexpr const char* kSocket = "/ez/own/socket";

// A secret in the first file moves into a pipe at kOnceDescriptor before the program starts, so it can be
// read once. One in the second stays until the worker removes it. The program's start ends with either.
inline constexpr const char* kReadOnceFile = "/ez/own/once";
inline constexpr const char* kStartFile = "/ez/own/at-start";
inline constexpr int kOnceDescriptor = 100;
inline constexpr int kMaxOnceBytes = 4096;  // every pipe has room for it

}  // namespace ez::exec_relay
